#include "harness/tools/audit/keys.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/stores/keys/key_readings.h"
#include "harness/stores/keys/new_key.h"

namespace atrest::audit {
namespace {

stores::NamedKeys FormsOf(const keys::GivenKey& given) {
  stores::NamedKeys forms = {{given.source, given.key, true}};
  for (const keys::KeyReading& reading : keys::OtherReadings(given.key))
    forms.push_back({given.source + ", " + reading.how, reading.key, false});
  return forms;
}

bool ShareAForm(const stores::NamedKeys& some, const stores::NamedKeys& others) {
  return std::ranges::any_of(some, [&](const stores::NamedKey& form) {
    return std::ranges::count(others, form.key, &stores::NamedKey::key) > 0;
  });
}

}  // namespace

Keys::Keys(stores::NamedKeys keys) : all_(std::move(keys)), current_forms_(all_.size()) {}

Result<Keys> Keys::Of(const std::vector<keys::GivenKey>& current,
                      const std::vector<keys::GivenKey>& retired) {
  for (const auto* list : {&current, &retired}) {
    for (const keys::GivenKey& given : *list) {
      if (AsText(given.key.view()).find_first_not_of("\r\n") == std::string::npos)
        return Status(Code::kInvalid, "the key of " + given.source + " is empty");
    }
  }
  stores::NamedKeys forms;
  for (const keys::GivenKey& given : current) {
    const auto only = keys::WithOnlyOneKey(given.key);
    ATREST_TRY(only.status().WithPrefix(given.source + ": "));
    const stores::NamedKeys own = FormsOf({only.value(), given.source});
    if (forms.empty()) forms = own;
    if (ShareAForm(forms, own)) continue;
    return Status(Code::kInvalid, "an audit has one current key, but " + current.front().source +
                                      " and " + given.source +
                                      " differ. Give old keys with --retired-key-file, and audit "
                                      "nodes that have different keys separately");
  }
  Keys result(forms);
  for (const keys::GivenKey& given : retired) {
    const stores::NamedKeys old = FormsOf(given);
    if (ShareAForm(forms, old)) {
      return Status(Code::kInvalid, current.front().source + " and " + given.source +
                                        " hold the same key, which cannot be current and retired");
    }
    result.all_.insert(result.all_.end(), old.begin(), old.end());
  }
  return result;
}

}  // namespace atrest::audit
