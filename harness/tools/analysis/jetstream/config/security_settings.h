// Checks the certificate files and NKeys that a NATS server loads with its configuration. As for
// the server, a relative path is taken from the working directory.
// Errors: kNotFound for a missing file, kIo for one that cannot be read here, and kInvalid for what
// a server refuses. No message contains a key. Threads: one.
#pragma once

#include <string>

#include "harness/tools/analysis/finding.h"
#include "reference/base/status.h"
#include "reference/options/nats_config.h"

namespace atrest::analysis {

// Checks every `tls` block, user and account, apart from the section `streaming`.
Status CheckSecuritySettings(const server::ConfigMap& members);
// An empty path stands for a file that is not configured.
Status CheckTlsFiles(const std::string& certificate, const std::string& key, const std::string& ca);

// The finding for one of the errors above.
Finding SecurityFinding(const Status& error);

}  // namespace atrest::analysis
