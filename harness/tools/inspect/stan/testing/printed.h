// The reports of an inspection that has kept its messages, as strings.
#pragma once

#include <sstream>
#include <string>

#include "harness/tools/inspect/stan/json.h"
#include "harness/tools/inspect/stan/text.h"
#include "reference/base/check.h"

namespace atrest::inspect {

inline Status ListKeptMessages(const Channel& channel, const VisitMessage& visit) {
  for (const StoredMessage& message : channel.messages) visit(message);
  return Status();
}

inline std::string PrintJson(const Inspection& inspection) {
  std::ostringstream out;
  ATREST_CHECK(PrintJson(inspection, ListKeptMessages, out).ok());
  return out.str();
}

inline std::string PrintText(const Inspection& inspection) {
  std::ostringstream out;
  ATREST_CHECK(PrintText(inspection, ListKeptMessages, out).ok());
  return out.str();
}

}  // namespace atrest::inspect
