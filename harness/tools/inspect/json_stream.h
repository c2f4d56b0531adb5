// Writes a JSON document piece by piece, in the layout of JsonText with an indent of 1, so that a
// long array need not be in memory.
// Ownership: the stream is borrowed. Threads: one.
#pragma once

#include <ostream>
#include <string>
#include <string_view>

#include "harness/tools/inspect/json_parts.h"

namespace atrest::inspect {

class JsonStream {
 public:
  explicit JsonStream(std::ostream& out) : out_(out) {}

  // NAME is that of the member, and needs no escaping. It is empty outside of objects.
  void BeginObject(std::string_view name = {}) { Begin(name, '{', '}'); }
  void BeginArray(std::string_view name) { Begin(name, '[', ']'); }
  void Add(std::string_view name, const Json& value);
  // Ends the innermost object or array. The document ends with a newline.
  void End();

 private:
  void Begin(std::string_view name, char opening, char closing);
  std::string PrefixOf(std::string_view name);

  std::ostream& out_;
  std::string closings_;  // One bracket for each open level.
  bool is_level_empty_ = true;
};

}  // namespace atrest::inspect
