#include "harness/conformance/oracles/model/expectation.h"

#include <algorithm>

#include "harness/conformance/oracles/model/log_wording.h"
#include "harness/scenario/library_wording.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::oracle {
namespace {

using scenario::Expectation;

constexpr size_t kEnvelopeOverhead = 29;

class Judgement {
 public:
  explicit Judgement(const Expectation& expectation) : expectation_(expectation) {}
  // The failures that follow are about this, and the server has answered `evidence`.
  Judgement& About(const char* symptom, std::string evidence = "") {
    symptom_ = symptom;
    evidence_ = std::move(evidence);
    return *this;
  }
  // The result is valid until the next failure.
  Finding& Fail(const std::string& text, Oracle oracle = Oracle::kExpectation) {
    const std::string step = "step \"" + expectation_.step + "\"";
    return findings_.emplace_back(Finding{.oracle = oracle,
                                          .check = verdict::Check::kExpectation,
                                          .requirement = expectation_.requirement,
                                          .message = step + ": " + text,
                                          .place = step,
                                          .seen = text,
                                          .symptom = symptom_,
                                          .evidence = evidence_,
                                          .trigger = expectation_.step});
  }
  Finding& Fail(const std::string& text, const std::string& expected, const std::string& seen) {
    Finding& finding = Fail(text);
    finding.expected = expected;
    finding.seen = seen;
    return finding;
  }
  Finding& Expected(const std::string& expected, const std::string& seen,
                    const char* verb = " is") {
    return Fail(expected + verb + " expected, but " + seen, expected, seen);
  }
  // The same about one place in the store.
  Finding& ExpectedAt(const std::string& where, const std::string& expected,
                      const std::string& seen) {
    Finding& finding = Fail(where + ": " + expected + " is expected, but " + seen, expected, seen);
    finding.place += ", " + where;
    return finding;
  }
  std::vector<Finding> Take() { return std::move(findings_); }

 private:
  const Expectation& expectation_;
  const char* symptom_ = "";
  std::string evidence_;
  std::vector<Finding> findings_;
};

std::string List(const std::vector<std::string>& items) {
  std::string text;
  for (const std::string& item : items) text += (text.empty() ? "" : "; ") + item;
  return text.empty() ? "nothing" : text;
}

bool Matches(const scenario::PayloadPattern& pattern, const std::string& payload) {
  if (const auto* bytes = std::get_if<std::string>(&pattern)) return payload == *bytes;
  const auto& sealed = std::get<scenario::SealedPayload>(pattern);
  if (payload.size() != sealed.size + kEnvelopeOverhead) return false;
  return (payload[0] == '\x01' && sealed.cipher != "CHACHA") ||
         (payload[0] == '\x02' && sealed.cipher != "AES");
}

// What the expectation of CIPHER for a message means: "" for any.
std::string OnPlatform(const std::string& cipher, const History& history,
                       const std::string& channel, uint64_t sequence) {
  const auto messages = history.find(channel);
  if (cipher != "AES" || messages == history.end()) return cipher;
  const auto entry = messages->second.find(sequence);
  return entry == messages->second.end() ? cipher : entry->second.default_cipher.value_or(cipher);
}

std::string Show(const scenario::PayloadPattern& pattern) {
  if (const auto* bytes = std::get_if<std::string>(&pattern)) return oracle::Show(*bytes);
  const auto& sealed = std::get<scenario::SealedPayload>(pattern);
  return std::to_string(sealed.size) + " bytes sealed with " +
         (sealed.cipher.empty() ? "any cipher" : sealed.cipher);
}

// <n> in EXPECTED stands for a number, such as that of a Raft entry.
bool IsText(std::string_view expected, std::string_view text) {
  constexpr std::string_view kNumber = "<n>";
  for (size_t at = expected.find(kNumber); at != std::string_view::npos;
       at = expected.find(kNumber)) {
    if (text.substr(0, at) != expected.substr(0, at)) return false;
    const size_t end = std::min(text.find_first_not_of("0123456789", at), text.size());
    if (end == at) return false;
    expected.remove_prefix(at + kNumber.size());
    text.remove_prefix(end);
  }
  return expected == text;
}

void JudgeStart(const Expectation& expected, const verdict::Started& seen, Judgement& judgement) {
  if (expected.started && *expected.started != seen.ok) {
    judgement.About(seen.ok ? "not refused" : "must start", seen.refusal)
        .Expected(seen.ok ? "a refusal" : "a start",
                  seen.ok ? "it started" : "it refused: " + seen.refusal);
  }
  if (expected.exit_code && expected.exit_code != seen.exit_code) {
    judgement.About("other exit code", seen.exit_code ? std::to_string(*seen.exit_code) : "")
        .Expected("exit code " + std::to_string(*expected.exit_code),
                  seen.exit_code ? "it is " + std::to_string(*seen.exit_code) : "it did not exit");
  }
  if (!expected.refusal) return;
  if (seen.ok) {
    judgement.About("not refused")
        .Expected("the refusal \"" + *expected.refusal + "\"", "it started");
  } else if (!IsText(*expected.refusal,
                     scenario::WithLibraryWordingOf(*expected.refusal, seen.refusal))) {
    judgement.About("other refusal", seen.refusal)
        .Expected("the refusal \"" + *expected.refusal + "\"", "it was \"" + seen.refusal + "\"");
  }
}

// Delivery is at least once: a repetition that is marked as such is not judged.
std::vector<verdict::Delivery> FirstDeliveries(const verdict::Read& seen) {
  std::vector<verdict::Delivery> first;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    const bool known =
        std::ranges::find(first, delivery.sequence, &verdict::Delivery::sequence) != first.end();
    if (!(delivery.redelivered && known)) first.push_back(delivery);
  }
  return first;
}

bool Matches(const scenario::ExpectedDelivery& expected, const verdict::Delivery& got) {
  return got.sequence == expected.sequence && Matches(expected.payload, got.payload) &&
         (!expected.subject || got.subject == *expected.subject) &&
         std::ranges::includes(got.headers, expected.headers);
}

std::string Show(const verdict::Delivery& delivery, const char* verb) {
  return "sequence " + std::to_string(delivery.sequence) + verb + oracle::Show(delivery.payload) +
         " on " + delivery.subject;
}

std::string Show(const scenario::ExpectedDelivery& expected) {
  std::string headers;
  for (const auto& [name, value] : expected.headers)
    headers += ", with the header " + name + " " + oracle::Show(value);
  return "sequence " + std::to_string(expected.sequence) + " as " + Show(expected.payload) +
         (expected.subject ? " on " + *expected.subject : "") + headers;
}

void JudgeReceives(std::vector<scenario::ExpectedDelivery> expected, const verdict::Read& seen,
                   const History& history, Judgement& judgement) {
  if (!seen.error.empty()) {
    judgement.About("is refused", seen.error)
        .Expected("a subscription", "it was refused: " + seen.error);
    return;
  }
  const auto deliveries = FirstDeliveries(seen);
  for (scenario::ExpectedDelivery& delivery : expected) {
    auto* sealed = std::get_if<scenario::SealedPayload>(&delivery.payload);
    if (sealed == nullptr || deliveries.empty()) continue;
    sealed->cipher =
        OnPlatform(sealed->cipher, history, deliveries.front().subject, delivery.sequence);
  }
  for (size_t i = 0; i < std::max(expected.size(), deliveries.size()); ++i) {
    const bool is_paired = i < expected.size() && i < deliveries.size();
    if (is_paired && Matches(expected[i], deliveries[i])) continue;
    const std::string wanted = i < expected.size() ? Show(expected[i]) : "nothing more";
    if (i >= deliveries.size()) {
      judgement.About("too few deliveries", std::to_string(expected[i].sequence))
          .Fail(wanted + " is expected, but nothing more came", wanted,
                "nothing more was delivered");
      return;
    }
    Finding& finding = judgement.About("other delivery", std::to_string(deliveries[i].sequence))
                           .Fail(wanted + " is expected, but " + Show(deliveries[i], " came: "),
                                 wanted, Show(deliveries[i], " was delivered as "));
    // A message that is late is at the end, but one that was skipped is lost.
    if (is_paired && deliveries[i].sequence > expected[i].sequence)
      finding.harm = verdict::Harm::kLoss;
    return;
  }
}

void JudgeRedelivered(const std::vector<uint64_t>& expected, const verdict::Read& seen,
                      Judgement& judgement) {
  const auto list = [](const std::vector<uint64_t>& sequences) {
    std::string text;
    for (const uint64_t sequence : sequences) text += " " + std::to_string(sequence);
    return text.empty() ? " none" : text;
  };
  std::vector<uint64_t> marked;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    if (delivery.redelivered) marked.push_back(delivery.sequence);
  }
  if (marked == expected) return;
  judgement.About("other redeliveries", list(marked))
      .Fail("marked as redelivered are expected:" + list(expected) + ", but were:" + list(marked));
}

void JudgeAnswer(const std::string& expected, const verdict::Answered& seen, Judgement& judgement) {
  if (expected == seen.error) return;
  const auto show = [](const std::string& error) {
    return error.empty() ? std::string("acceptance") : "the error \"" + error + "\"";
  };
  judgement.About("other answer", seen.error)
      .Expected(show(expected), "it was " + show(seen.error));
}

void JudgeReply(const std::string& expected, const verdict::Reply& seen, Judgement& judgement) {
  if (seen.answered && expected == seen.bytes) return;
  judgement.About(seen.answered ? "other reply" : "no reply", oracle::Show(seen.bytes));
  const std::string wanted = "the reply " + oracle::Show(expected);
  if (seen.answered) {
    judgement.Expected(wanted, "it was " + oracle::Show(seen.bytes));
  } else {
    judgement.Fail(wanted + " is expected, but none came", wanted, "there was none");
  }
}

void JudgeLog(const char* level, const std::vector<std::string>& expected,
              const verdict::Observation& seen, Judgement& judgement) {
  std::vector<std::string> logged;
  for (const verdict::LogLine& line : seen.log) {
    if (line.level == level) logged.push_back(line.text);
  }
  const auto is_same = [](const std::string& wanted, const std::string& line) {
    return wanted == scenario::WithLibraryWordingOf(wanted, line);
  };
  if (std::ranges::equal(expected, logged, is_same)) return;
  judgement.About("other log", level + (' ' + List(logged)));
  Finding& finding = judgement.Fail(std::string(level) + " lines are expected to say " +
                                    List(expected) + ", but say " + List(logged));
  const auto first = [](const std::vector<std::string>& lines) {
    return lines.empty() ? List(lines) : lines.front();
  };
  finding.cause = WordingDifference(first(expected), first(logged));
}

const verdict::DiskMessage* Find(const verdict::Disk& disk, const std::string& channel,
                                 uint64_t sequence) {
  const auto found = std::ranges::find_if(disk.messages, [&](const verdict::DiskMessage& message) {
    return message.channel == channel && message.sequence == sequence;
  });
  return found == disk.messages.end() ? nullptr : &*found;
}

constexpr size_t kNonceRandomSize = 4;

// The counter of a nonce: what stands behind its random bytes, big-endian.
uint64_t CounterOf(const std::string& nonce) {
  uint64_t counter = 0;
  for (const char c : nonce.substr(std::min(nonce.size(), kNonceRandomSize))) {
    counter = counter << 8 | static_cast<unsigned char>(c);
  }
  return counter;
}

void JudgeNonce(const scenario::ExpectedDiskMessage& expected, const verdict::DiskMessage& found,
                const verdict::Disk& disk, const std::string& where, Judgement& judgement) {
  judgement.About("other nonce");
  if (expected.nonce_counter &&
      (found.nonce.empty() || CounterOf(found.nonce) != *expected.nonce_counter)) {
    Finding& finding = judgement.ExpectedAt(
        where, "the nonce counter " + std::to_string(*expected.nonce_counter),
        "it is " + (found.nonce.empty() ? "no nonce" : std::to_string(CounterOf(found.nonce))));
    finding.cause = verdict::kNonceCounterCause;
    finding.record = where;
  }
  if (!expected.nonce_random_as) return;
  const auto* other = Find(disk, expected.channel, *expected.nonce_random_as);
  const auto random_of = [](const std::string& nonce) { return nonce.substr(0, kNonceRandomSize); };
  if (other == nullptr || found.nonce.empty() ||
      random_of(found.nonce) != random_of(other->nonce)) {
    judgement
        .Fail(where + ": the random bytes of its nonce are expected to be those of sequence " +
              std::to_string(*expected.nonce_random_as) + ", but are not")
        .record = where;
  }
}

void JudgeMessage(const scenario::ExpectedDiskMessage& expected, const verdict::Disk& disk,
                  const History& history, Judgement& judgement) {
  const std::string where = expected.channel + ":" + std::to_string(expected.sequence);
  const auto* found = Find(disk, expected.channel, expected.sequence);
  if (found == nullptr) {
    judgement.About("not on disk", where).Fail(where + " is expected on disk, but is not there");
    return;
  }
  const auto differ = [&](const std::string& what, const std::string& wanted,
                          const std::string& got) {
    judgement.About("other record", what + ' ' + got);
    Finding& finding = judgement.ExpectedAt(where, what + " " + wanted, "it is " + got);
    finding.record = where;
    if (found->cipher.empty() && !expected.cipher.value_or("").empty())
      finding.symptom = verdict::kPlaintextSymptom;
  };
  const auto or_none = [](const std::string& name) { return name.empty() ? "none" : name; };
  if (expected.cipher) {
    const std::string cipher =
        OnPlatform(*expected.cipher, history, expected.channel, expected.sequence);
    const bool is_any = cipher.empty() && !expected.cipher->empty() && !found->cipher.empty();
    if (!is_any && cipher != found->cipher)
      differ("cipher", or_none(cipher), or_none(found->cipher));
  }
  if (expected.opened_by && *expected.opened_by != found->opened_by) {
    differ("opened by", List(*expected.opened_by), List(found->opened_by));
  }
  if (expected.data_size && *expected.data_size != found->data_size) {
    differ("data size", std::to_string(*expected.data_size), std::to_string(found->data_size));
  }
  JudgeNonce(expected, *found, disk, where, judgement);
}

// An entry that no key decrypts does not show which messages it holds.
bool HasUndecryptedEntries(const verdict::Disk& disk, bool is_freed) {
  return std::ranges::any_of(disk.entries, [&](const verdict::DiskLogEntry& entry) {
    return entry.is_freed == is_freed && !entry.cipher.empty() && entry.opened_by.empty();
  });
}

void JudgeEntry(const scenario::ExpectedLogEntry& expected, const verdict::Disk& disk,
                Judgement& judgement) {
  const std::string where = std::string(expected.is_freed ? "a free page" : "the Raft log") +
                            " and " + expected.channel + ":" + std::to_string(expected.sequence);
  const auto found = std::ranges::find_if(disk.entries, [&](const verdict::DiskLogEntry& entry) {
    return entry.is_freed == expected.is_freed && entry.channel == expected.channel &&
           std::ranges::find(entry.sequences, expected.sequence) != entry.sequences.end();
  });
  const bool is_there = found != disk.entries.end();
  judgement.About("other Raft entry", expected.channel + ":" + std::to_string(expected.sequence));
  if (!is_there && expected.is_there && HasUndecryptedEntries(disk, expected.is_freed)) {
    judgement.Fail(where +
                   ": no readable entry holds the message, and some entries are encrypted under "
                   "another key than the scenario's, or damaged");
  } else if (is_there != expected.is_there) {
    judgement.Fail(where + ": an entry is " + (is_there ? "there" : "not there"));
  }
  if (!is_there) return;
  const auto or_none = [](const std::string& name) { return name.empty() ? "none" : name; };
  if (expected.cipher && *expected.cipher != found->cipher) {
    judgement
        .ExpectedAt(where, "cipher " + or_none(*expected.cipher), "it is " + or_none(found->cipher))
        .symptom = found->cipher.empty() ? verdict::kPlaintextSymptom : "other cipher";
  }
  if (expected.opened_by && *expected.opened_by != found->opened_by) {
    judgement.ExpectedAt(where, "opened by " + List(*expected.opened_by),
                         "it is " + List(found->opened_by));
  }
}

void JudgeTexts(const Expectation& expected, const verdict::Disk& disk, Judgement& judgement) {
  for (const verdict::ScanHit& hit : disk.hits) {
    const auto wanted = expected.texts.find(hit.text);
    const bool found = !hit.contents.empty() || !hit.names.empty();
    if (wanted == expected.texts.end() || wanted->second == found) continue;
    auto places = hit.contents;
    for (const std::string& name : hit.names) places.push_back("the name of " + name);
    if (wanted->second) {
      judgement.About("not on disk", oracle::Show(hit.text))
          .Fail(oracle::Show(hit.text) + " is expected on disk, but is nowhere");
      continue;
    }
    judgement.About("on disk", List(places));
    const std::string owed = oracle::Show(hit.text) + " must not be on disk";
    Finding& finding =
        judgement.Fail(owed + ", but stands in " + List(places), owed, "it is in " + List(places));
    // A search has found the text, whichever oracle has asked for it.
    if (verdict::TraitsOf(expected.requirement).harm == verdict::Harm::kExposure)
      finding.harm = verdict::Harm::kExposure;
  }
}

void JudgeSizes(const Expectation& expected, const verdict::Disk& disk, Judgement& judgement) {
  const auto shown = [](std::optional<uint64_t> size) {
    return size ? std::to_string(*size) + " bytes" : std::string("not there");
  };
  for (const auto& [path, size] : expected.sizes) {
    const auto found =
        std::ranges::find(disk.sizes, path, &std::pair<std::string, uint64_t>::first);
    const auto seen = found == disk.sizes.end() ? std::optional<uint64_t>() : found->second;
    if (seen == size) continue;
    judgement
        .About(seen ? "other file size" : "file is missing",
               path + (seen ? ' ' + std::to_string(*seen) : ""))
        .ExpectedAt(path, shown(size), "it is " + shown(seen));
  }
}

void JudgeDisk(const Expectation& expected, const verdict::Disk& disk, const History& history,
               Judgement& judgement) {
  for (const auto& message : expected.messages) JudgeMessage(message, disk, history, judgement);
  for (const auto& entry : expected.entries) JudgeEntry(entry, disk, judgement);
  if (expected.snapshots && *expected.snapshots != disk.snapshots) {
    judgement.About("other snapshots", std::to_string(disk.snapshots))
        .Expected(std::to_string(*expected.snapshots) + " snapshots",
                  "there are " + std::to_string(disk.snapshots), " are");
  }
  if (expected.configurations && *expected.configurations != disk.configurations) {
    judgement.About("other configurations", std::to_string(disk.configurations))
        .Expected(std::to_string(*expected.configurations) + " configurations in the Raft log",
                  "there are " + std::to_string(disk.configurations), " are");
  }
  if (expected.damage) {
    std::vector<std::string> kinds;
    for (const verdict::DiskDamage& damage : disk.damage) kinds.push_back(damage.kind);
    if (kinds != *expected.damage)
      judgement.About("other damage", List(kinds))
          .Expected("damage " + List(*expected.damage), "it is " + List(kinds));
  }
  if (expected.nonces_unique && *expected.nonces_unique != disk.nonce_reuse.empty()) {
    if (*expected.nonces_unique) {
      judgement.About(verdict::kNonceReuseSymptom)
          .Fail("a nonce was used twice: " + List(disk.nonce_reuse));
    } else {
      judgement.About("no nonce reused").Expected("a nonce used twice", "none was");
    }
  }
  JudgeTexts(expected, disk, judgement);
  JudgeSizes(expected, disk, judgement);
}

bool WasTold(const verdict::Read& seen, const Past& past) {
  return past.reported || !seen.error.empty();
}

void JudgeTampering(const scenario::Read& read, const verdict::Read& seen, const Past& past,
                    Judgement& judgement) {
  switch (OutcomeOfTampering(read, seen, past)) {
    case TamperingOutcome::kDetected:
      return;
    case TamperingOutcome::kAcceptedSilently:
      judgement.About("accepted silently")
          .Fail("accepted silently: something was delivered that was never published so",
                Oracle::kTampering);
      return;
    case TamperingOutcome::kDataLost:
      judgement.About("lost silently")
          .Fail("data lost: a published message is missing, and nothing was reported",
                Oracle::kTampering);
      return;
  }
}

}  // namespace

TamperingOutcome OutcomeOfTampering(const scenario::Read& read, const verdict::Read& seen,
                                    const Past& past) {
  const auto channel = past.history.find(read.channel);
  const Messages published = channel == past.history.end() ? Messages() : channel->second;
  std::map<uint64_t, bool> missing;
  for (const auto& [sequence, entry] : published) missing[sequence] = entry.certain;
  uint64_t previous = 0;
  for (const verdict::Delivery& delivery : FirstDeliveries(seen)) {
    const auto entry = published.find(delivery.sequence);
    const bool as_published = entry != published.end() &&
                              entry->second.payload == delivery.payload &&
                              delivery.subject == read.channel && delivery.sequence > previous;
    if (!as_published) return TamperingOutcome::kAcceptedSilently;
    previous = delivery.sequence;
    missing[delivery.sequence] = false;
  }
  const bool lost =
      std::ranges::any_of(missing, [](const auto& message) { return message.second; });
  return lost && !WasTold(seen, past) ? TamperingOutcome::kDataLost : TamperingOutcome::kDetected;
}

std::vector<Finding> Judge(const scenario::Expectation& expectation, const scenario::Action& action,
                           const verdict::Observation& seen, const Past& past) {
  Judgement judgement(expectation);
  if (const auto* started = std::get_if<verdict::Started>(&seen.outcome)) {
    JudgeStart(expectation, *started, judgement);
  } else if (const auto* published = std::get_if<verdict::Published>(&seen.outcome)) {
    const bool all = published->acked == std::get<scenario::Publish>(action).payloads.size();
    if (expectation.published && *expectation.published != all) {
      all ? judgement.About("not refused").Expected("a refusal", "all were acked")
          : judgement.About("must be acked", published->error)
                .Fail("an ack is expected, but: " + published->error);
    }
    if (expectation.answer) JudgeAnswer(*expectation.answer, {published->error}, judgement);
  } else if (const auto* read = std::get_if<verdict::Read>(&seen.outcome)) {
    if (expectation.answer) JudgeAnswer(*expectation.answer, {read->error}, judgement);
    if (expectation.receives) JudgeReceives(*expectation.receives, *read, past.history, judgement);
    if (expectation.redelivered) JudgeRedelivered(*expectation.redelivered, *read, judgement);
    if (expectation.tampering_detected) {
      JudgeTampering(std::get<scenario::Read>(action), *read, past, judgement);
    }
    if (expectation.tampering_noticed && !WasTold(*read, past))
      judgement.About("not noticed")
          .Fail("accepted silently: the change was noticed by nothing", Oracle::kTampering);
  } else if (const auto* answered = std::get_if<verdict::Answered>(&seen.outcome)) {
    if (expectation.answer) JudgeAnswer(*expectation.answer, *answered, judgement);
  } else if (const auto* reply = std::get_if<verdict::Reply>(&seen.outcome)) {
    if (expectation.reply) JudgeReply(*expectation.reply, *reply, judgement);
  } else if (const auto* disk = std::get_if<verdict::Disk>(&seen.outcome)) {
    JudgeDisk(expectation, *disk, past.history, judgement);
  }
  if (expectation.errors) JudgeLog("ERR", *expectation.errors, seen, judgement);
  if (expectation.warnings) JudgeLog("WRN", *expectation.warnings, seen, judgement);
  return judgement.Take();
}

bool ListsRefusal(const Expectation& expectation) {
  return expectation.started == false || expectation.refusal || expectation.exit_code ||
         expectation.published == false || !expectation.answer.value_or("").empty();
}

ListedAnswer ListedAnswerOf(const std::vector<Expectation>& expectations,
                            const scenario::Step& step,
                            const std::vector<verdict::Observation>& seen, const History& history) {
  ListedAnswer listed = ListedAnswer::kNone;
  for (const Expectation& expectation : expectations) {
    if (step.label.empty() || expectation.step != step.label) continue;
    for (const verdict::Observation& one : seen) {
      if (!Judge(expectation, step.action, one, {history, /*reported=*/true}).empty())
        return ListedAnswer::kNone;
    }
    // That a read is accepted says nothing about what it delivers.
    const bool is_read = std::holds_alternative<verdict::Read>(seen.front().outcome);
    if (!is_read && (expectation.answer || expectation.published))
      listed = std::max(listed, ListedAnswer::kAcceptance);
    if (ListsRefusal(expectation) || expectation.may_refuse) listed = ListedAnswer::kRefusal;
    if (expectation.receives) return ListedAnswer::kDeliveries;
  }
  return listed;
}

}  // namespace atrest::oracle
