#include "harness/tools/audit/keys.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/stores/keys/key_readings.h"
#include "harness/stores/keys/known_key.h"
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
    return std::ranges::contains(others, form.key, &stores::NamedKey::key);
  });
}

bool IsSameKey(const std::optional<keys::GivenKey>& configured, const keys::GivenKey& given) {
  return configured && configured->key == given.key;
}

bool HasKnownKey(const ConfiguredKeys& node) {
  return node.current && keys::WhyKnown(node.current->key);
}

}  // namespace

Keys::Keys(stores::NamedKeys keys) : all_(std::move(keys)), roles_(all_.size()) {}

void Keys::AddKey(const stores::NamedKeys& forms, bool is_misread) {
  has_several_ |= !all_.empty() && !is_misread;
  roles_.insert(roles_.end(), forms.size(), {all_.size(), is_misread});
  all_.insert(all_.end(), forms.begin(), forms.end());
}

// If every node has a configured key, those of CURRENT must stand for them.
Status Keys::AddGivenKeys(const std::vector<keys::GivenKey>& current,
                          const std::vector<ConfiguredKeys>& configured) {
  const bool lacks_key = std::ranges::any_of(configured, [](auto& it) { return !it.current; });
  for (const keys::GivenKey& given : current) {
    if (std::ranges::any_of(configured, [&](auto& it) { return IsSameKey(it.current, given); }))
      continue;
    const auto only = keys::WithOnlyOneKey(given.key);
    ATREST_TRY(only.status().WithPrefix(given.source + ": "));
    const stores::NamedKeys own = FormsOf({only.value(), given.source});
    if (ShareAForm(all_, own)) continue;
    if (all_.empty() || (lacks_key && configured.size() > 1)) {
      AddKey(own, false);
    } else if (std::ranges::any_of(configured, HasKnownKey)) {
      AddKey(FormsOf({only.value(), "key of " + given.source}), true);
    } else {
      return Status(Code::kInvalid, "a server has one current key, but " + all_.front().name +
                                        " and " + given.source +
                                        " differ. Give old keys with --retired-key-file. If nodes "
                                        "have different keys, name all nodes, and give either a "
                                        "key or a --config for each");
    }
  }
  return Status();
}

Result<Keys> Keys::Of(const std::vector<keys::GivenKey>& current,
                      const std::vector<keys::GivenKey>& retired,
                      const std::vector<ConfiguredKeys>& configured) {
  for (const auto* list : {&current, &retired}) {
    for (const keys::GivenKey& given : *list) {
      if (AsText(given.key.view()).find_first_not_of("\r\n") == std::string::npos)
        return Status(Code::kInvalid, "the key of " + given.source + " is empty");
    }
  }
  Keys result({});
  for (const ConfiguredKeys& node : configured) {
    if (!node.current) continue;
    const stores::NamedKeys exact = {FormsOf(*node.current).front()};
    // A node may still be configured with the key that the user has retired for its cluster.
    const bool is_retired = configured.size() > 1 && std::ranges::any_of(retired, [&](auto& it) {
                              return it.source.starts_with("--") && ShareAForm(FormsOf(it), exact);
                            });
    if (!is_retired && !ShareAForm(result.all_, exact)) result.AddKey(exact, false);
  }
  const size_t configured_keys = result.all_.size();
  result.is_configured_ = configured_keys > 0;
  ATREST_TRY(result.AddGivenKeys(current, configured));
  stores::NamedKeys old;
  for (const keys::GivenKey& given : retired) {
    const auto is_previous = [&](const ConfiguredKeys& node) {
      return node.current && IsSameKey(node.previous, given);
    };
    for (const stores::NamedKey& form : FormsOf(given)) {
      const auto same = std::ranges::find(result.all_, form.key, &stores::NamedKey::key);
      if (same == result.all_.end()) {
        old.push_back(form);
      } else if (std::ranges::none_of(configured, is_previous)) {
        return Status(Code::kInvalid,
                      result.all_[result.RoleOf(*same).first_form].name + " and " + given.source +
                          " hold the same key, which cannot be current and retired");
      }
    }
  }
  for (size_t i = 0; i < configured_keys; ++i) {
    for (const stores::NamedKey& form : FormsOf({result.all_[i].key, result.all_[i].name})) {
      if (ShareAForm(old, {form}) || ShareAForm(result.all_, {form})) continue;
      result.all_.push_back(form);
      result.roles_.push_back({i, true});
    }
  }
  result.all_.insert(result.all_.end(), old.begin(), old.end());
  return result;
}

}  // namespace atrest::audit
