// What a rehearsal observes when clients use the changed server: it publishes test messages, called
// probes, to the copy, lets consumers receive them, and audits the files.
// Threads: values.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/analysis/finding.h"

namespace atrest::rehearse {

// The stream or channel that a rehearsal creates, to see how a new one is stored.
inline constexpr char kOwnStream[] = "atrest-rehearsal";
// It is short, so that it stays within any limit on the size of messages.
inline constexpr char kProbePayload[] = "1";

struct Probe {
  // Of several results for one stream or consumer, the later one in this list prevails.
  enum class Result { kSkipped, kPassed, kFailed };

  Result result = Result::kPassed;
  std::string reason = {};  // Why it was skipped, as a clause; the id of the finding if it failed.
};

struct Use {
  std::vector<std::string> in_clear = {};   // What the change leaves or puts in plaintext.
  std::vector<std::string> destroyed = {};  // Streams that lose their messages if they are created.
  std::vector<std::string> notes = {};
  analysis::Findings findings = {};
  // By stream and consumer. The consumer is empty for the stream itself.
  std::map<std::pair<std::string, std::string>, Probe> probes = {};
  bool is_audited = false;
  // The options with which `atrest reseal` makes the change without leaving plaintext.
  std::string reseal_options = {};

  void Record(const std::string& stream, const std::string& consumer, Probe probe);
  void Skip(const std::string& stream, const std::string& consumer, std::string reason) {
    Record(stream, consumer, {Probe::Result::kSkipped, std::move(reason)});
  }
  // Adds FINDING unless it is known, and marks the probe of its stream or consumer as failed.
  void Fail(analysis::Finding finding);
};

}  // namespace atrest::rehearse
