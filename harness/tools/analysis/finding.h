// What the analysis of a store has found, and the answer that follows from it: safe, not safe or
// unknown. Every verb takes its statements about a store, and that part of its exit code, from
// these functions. Texts hold names as they are; report.h escapes them for a terminal.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace atrest::analysis {

enum class Effect {
  // These leave a store safe.
  kHarmless,  // A leftover or a remark. Nothing is lost.
  kExpired,   // The files hold messages that a server removes by the stream's own rules.
  // These concern the files, whichever server opens them.
  kMissing,        // Data is missing from the files, or is damaged.
  kNotUnderstood,  // Something that may hold data was not read, decrypted or understood.
  // These concern what a server does with data that the files hold.
  kNotServed,      // It does not serve the data, but leaves it on disk.
  kDeleted,        // It deletes or destroys the data.
  kServedWrongly,  // It serves removed data, or a consumer skips or repeats messages.
  kNoStart,        // It refuses to start, or crashes.
  kUnpredictable,  // What it does cannot be determined.
  // Only `inspect` gives this one, because the other commands write or check their own output.
  kExposed,  // Data that is meant to be encrypted can be read without the current secret.
};

struct Finding {
  std::string id;  // Stable, and the same for every finding of its kind: "interrupted-rotation".
  Effect effect = Effect::kNotUnderstood;
  // The place. Each part is empty if it does not apply.
  std::string stream = {};  // As StreamInfo::name.
  std::string consumer = {};
  std::string file = {};    // Relative to the store.
  std::string folder = {};  // Of a JetStream stream or Raft group, as StreamFolder::path.
  // What happened and what follows from it, in whole sentences. Reports print findings that differ
  // only in their place as one, so leave the names of the place out of the cause.
  std::string cause = {};
  std::string advice = {};   // What to do next, in whole sentences.
  std::string command = {};  // The command to run next, quoted for a shell (commands.h).
  uint64_t messages = 0;     // How many messages are affected; 0 if none or unknown.
  int start = 1;             // The start of the server at which the effect shows: 1 or 2.
  // Set if the effect occurs with only some of the releases that were asked about, which the cause
  // must name. The answer is then "unknown" instead of "not safe".
  bool depends_on_release = false;
};
using Findings = std::vector<Finding>;

enum class Answer { kSafe, kNotSafe, kUnknown };

// Whether a server serves everything that the store should hold, through two starts. A certain loss
// is "not safe" even if something else is unknown.
Answer AnswerOf(const Findings& findings);
// Whether the files hold everything that they should, whatever a server would do with them. This is
// the answer of a verb that reads the messages itself.
Answer AnswerAboutFiles(const Findings& findings);

// The position of EFFECT in a report, where the worst comes first.
int RankOf(Effect effect);
bool IsSafe(Effect effect);
bool IsAboutFiles(Effect effect);
// Whether a finding shows that the server does not start, with any of the releases asked about.
bool PreventsStart(const Findings& findings);

// The values in JSON reports, such as "not_served" and "not_safe".
const char* NameOf(Effect effect);
const char* NameOf(Answer answer);

}  // namespace atrest::analysis
