// Follows the steps that an interrupt has cut short. Such a step may have had any part of its
// effect, and its error is not held against the server.
#include <algorithm>
#include <type_traits>

#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/scenario/kinds.h"

namespace atrest::oracle {
namespace {

bool HasError(const verdict::Outcome& outcome) {
  return std::visit(
      [](const auto& seen) {
        if constexpr (requires { seen.error; }) return !seen.error.empty();
        return false;
      },
      static_cast<const verdict::OutcomeVariant&>(outcome));
}

// Whether one of the messages of PUBLISH may displace others.
bool MayDisplace(const JetstreamStream& stream, const scenario::Publish& publish) {
  const scenario::MakeStream& config = stream.config();
  MessageAmount amount = stream.log().at_most();
  for (const std::string& payload : publish.payloads) {
    ++amount.count;
    amount.bytes += StreamMessage{publish.channel, payload, publish.headers}.MaxSize();
  }
  return config.max_messages_per_subject != 0 || config.allow_rollup ||
         (config.max_messages != 0 && amount.count > config.max_messages) ||
         (config.max_bytes != 0 && amount.bytes > config.max_bytes);
}

bool ChangesOnlyLabels(scenario::MakeStream from, const scenario::MakeStream& to) {
  from.description = to.description;
  from.metadata = to.metadata;
  return from == to;
}

}  // namespace

bool JetstreamModel::FollowInterrupted(const scenario::Action& action,
                                       const verdict::Outcome& outcome) {
  if (!is_interrupted_ || !HasError(outcome)) return false;
  if (const auto* publish = scenario::As<scenario::Publish>(action)) {
    verdict::Published seen = std::get<verdict::Published>(outcome);
    seen.error.clear();
    scenario::Publish acknowledged = *publish;
    acknowledged.payloads.resize(std::min<size_t>(seen.acked, publish->payloads.size()));
    if (seen.acked > 0) Follow(acknowledged, seen);
    for (Held* held : Capturing(publish->channel)) {
      held->stream.AllowMore(MayDisplace(held->stream, *publish));
      const auto& republish = held->stream.config().republish;
      for (Held* other : republish ? Capturing(republish->to) : std::vector<Held*>())
        other->stream.AllowMore();
    }
  } else if (const auto* step = std::get_if<scenario::JetstreamStep>(&action)) {
    FollowInterrupted(*step, outcome);
  }
  return true;
}

void JetstreamModel::FollowInterrupted(const scenario::JetstreamStep& any,
                                       const verdict::Outcome& outcome) {
  const auto follow = [&]<typename Step>(const Step& step) {
    if constexpr (requires { step.stream; }) {
      Held* held = Find({account_, step.stream});
      if (held == nullptr) {
        contents_.former[{account_, step.stream}] = false;  // The step may have created it.
        return;
      }
      if constexpr (requires { step.consumer; }) {
        held->stream.ForgetConsumer(step.consumer);
      } else if constexpr (std::is_same_v<Step, scenario::UpdateStream>) {
        if (!ChangesOnlyLabels(held->stream.config(), EffectiveConfig(step))) Forget(*held);
      } else if constexpr (std::is_same_v<Step, scenario::RemoveStream>) {
        Forget(*held);
      }
    }
  };
  std::visit(follow, any);
  // The model already doubts what the remaining steps may have changed when they fail.
  const scenario::Action action = any;
  if (scenario::Is<scenario::RemoveMessages, scenario::Purge, scenario::PutObject,
                   scenario::RemoveObject, scenario::MqttPublish, scenario::MqttReceive>(action)) {
    FollowClient(action, outcome);
    findings_.clear();
  }
}

}  // namespace atrest::oracle
