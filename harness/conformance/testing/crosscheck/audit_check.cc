#include "harness/conformance/testing/crosscheck/audit_check.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/conformance/testing/crosscheck/audit_property.h"
#include "harness/conformance/testing/crosscheck/jetstream/deployment.h"
#include "harness/conformance/testing/crosscheck/payload_search.h"
#include "harness/conformance/testing/crosscheck/plans.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

constexpr char kUnusedKeyName[] = "unused";
constexpr char kUnusedKey[] = "a_secret_that_no_server_has_had";
constexpr uint64_t kComparedFileMax = uint64_t{1} << 30;

bool HasWrittenPayload(const Served& served) {
  for (const auto& [name, stream] : served.streams) {
    for (const auto& [sequence, message] : stream.messages) {
      if (!stream.is_async && message.expires_s == 0 && message.payload != Digest("")) return true;
    }
  }
  return false;
}

// Lists of keys hold their names. The last key is the current one, and the others are retired.
Words WithCurrentKey(Words keys, const std::string& current) {
  keys.push_back(current);
  return keys;
}

class AuditChecker {
 public:
  AuditChecker(const Trial& trial, const Served& before, const Servers& servers,
               const ToolCall& call, const std::string& folder)
      : trial_(trial),
        before_(before),
        servers_(servers),
        call_(call),
        folder_(folder),
        store_(folder + "/store"),
        setup_(trial.LastSetup(servers)),
        history_(KeyHistory::Of(trial.scenario.steps)),
        search_(trial.scenario.steps),
        is_stan_(trial.family == Family::kStan) {}

  Result<Audits> Run() {
    ATREST_TRY(WriteKey(kUnusedKeyName, kUnusedKey));
    ATREST_TRY(WriteKey(kNewKeyName, kNewKey));
    for (const std::string& key : history_.keys) ATREST_TRY(WriteKey(key, setup_.keys.at(key)));
    ATREST_TRY(AuditOriginal());
    ATREST_TRY(AuditResealed(history_.Name(), store_, history_.keys));
    const std::optional<Setup> rekeyed = PlanNewKey(trial_, servers_);
    if (rekeyed && !trial_.IsDamaged()) ATREST_TRY(AuditRekeyed(*rekeyed));
    return std::move(audits_);
  }

 private:
  std::string KeyFile(const std::string& name) const { return folder_ + "/" + name + ".key"; }

  Status WriteKey(const std::string& name, const std::string& key) {
    return env::WriteWhole(files_, KeyFile(name), AsBytes(key));
  }

  Result<Answer> Ask(const Words& command) {
    Answer answer;
    ATREST_TRY(call_(command, [&](const Printed& printed) {
      AddAnswer(printed, answer);
      return Status();
    }));
    return answer;
  }

  void Note(const std::string& name, Disagreement found) {
    found.what = name + ": " + found.what;
    if (!std::ranges::contains(audits_.disagreements, found.kind, &Disagreement::kind))
      audits_.disagreements.push_back(std::move(found));
  }

  Result<AuditTruth> Search(const std::string& store) {
    AuditTruth truth;
    ATREST_ASSIGN(truth.file_with_payload, search_.FirstFileIn(store));
    ATREST_ASSIGN(const Words paths, env::ListFiles(files_, store));
    truth.is_empty = paths.empty();
    return truth;
  }

  Status Audit(const std::string& name, const std::string& store, const Words& keys,
               const AuditTruth& truth) {
    Words command = {"audit"};
    // A cluster may be given as its nodes or as the folder that holds them.
    for (const std::string& source : trial_.seed % 2 == 0 ? setup_.StoresIn(store) : Words{store}) {
      if (std::filesystem::exists(source)) command.push_back(source);
    }
    for (const std::string& key : keys) {
      command.emplace_back(key == keys.back() ? "--key-file" : "--retired-key-file");
      command.push_back(KeyFile(key));
    }
    ATREST_ASSIGN(const Answer answer, Ask(command));
    audits_.exit_codes[name] = answer.exit_code;
    if (const auto found = JudgeAudit(truth, answer)) Note(name, *found);
    return {};
  }

  Status AuditWithoutKey(const std::string& name, const std::string& store, AuditTruth truth) {
    truth.objection = "nothing can be proven without a key";
    return Audit(name + ", key withheld", store, {}, truth);
  }

  // A known defect of a cipher change leaves files that no key opens, and that are not served.
  bool HasServerDamagedStore() const {
    return trial_.family == Family::kSingle && !UnservedFolders(setup_, {store_}, before_).empty();
  }

  Status AuditOriginal() {
    const std::string name = history_.Name();
    ATREST_ASSIGN(AuditTruth truth, Search(store_));
    truth.is_damaged = trial_.IsDamaged();
    ATREST_TRY(AuditWithoutKey(name, store_, truth));

    AuditTruth under_other_key = truth;
    if (!truth.is_damaged && HasWrittenPayload(before_))
      under_other_key.objection = "no server has had the key that was given as the current one";
    ATREST_TRY(Audit(name + ", wrong key", store_, {kUnusedKeyName}, under_other_key));
    if (history_.keys.empty()) return {};
    ATREST_TRY(Audit(name + ", key retired", store_, WithCurrentKey(history_.keys, kUnusedKeyName),
                     under_other_key));

    truth.should_pass = history_.HasOneKeyThroughout() && !truth.is_damaged && !trial_.IsKilled() &&
                        !HasServerDamagedStore();
    return Audit(truth.should_pass ? name + ", intact" : name, store_, history_.keys, truth);
  }

  Status AuditResealed(const std::string& name, const std::string& store, const Words& keys) {
    const std::string out = store + "-resealed";
    const Words sources = setup_.StoresIn(store);
    const Words outs = setup_.StoresIn(out);
    if (setup_.nodes != 0) std::filesystem::create_directories(out);
    for (size_t node = 0; node < sources.size(); ++node) {
      Words command = {"reseal", sources[node], "--out", outs[node]};
      command.insert(command.end(), {"--new-key-file", KeyFile(kUnusedKeyName)});
      for (const std::string& key : keys)
        command.insert(command.end(), {"--key-file", KeyFile(key)});
      // Whether it may refuse this store is a matter for the property of `reseal`.
      ATREST_TRY(Ask(command).status());
    }
    ATREST_ASSIGN(AuditTruth truth, Search(out));
    if (truth.is_empty) return {};
    if (!truth.file_with_payload.empty()) {
      Note(name,
           {Disagreement::Kind::kFalseSafe, "reseal left plaintext in " + truth.file_with_payload});
    }
    // reseal copies a damaged Raft group as it is, and the audit cannot decode the damage.
    truth.should_pass = setup_.nodes == 0 || !trial_.IsDamaged();
    return Audit(name + ", resealed", out, WithCurrentKey(keys, kUnusedKeyName), truth);
  }

  // Nothing is read, because a read makes some releases encrypt the blocks that they had skipped.
  // A server that refuses the new key, or fails with it, still leaves a store to audit.
  Status StartAndPublish(const Setup& setup, const std::string& store) {
    ATREST_ASSIGN(const auto deployment, Deployment::Make(setup, store));
    ATREST_ASSIGN(const auto seen, deployment->driver().Start(setup.settings, setup.keys));
    if (!FailureIn(seen).empty() || !deployment->PublishToEach(before_).ok()) return {};
    return deployment->driver().Stop().status();
  }

  // Ciphertext that a key change has left as it was is still under an old key. One JetStream key
  // file proves that. Of NATS Streaming's message files all must remain, as some have no payload.
  Result<bool> KeepsOldCiphertext(const std::string& copy) {
    ATREST_ASSIGN(const Words paths, env::ListFiles(files_, store_));
    size_t kept = 0;
    size_t changed = 0;
    for (const std::string& path : paths) {
      const std::string file = std::filesystem::path(path).filename().string();
      if (!file.ends_with(".key") && !(file.starts_with("msgs.") && file.ends_with(".dat")))
        continue;
      ATREST_ASSIGN(const Bytes old, env::ReadWhole(files_, store_ + "/" + path, kComparedFileMax));
      if (old.empty()) continue;
      const auto now = env::ReadWhole(files_, copy + "/" + path, kComparedFileMax);
      ++(now.ok() && AsText(now.value()).starts_with(AsText(old)) ? kept : changed);
    }
    return is_stan_ ? changed == 0 && HasWrittenPayload(before_) : kept > 0;
  }

  Status AuditRekeyed(const Setup& setup) {
    const std::string copy = store_ + "-rekeyed";
    const std::string name = history_.keys.empty() ? "just encrypted" : "just rotated";
    const Words keys = WithCurrentKey(history_.keys, kNewKeyName);
    ATREST_TRY(env::CopyFolder(files_, store_, files_, copy));
    ATREST_TRY(StartAndPublish(setup, copy));
    ATREST_ASSIGN(AuditTruth truth, Search(copy));
    ATREST_ASSIGN(const bool is_incomplete, KeepsOldCiphertext(copy));
    if (is_incomplete) truth.objection = "the server has not rewritten everything with its new key";
    ATREST_TRY(Audit(name, copy, keys, truth));
    ATREST_TRY(AuditWithoutKey(name, copy, truth));
    return AuditResealed(name, copy, keys);
  }

  const Trial& trial_;
  const Served& before_;
  const Servers& servers_;
  const ToolCall& call_;
  const std::string folder_;
  const std::string store_;
  const Setup setup_;
  const KeyHistory history_;
  const PayloadSearch search_;
  const bool is_stan_;
  env::PosixFileSystem files_;
  Audits audits_;
};

}  // namespace

Result<Audits> CheckAudit(const Trial& trial, const Served& before, const Servers& servers,
                          const ToolCall& call, const std::string& folder) {
  return AuditChecker(trial, before, servers, call, folder).Run();
}

}  // namespace atrest::crosscheck
