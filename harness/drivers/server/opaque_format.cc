#include "harness/drivers/server/opaque_format.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "harness/drivers/server/server_or_cluster.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"
#include "reference/env/folders.h"

namespace atrest::driver {
namespace {

// Forwards every call to one driver.
class DriverWrapper : public ServerOrCluster {
 public:
  // `owner` holds `wrapped`.
  DriverWrapper(Driver& wrapped, std::unique_ptr<Driver>&& owner)
      : ServerOrCluster(std::move(owner), {}), wrapped_(wrapped) {}

  Status MakeNodes(const scenario::Cluster& cluster) override {
    return wrapped_.MakeNodes(cluster);
  }

 private:
  Driver& wrapped_;
};

class CapabilityReplacer : public DriverWrapper {
 public:
  CapabilityReplacer(Driver& wrapped, std::unique_ptr<Driver>&& owner, std::string from,
                     std::string to)
      : DriverWrapper(wrapped, std::move(owner)), from_(std::move(from)), to_(std::move(to)) {}

  TargetInfo Info() const override {
    TargetInfo info = DriverWrapper::Info();
    if (std::erase(info.capabilities, from_) > 0 && !to_.empty()) info.capabilities.push_back(to_);
    return info;
  }

 private:
  const std::string from_;
  const std::string to_;
};

// Empty if the outcome is not that of a completed start.
std::optional<bool> WasStartAccepted(const verdict::Observation& seen) {
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  return started == nullptr ? std::nullopt : std::optional(started->ok);
}

bool IsCipherOfNats(const std::string& cipher) {
  const std::string name = ToLower(cipher);
  return name == "aes" || name == "chacha" || name == "chachapoly";
}

verdict::Unimplemented LacksCipher(const std::string& cipher) {
  return {"the target does not offer the cipher " + cipher};
}

bool Encrypts(const scenario::Settings& settings) {
  return settings.encrypt.value_or(false) || settings.key_option.has_value();
}

// The store is still asked, so that a wrong declaration hides no scenario.
class AlwaysEncrypted : public DriverWrapper {
 public:
  using DriverWrapper::DriverWrapper;

  Seen Start(const scenario::Settings& settings, const Keys& keys) override {
    LookForPreparedFiles();
    ATREST_ASSIGN(verdict::Observation seen, DriverWrapper::Start(settings, keys));
    FollowStart("", settings, seen);
    return seen;
  }

  Result<std::vector<verdict::Observation>> ActOn(const std::vector<std::string>& nodes,
                                                  const scenario::Action& action,
                                                  const Keys& keys) override {
    const auto* start = std::get_if<scenario::Start>(&action);
    if (start == nullptr) return DriverWrapper::ActOn(nodes, action, keys);
    LookForPreparedFiles();
    ATREST_ASSIGN(auto all, DriverWrapper::ActOn(nodes, action, keys));
    for (size_t i = 0; i < std::min(nodes.size(), all.size()); ++i)
      FollowStart(nodes[i], start->settings, all[i]);
    return all;
  }

 private:
  // Experiments and crash states copy a store to a target that has never run.
  void LookForPreparedFiles() {
    if (std::exchange(has_looked_, true)) return;
    const auto paths = env::ListFiles(files(), directory());
    if (paths.ok() && !paths.value().empty()) with_store_.insert("");
  }

  // `node` is empty for the target as a whole.
  void FollowStart(const std::string& node, const scenario::Settings& settings,
                   verdict::Observation& seen) {
    const std::optional<bool> is_accepted = WasStartAccepted(seen);
    if (!is_accepted) return;
    const bool has_files = settings.store != "memory";
    if (*is_accepted && has_files) with_store_.insert(node);
    const bool has_store = node.empty() ? !with_store_.empty()
                                        : with_store_.contains(node) || with_store_.contains("");
    if (!*is_accepted && !Encrypts(settings) && !(has_files && has_store))
      seen.outcome = verdict::Unimplemented{"the store always encrypts"};
  }

  bool has_looked_ = false;
  std::set<std::string> with_store_;  // Nodes.
};

// Whether the target offers each cipher that has been tried. Its drivers share this.
struct OfferedCiphers {
  std::mutex mutex;
  std::map<std::string, bool> by_name;
};

class CipherProbe : public DriverWrapper {
 public:
  CipherProbe(Driver& wrapped, std::unique_ptr<Driver>&& owner, Make make_empty,
              std::shared_ptr<OfferedCiphers> offered)
      : DriverWrapper(wrapped, std::move(owner)),
        make_empty_(std::move(make_empty)),
        offered_(std::move(offered)) {}

  Seen Start(const scenario::Settings& settings, const Keys& keys) override {
    ATREST_ASSIGN(verdict::Observation seen, DriverWrapper::Start(settings, keys));
    ATREST_TRY(ExplainRefusal(settings, keys, seen));
    return seen;
  }

  Result<std::vector<verdict::Observation>> ActOn(const std::vector<std::string>& nodes,
                                                  const scenario::Action& action,
                                                  const Keys& keys) override {
    ATREST_ASSIGN(auto all, DriverWrapper::ActOn(nodes, action, keys));
    if (const auto* start = std::get_if<scenario::Start>(&action)) {
      for (verdict::Observation& seen : all)
        ATREST_TRY(ExplainRefusal(start->settings, keys, seen));
    }
    return all;
  }

 private:
  Status ExplainRefusal(const scenario::Settings& settings, const Keys& keys,
                        verdict::Observation& seen) {
    const std::string cipher = settings.cipher.value_or("");
    if (!IsCipherOfNats(cipher) || WasStartAccepted(seen).value_or(true)) return {};
    const std::scoped_lock lock(offered_->mutex);
    if (!offered_->by_name.contains(cipher)) ATREST_TRY(Probe(cipher, settings, keys));
    const auto known = offered_->by_name.find(cipher);
    if (known != offered_->by_name.end() && !known->second) seen.outcome = LacksCipher(cipher);
    return {};
  }

  // It learns nothing if another setting is the reason for the refusal.
  Status Probe(const std::string& cipher, scenario::Settings settings, const Keys& keys) {
    ATREST_ASSIGN(const auto with_cipher, StartsOnEmptyStore(settings, keys));
    if (!with_cipher) return {};
    if (!*with_cipher) {
      settings.cipher.reset();
      ATREST_ASSIGN(const auto without_cipher, StartsOnEmptyStore(settings, keys));
      if (!without_cipher.value_or(false)) return {};
    }
    offered_->by_name[cipher] = *with_cipher;
    return {};
  }

  Result<std::optional<bool>> StartsOnEmptyStore(const scenario::Settings& settings,
                                                 const Keys& keys) const {
    ATREST_ASSIGN(const auto empty, make_empty_());
    ATREST_ASSIGN(const verdict::Observation seen, empty->Start(settings, keys));
    return WasStartAccepted(seen);
  }

  const Make make_empty_;
  const std::shared_ptr<OfferedCiphers> offered_;
};

class NamedCiphers : public DriverWrapper {
 public:
  NamedCiphers(Driver& wrapped, std::unique_ptr<Driver>&& owner)
      : DriverWrapper(wrapped, std::move(owner)), ciphers_(wrapped.Info().ciphers) {}

  Seen Start(const scenario::Settings& settings, const Keys& keys) override {
    if (IsLacking(settings)) return verdict::Observation{LacksCipher(*settings.cipher), {}};
    ATREST_ASSIGN(verdict::Observation seen, DriverWrapper::Start(Translated(settings), keys));
    ATREST_TRY(FollowStart("", settings, keys, seen));
    return seen;
  }

  Result<std::vector<verdict::Observation>> ActOn(const std::vector<std::string>& nodes,
                                                  const scenario::Action& action,
                                                  const Keys& keys) override {
    const auto* start = std::get_if<scenario::Start>(&action);
    if (start == nullptr) return DriverWrapper::ActOn(nodes, action, keys);
    const scenario::Settings& settings = start->settings;
    if (IsLacking(settings)) {
      return std::vector(nodes.size(), verdict::Observation{LacksCipher(*settings.cipher), {}});
    }
    ATREST_ASSIGN(auto all,
                  DriverWrapper::ActOn(nodes, scenario::Start{Translated(settings)}, keys));
    for (size_t i = 0; i < std::min(nodes.size(), all.size()); ++i)
      ATREST_TRY(FollowStart(nodes[i], settings, keys, all[i]));
    return all;
  }

  // A refusal may now be due to the injected failure, so the present cipher is forgotten.
  Seen Interrupt(const scenario::Interrupt& interrupt) override {
    present_.clear();
    return DriverWrapper::Interrupt(interrupt);
  }

 private:
  std::optional<std::string> CipherOf(const scenario::Settings& settings) const {
    return scenario::SelectedCipher(ciphers_, settings.cipher.value_or(""));
  }

  // Any other unknown name reaches the target, which has to refuse it.
  bool IsLacking(const scenario::Settings& settings) const {
    return Encrypts(settings) && !CipherOf(settings) && IsCipherOfNats(*settings.cipher);
  }

  scenario::Settings Translated(scenario::Settings settings) const {
    if (scenario::OwnCipherIndex(settings.cipher.value_or("")))
      settings.cipher = CipherOf(settings);
    return settings;
  }

  Seen StartOne(const std::string& node, const scenario::Settings& settings, const Keys& keys) {
    if (node.empty()) return DriverWrapper::Start(settings, keys);
    ATREST_ASSIGN(auto all, DriverWrapper::ActOn({node}, scenario::Start{settings}, keys));
    return std::move(all.front());
  }

  // `node` is empty for the target as a whole.
  Status FollowStart(const std::string& node, scenario::Settings settings, const Keys& keys,
                     verdict::Observation& seen) {
    const auto cipher = CipherOf(settings);
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    if (started == nullptr || !cipher || !Encrypts(settings) || settings.store != "file") return {};
    if (started->ok) {
      if (node.empty()) present_.clear();
      present_[node] = *cipher;
      return {};
    }
    const auto present = present_.find(present_.contains(node) ? node : "");
    if (present == present_.end() || present->second == *cipher) return {};
    settings.cipher = present->second;
    ATREST_ASSIGN(verdict::Observation again, StartOne(node, settings, keys));
    if (auto* restarted = std::get_if<verdict::Started>(&again.outcome); restarted && restarted->ok)
      restarted->refused_switch = started->refusal;
    seen.outcome = std::move(again.outcome);
    std::ranges::move(again.log, std::back_inserter(seen.log));
    std::ranges::move(again.derived_keys, std::back_inserter(seen.derived_keys));
    return {};
  }

  const std::vector<std::string> ciphers_;
  std::map<std::string, std::string> present_;  // The cipher of each node's last accepted start.
};

}  // namespace

DriverFactory WithCipherProbe(DriverFactory make) {
  return [make = std::move(make), offered = std::make_shared<OfferedCiphers>()](
             const DriverOptions& options) -> Result<std::unique_ptr<Driver>> {
    ATREST_ASSIGN(auto made, make(options));
    if (!scenario::HasOwnFormat(made->Info().capabilities)) return made;
    const auto can = [&](const char* name) {
      return std::ranges::contains(made->Info().capabilities, name);
    };
    if (can(scenario::kAlwaysEncrypts) && !can(scenario::kNeedsJetstream)) {
      Driver& store = *made;
      made = std::make_unique<AlwaysEncrypted>(store, std::move(made));
    }
    Driver& wrapped = *made;
    if (!made->Info().ciphers.empty())
      return std::unique_ptr<Driver>(std::make_unique<NamedCiphers>(wrapped, std::move(made)));
    DriverOptions empty = options;
    empty.directory.clear();
    return std::unique_ptr<Driver>(std::make_unique<CipherProbe>(
        wrapped, std::move(made), [make, empty] { return make(empty); }, offered));
  };
}

DriverFactory WithCapabilityReplaced(DriverFactory make, std::string from, std::string to) {
  return [make = std::move(make), from = std::move(from),
          to = std::move(to)](const DriverOptions& options) -> Result<std::unique_ptr<Driver>> {
    ATREST_ASSIGN(auto made, make(options));
    Driver& wrapped = *made;
    return std::unique_ptr<Driver>(
        std::make_unique<CapabilityReplacer>(wrapped, std::move(made), from, to));
  };
}

}  // namespace atrest::driver
