// The rules that a reading of a stream must meet whatever its history: its numbers agree with each
// other and with its messages, and new messages arrive. ../../README.md lists them.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/message.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::oracle {

inline constexpr char kRightNumbers[] = "J-numbers";
inline constexpr char kGoesOn[] = "J-goes-on";
// The place of a finding that the messages and errors of a step do not show.
inline constexpr char kReportedState[] = "the state that the server reports";

// Adds an objection for each wrong number of one stream or consumer. Their symptoms are the bounds
// of the effect "wrong_number".
class NumberCheck {
 public:
  NumberCheck(std::vector<Objection>& found, std::string stream, std::string consumer = "")
      : found_(found), stream_(std::move(stream)), consumer_(std::move(consumer)) {}

  void Within(Bound bound, const std::string& what, uint64_t seen, uint64_t least,
              uint64_t most) const;
  void Equal(Bound bound, const std::string& what, uint64_t seen, uint64_t right) const {
    Within(bound, what, seen, right, right);
  }
  void Require(bool holds, Bound bound, const std::string& otherwise) const;

 private:
  std::vector<Objection>& found_;
  std::string stream_;
  std::string consumer_;
};

// No filters stand for all subjects.
bool MatchesAny(const std::vector<std::string>& filters, const std::string& subject);

// A slow server may look for the origin of a mirror or a source before it has opened that stream.
// It logs such a line, and tries again much later.
bool IsAboutMissingOrigin(const std::string& line);

// In these, NAME is what findings call the stream.
std::vector<Objection> ContradictionsIn(const verdict::StreamReading& reading,
                                        const std::string& name);
std::vector<Objection> DisagreementsIn(const verdict::StreamReading& reading,
                                       const std::string& name);
std::vector<Objection> FailedProbesIn(const verdict::StreamReading& reading,
                                      const std::string& name);

// That a consumer with this position has not delivered the new message with this sequence.
verdict::Impact ImpactOfUndelivered(const verdict::StreamReading& stream,
                                    const verdict::ConsumerReading& consumer, uint64_t sequence);

}  // namespace atrest::oracle
