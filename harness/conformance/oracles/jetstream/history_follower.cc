#include "harness/conformance/oracles/jetstream/history_follower.h"

#include <string>

#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/scenario/kinds.h"

namespace atrest::judge {
namespace {

disktruth::ExpectedRecord::Fate RecordFateOf(oracle::StoredMessage::Fate fate) {
  using From = oracle::StoredMessage::Fate;
  using To = disktruth::ExpectedRecord::Fate;
  if (fate == From::kStored) return To::kStored;
  if (fate == From::kDeleted) return To::kDeleted;
  return fate == From::kErased ? To::kErased : To::kUnknown;
}

}  // namespace

HistoryFollower::HistoryFollower(const scenario::Scenario& scenario)
    : model_(std::make_unique<oracle::JetstreamModel>(
          scenario.keys, scenario.cluster ? scenario.cluster->nodes : 1)) {}

HistoryFollower::~HistoryFollower() = default;

void HistoryFollower::Follow(const scenario::Step& step, const verdict::Observation& seen,
                             disktruth::JetstreamHistory& history) {
  // After a crash or a timeout, nobody knows how much of the step was done.
  if (seen.outcome.index() != scenario::KindOf(step.action).outcome) return history.Clear();
  model_->Observe(step.action, seen, step.node);
  if (!scenario::Is<scenario::Stop, scenario::Kill, scenario::Tamper>(step.action)) return;
  history.Clear();
  for (const oracle::StoredStream& stream : model_->Stored()) {
    const std::string name = disktruth::JetstreamHistory::NameOf(stream.account, stream.name);
    history.Expect(name);
    for (const oracle::StoredMessage& message : stream.messages) {
      history.Expect(name, {message.sequence, message.subject, message.payload,
                            RecordFateOf(message.fate), message.is_encrypted, message.header});
    }
  }
}

}  // namespace atrest::judge
