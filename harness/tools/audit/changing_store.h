// Audits stores that a server may be changing. The streams that it is writing are tried first, and
// the view of each is taken again until all of its bytes are accounted for. The audit itself then
// reads exactly those bytes. Whatever any attempt has found exposed counts in the result.
// A stream is read up to ten times more, and the whole audit is repeated at most twice.
// Errors: those of the pass. Threads: one caller.
#pragma once

#include <functional>
#include <memory>

#include "harness/stores/live/view.h"
#include "harness/tools/audit/input.h"

namespace atrest::audit {

// Enters the files that the filter chooses into the ledger.
using Pass = std::function<Status(Ledger&, const FileFilter&)>;

// Without a VIEW, there is only one pass.
Result<std::unique_ptr<Ledger>> AuditChangingStore(stores::live::View* view, const Pass& pass);

}  // namespace atrest::audit
