#include "harness/tools/audit/keys.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/stores/keys/key_readings.h"
#include "harness/stores/keys/new_key.h"
#include "reference/base/assign.h"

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

bool IsSameKey(const std::optional<keys::GivenKey>& configured, const keys::GivenKey& given) {
  return configured && configured->key == given.key;
}

// If a key is CONFIGURED, its exact bytes are the only form, and the others must stand for them.
Result<stores::NamedKeys> CurrentForms(const std::vector<keys::GivenKey>& current,
                                       const std::optional<keys::GivenKey>& configured) {
  stores::NamedKeys forms;
  if (configured) forms = {FormsOf(*configured).front()};
  for (const keys::GivenKey& given : current) {
    if (IsSameKey(configured, given)) continue;
    const auto only = keys::WithOnlyOneKey(given.key);
    ATREST_TRY(only.status().WithPrefix(given.source + ": "));
    const stores::NamedKeys own = FormsOf({only.value(), given.source});
    if (forms.empty()) forms = own;
    if (ShareAForm(forms, own)) continue;
    return Status(Code::kInvalid, "an audit has one current key, but " + forms.front().name +
                                      " and " + given.source +
                                      " differ. Give old keys with --retired-key-file, and audit "
                                      "nodes that have different keys separately");
  }
  return forms;
}

}  // namespace

Keys::Keys(stores::NamedKeys keys) : all_(std::move(keys)), current_forms_(all_.size()) {}

Result<Keys> Keys::Of(const std::vector<keys::GivenKey>& current,
                      const std::vector<keys::GivenKey>& retired,
                      const ConfiguredKeys& configured) {
  for (const auto* list : {&current, &retired}) {
    for (const keys::GivenKey& given : *list) {
      if (AsText(given.key.view()).find_first_not_of("\r\n") == std::string::npos)
        return Status(Code::kInvalid, "the key of " + given.source + " is empty");
    }
  }
  ATREST_ASSIGN(stores::NamedKeys forms, CurrentForms(current, configured.current));
  stores::NamedKeys old;
  for (const keys::GivenKey& given : retired) {
    for (const stores::NamedKey& form : FormsOf(given)) {
      if (!ShareAForm(forms, {form})) {
        old.push_back(form);
      } else if (!configured.current || !IsSameKey(configured.previous, given)) {
        return Status(Code::kInvalid,
                      forms.front().name + " and " + given.source +
                          " hold the same key, which cannot be current and retired");
      }
    }
  }
  if (configured.current) {
    for (const stores::NamedKey& form : FormsOf(*configured.current)) {
      if (!form.is_exact && !ShareAForm(old, {form})) forms.push_back(form);
    }
  }
  Keys result(std::move(forms));
  result.is_configured_ = configured.current.has_value();
  result.all_.insert(result.all_.end(), old.begin(), old.end());
  return result;
}

}  // namespace atrest::audit
