#include "harness/tools/audit/report/report.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/keys/known_key.h"
#include "harness/tools/audit/report/wording.h"

namespace atrest::audit {
namespace {

using ExposureKind = Exposure::Kind;

constexpr Cause kNotRequiredCipher{
    "other-cipher", ByteClass::kCurrentKey, Remedy::kReseal,
    "This data is encrypted under the current key, but not with the required cipher."};
constexpr Cause kCipherOfRaftGroups{
    "raft-group-cipher", ByteClass::kCurrentKey, Remedy::kNone,
    "nats-server encrypts its Raft logs with ChaCha20, whichever cipher is configured.", "js-25"};

constexpr const char* kGeneralLimits[] = {
    "Free blocks of the disk may still hold what was deleted or overwritten.",
    "Older copies, other nodes, logs that lie elsewhere, and the server's memory were not read.",
    "The names, sizes and times of files are never encrypted."};

ExposureKind KindOfClass(ByteClass which) {
  if (which == ByteClass::kPlaintextPayload) return ExposureKind::kPlaintextPayload;
  if (which == ByteClass::kCurrentKey) return ExposureKind::kKnownKey;
  if (which == ByteClass::kRetiredKey) return ExposureKind::kRetiredKey;
  return which == ByteClass::kPlaintextMetadata ? ExposureKind::kPlaintextMetadata
                                                : ExposureKind::kUnknown;
}

Answer AnswerBecauseOf(ExposureKind kind, const Cause& cause, const Policy& policy) {
  if (cause.reveals_key) return Answer::kFail;
  if (kind == ExposureKind::kUnknown)
    return cause.holds_no_message && !policy.is_strict ? Answer::kPass : Answer::kUnknown;
  const bool is_lesser = (kind == ExposureKind::kPlaintextMetadata && !cause.exposes_subjects) ||
                         (kind == ExposureKind::kReusedNonce && cause.remedy == Remedy::kNone);
  return is_lesser && !policy.is_strict ? Answer::kPass : Answer::kFail;
}

bool IsRemovedByRewriting(Remedy remedy) {
  return remedy == Remedy::kReseal || remedy == Remedy::kRescue || remedy == Remedy::kRemove;
}

std::vector<Exposure> ExposuresOf(const Ledger& ledger, const Policy& policy,
                                  const RewriteCommand& rewrite) {
  std::map<std::string_view, std::pair<Exposure, std::set<std::string>>> found;  // With its stores.
  std::set<std::string> damaged_stores;
  for (const auto& entry : ledger.parts()) {
    const auto add = [&](ExposureKind kind, const Cause& cause, const Occurrence& occurrence) {
      auto& [exposure, stores] = found[cause.id];
      if (exposure.cause == nullptr)
        exposure = {kind, &cause, AnswerBecauseOf(kind, cause, policy)};
      exposure.occurrence.Add(occurrence);
      if (IsRemovedByRewriting(cause.remedy)) stores.insert(entry.first.store);
      if (cause.remedy == Remedy::kRescue) damaged_stores.insert(entry.first.store);
    };
    const auto& [part, account] = entry;
    for (const auto& [cause, where] : account.causes)
      add(KindOfClass(cause->byte_class), *cause, where);
    for (const auto& [cause, where] : account.reused_nonces)
      add(ExposureKind::kReusedNonce, *cause, where);
    for (const auto& [cipher, where] : account.ciphers) {
      if (cipher == policy.cipher.value_or(cipher)) continue;
      const bool is_fixed =
          part.kind == Part::Kind::kJetStreamRaftGroup && cipher == stores::Cipher::kChaCha;
      add(ExposureKind::kOtherCipher, is_fixed ? kCipherOfRaftGroups : kNotRequiredCipher, where);
    }
  }
  std::vector<Exposure> exposures;
  for (auto& [id, it] : found) {
    std::set<std::string> commands;
    for (const std::string& store : it.second)
      commands.insert(rewrite(store, damaged_stores.contains(store)));
    it.first.commands.assign(commands.begin(), commands.end());
    exposures.push_back(std::move(it.first));
  }
  std::ranges::stable_sort(exposures, [](const Exposure& a, const Exposure& b) {
    return std::tie(b.answer, a.kind) < std::tie(a.answer, b.kind);
  });
  return exposures;
}

// The sum of the exposures of KIND that prevent a pass.
Occurrence Decisive(const Report& report, ExposureKind kind) {
  Occurrence sum;
  for (const Exposure& exposure : report.exposures) {
    if (exposure.kind == kind && exposure.answer != Answer::kPass) sum.Add(exposure.occurrence);
  }
  return sum;
}

bool Needs(const Report& report, Remedy remedy) {
  return std::ranges::any_of(report.exposures, [&](const Exposure& it) {
    return it.cause->remedy == remedy && it.answer != Answer::kPass;
  });
}

bool DecryptsAnything(const Report& report) {
  return report.total[ByteClass::kCurrentKey].bytes > 0;
}

// A store without messages shows in its metadata that its server has no key.
bool WasWrittenWithoutKey(const Report& report) {
  return !DecryptsAnything(report) && !Needs(report, Remedy::kGiveKey) &&
         std::ranges::any_of(report.exposures, ServerCanEncrypt);
}

std::string SummaryOfFailure(const Report& report) {
  std::vector<std::string> sentences;
  const auto say = [&](ExposureKind kind, const auto& sentence) {
    if (const Occurrence found = Decisive(report, kind); found.files > 0)
      sentences.emplace_back(sentence(found.amount));
  };
  say(ExposureKind::kPlaintextPayload, [](Amount it) {
    return (it.messages == 0 ? "Payloads are"
                             : Counted(it.messages, "message is", "messages are")) +
           " stored in plaintext.";
  });
  say(ExposureKind::kKnownKey, [](Amount it) {
    return it.bytes == 0 ? "The current key is one that anybody knows."
                         : "A key that anybody knows decrypts " + SizeText(it.bytes) + ".";
  });
  say(ExposureKind::kRetiredKey,
      [](Amount it) { return "A retired key still decrypts " + SizeText(it.bytes) + "."; });
  say(ExposureKind::kOtherCipher,
      [](Amount it) { return "Another cipher is used for " + SizeText(it.bytes) + "."; });
  if (std::ranges::any_of(report.exposures,
                          [](const Exposure& it) { return it.cause->reveals_key; }))
    sentences.emplace_back("A key is stored in plaintext.");
  say(ExposureKind::kPlaintextMetadata, [&](Amount) {
    return report.policy.is_strict
               ? "Metadata is stored in plaintext, which a strict audit forbids."
               : "The subjects of an encrypted stream are stored in plaintext.";
  });
  say(ExposureKind::kReusedNonce,
      [](Amount) { return "A nonce is used twice under one key, which reveals plaintext."; });
  return Join(sentences, " ");
}

std::string SummaryOfDoubt(const Report& report, const Keys& keys) {
  const std::string none = "Payloads and headers: no plaintext found. ";
  if (WasWrittenWithoutKey(report)) return none + "However, the store was written without a key.";
  if (!keys.has_current()) return none + "Encryption cannot be proved without the current key.";
  if (!DecryptsAnything(report) && Needs(report, Remedy::kGiveKey))
    return none + "However, the current key decrypts nothing.";
  const uint64_t bytes = Decisive(report, ExposureKind::kUnknown).amount.bytes;
  return none + (bytes == 0
                     ? "However, the proof is incomplete."
                     : "However, " + SizeText(bytes) + " could not be decrypted or decoded.");
}

std::string SummaryOfPass(const Report& report, const Keys& keys) {
  if (!DecryptsAnything(report))
    return "The audited files hold no payloads, so the key could not be confirmed.";
  return std::string("Every payload and header is encrypted under the current key") +
         (keys.has_several() ? " of its node" : "") +
         (keys.has_retired() ? ", and no retired key decrypts anything." : ".");
}

std::string AdviceOnMissingKey(const Report& report, const Keys& keys) {
  if (!keys.has_current()) return "To prove encryption, give the current key with --key-file.";
  std::string advice =
      "Check the current key, give every earlier key with --retired-key-file, and repeat the "
      "audit.";
  if (!DecryptsAnything(report)) {
    advice +=
        " If the server's configuration has had a variable in quotes, the key is that text itself.";
  }
  return advice;
}

std::vector<Step> StepsForKeys(const Report& report, const Keys& keys, const Ledger& ledger) {
  std::vector<Step> steps;
  for (const stores::NamedKey& key : keys.all()) {
    if (!keys.IsMisread(key) || ledger.DecryptedBy(key).bytes == 0) continue;
    steps.push_back({"The data needs the " + key.name +
                     ". Correct the key before you restart the server, and repeat the audit."});
  }
  if (steps.empty() && Needs(report, Remedy::kGiveKey)) {
    steps.push_back({AdviceOnMissingKey(report, keys)});
    for (const stores::NamedKey& key : keys.all()) {
      const auto kind = keys::WhyKnown(key.key);
      if (kind && key.is_exact && keys.IsRetired(key) && ledger.DecryptedBy(key).bytes == 0)
        steps.back().advice += " The retired key (" + key.name + ") is " + Describe(*kind) + ".";
    }
  }
  if (Decisive(report, ExposureKind::kKnownKey).files > 0) {
    steps.push_back(
        {"Use a secret key, and refer to its variable as $NAME, without quotes or braces. Data "
         "that is under the known key must be resealed before the server gets the secret one. "
         "Treat every copy of that data as plaintext."});
  }
  return steps;
}

std::vector<Step> StepsOf(const Report& report, const Keys& keys, const Ledger& ledger) {
  std::vector<Step> steps = StepsForKeys(report, keys, ledger);
  if (Needs(report, Remedy::kReread)) {
    steps.push_back({"Repeat the audit on a complete and readable store."});
  }
  if (Needs(report, Remedy::kRemove))
    steps.push_back(
        {"Move the files that no stream uses to encrypted storage with `mv`, and examine them "
         "there. They may be the only copy of what they hold, so do not delete them unread."});
  if (Needs(report, Remedy::kDestroyLog)) {
    steps.push_back(
        {"Move the logs that are named above to encrypted storage with `mv`, and destroy them once "
         "you no longer need their record of events. Run the server without tracing, "
         "and replace any key that a log has revealed."});
  }
  std::set<std::string> commands;
  for (const Exposure& exposure : report.exposures) {
    // A rewrite without all keys would lose data, so doubt alone is no reason for one.
    if (exposure.answer == Answer::kFail || !Needs(report, Remedy::kGiveKey))
      commands.insert(exposure.commands.begin(), exposure.commands.end());
  }
  if (commands.empty()) return steps;
  const std::string stop =
      report.answer == Answer::kPass ? "To remove what a strict audit would report, stop" : "Stop";
  steps.push_back({stop + " the server, write a new store as shown below, and audit it. Destroy "
                          "the old store and any intermediate copy, but only if no loss was "
                          "reported and the server works with the new store.",
                   {commands.begin(), commands.end()}});
  return steps;
}

// A key is listed in each form that decrypts something, or else as it was given.
std::vector<KeyResult> KeyResultsOf(const Ledger& ledger, const Keys& keys) {
  std::vector<KeyResult> results;
  for (const stores::NamedKey& key : keys.all()) {
    const Amount decrypted = ledger.DecryptedBy(key);
    if (keys.IsMisread(key) || (!key.is_exact && decrypted.bytes == 0)) continue;
    if (!key.is_exact && !results.empty() && results.back().decrypted.bytes == 0)
      results.pop_back();
    results.push_back({key.name, keys.IsRetired(key), decrypted});
  }
  return results;
}

}  // namespace

Report Conclude(const Ledger& ledger, const Keys& keys, const Policy& policy,
                const RewriteCommand& rewrite) {
  Report report{.policy = policy};
  std::set<stores::Cipher> ciphers;
  for (const auto& [part, account] : ledger.parts()) {
    report.rows.push_back({part, account.classes});
    report.total += account.classes;
    report.files += account.files;
    for (const auto& [cipher, where] : account.ciphers) ciphers.insert(cipher);
  }
  report.ciphers.assign(ciphers.begin(), ciphers.end());
  report.keys = KeyResultsOf(ledger, keys);
  report.exposures = ExposuresOf(ledger, policy, rewrite);
  const bool can_pass = keys.has_current() && !WasWrittenWithoutKey(report);
  report.answer = can_pass ? Answer::kPass : Answer::kUnknown;
  for (const Exposure& it : report.exposures) report.answer = std::max(report.answer, it.answer);
  report.summary = report.answer == Answer::kFail      ? SummaryOfFailure(report)
                   : report.answer == Answer::kUnknown ? SummaryOfDoubt(report, keys)
                                                       : SummaryOfPass(report, keys);
  report.steps = StepsOf(report, keys, ledger);
  report.limits.assign(std::begin(kGeneralLimits), std::end(kGeneralLimits));
  report.limits.insert(report.limits.end(), ledger.limits().begin(), ledger.limits().end());
  return report;
}

Statement StatementOf(const Ledger& ledger, const Keys& keys) {
  const Report report = Conclude(ledger, keys, {}, [](const std::string&, bool) { return ""; });
  const uint64_t exposed = Decisive(report, ExposureKind::kPlaintextPayload).files;
  const std::string plaintext =
      Counted(exposed, "file holds", "files hold") + " messages in PLAINTEXT.";
  const std::string hint = " `atrest audit` has the details.";
  if (exposed > 0 && DecryptsAnything(report))
    return {"The store is only PARTLY encrypted: " + plaintext + hint, Statement::Kind::kExposed};
  if (exposed > 0 && Needs(report, Remedy::kGiveKey))
    return {"The store is at most PARTLY encrypted: " + plaintext + hint,
            Statement::Kind::kExposed};
  if (exposed > 0 || WasWrittenWithoutKey(report)) return {"The store is not encrypted."};
  if (Decisive(report, ExposureKind::kKnownKey).amount.bytes > 0)
    return {"The store is NOT PROTECTED, because anybody knows its key." + hint,
            Statement::Kind::kExposed};
  if (const uint64_t unknown = Decisive(report, ExposureKind::kUnknown).files; unknown > 0) {
    return {"No plaintext payload was seen, but encryption is not proved for " +
                Counted(unknown, "file") + "." + hint,
            Statement::Kind::kUnproved};
  }
  if (!DecryptsAnything(report)) return {"The store holds no payloads."};
  return {"The store is encrypted with " + CiphersText(report.ciphers) +
          ". `atrest audit` checks this for every byte."};
}

}  // namespace atrest::audit
