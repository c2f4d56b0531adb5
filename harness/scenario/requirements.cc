#include "harness/scenario/requirements.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/scenario/json_cursor.h"

namespace atrest::scenario {
namespace {

Requirement ParseRequirement(JsonCursor cursor) {
  Requirement requirement;
  requirement.id = cursor.Need("id").Text();
  const JsonCursor suite = cursor.Need("suite");
  if (!verdict::Parse(suite.Text(), requirement.suite)) suite.Fail("no such suite");
  const JsonCursor level = cursor.Need("level");
  if (!verdict::Parse(level.Text(), requirement.level)) level.Fail("no such level");
  requirement.text = cursor.Need("text").Text();
  requirement.source = cursor.Need("source").Text();
  // The build reads these (verdict/requirement_traits.h), and an older register lacks them.
  for (const char* name :
       {"harm", "needs_format", "needs_cipher", "any_store", "only_differs", "searches_for"})
    cursor.Allow(name);
  cursor.Finish();
  return requirement;
}

}  // namespace

Result<Requirements> Requirements::Parse(const std::string& file, std::string_view json) {
  try {
    const auto document = ParseJson(file, json);
    std::map<std::string, Requirement> by_id;
    for (const JsonCursor& item : JsonCursor(file, document).Items()) {
      Requirement requirement = ParseRequirement(item);
      const std::string id = requirement.id;
      if (!by_id.emplace(id, std::move(requirement)).second)
        item.Fail("the id " + id + " is given twice");
    }
    Requirements register_;
    register_.all_.reserve(by_id.size());
    for (auto& [id, requirement] : by_id) register_.all_.push_back(std::move(requirement));
    return register_;
  } catch (const LoadError& error) {
    return Status(Code::kInvalid, error.message);
  }
}

const Requirement* Requirements::Find(const std::string& id) const {
  const auto found = std::ranges::lower_bound(all_, id, {}, &Requirement::id);
  return found == all_.end() || found->id != id ? nullptr : &*found;
}

}  // namespace atrest::scenario
