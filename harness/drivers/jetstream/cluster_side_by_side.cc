// Many clients act on a cluster at once, which then has to come to rest only once for all of them.
#include <algorithm>
#include <utility>

#include "harness/drivers/jetstream/cluster_driver.h"
#include "harness/drivers/server/slow_answer.h"
#include "harness/scenario/kinds.h"
#include "reference/base/assign.h"

namespace atrest::driver {

Result<std::vector<verdict::Observation>> JetstreamClusterDriver::ActSideBySide(
    std::span<const ClientAction> steps) {
  std::vector<verdict::Observation> all;
  // A change of leader would disturb the others, so it has a turn of its own.
  const auto moves = [](const ClientAction& it) {
    return scenario::Is<scenario::StepDown>(*it.action);
  };
  while (all.size() < steps.size()) {
    std::span<const ClientAction> next = steps.subspan(all.size());
    if (moves(next.front())) {
      ATREST_ASSIGN(all.emplace_back(),
                    ActOnStream(std::get<scenario::JetstreamStep>(*next.front().action)));
    } else {
      all.append_range(AllAtRest({next.begin(), std::ranges::find_if(next, moves)}));
    }
    if (!scenario::IsOutcomeOf(*steps[all.size() - 1].action, all.back().outcome)) break;
  }
  return all;
}

std::vector<verdict::Observation> JetstreamClusterDriver::AllAtRest(
    std::span<const ClientAction> steps) {
  AwaitLeader();
  // The last poll still holds if it has found the cluster at rest, because each start polls too.
  const bool was_at_rest = (state_.is_answered && Leader() && Unsettled().empty()) || Settle();
  const ClusterState before = state_;
  const auto perform = [&](std::span<const ClientAction> some) {
    if (const Member* member = FirstRunning()) clients_.Meet(member->node->server().endpoint());
    return side_clients_.Do(some, clients_);
  };
  if (FirstRunning() == nullptr) return {Seen(verdict::Undecided{"no node runs"})};
  std::vector<SideClients::Answer> answers = perform(steps);
  for (size_t index = 0; index < answers.size(); ++index) {
    const auto is_placed = [&] { return answers[index].answer.error.peer_code() != kLacksPeers; };
    if (is_placed()) continue;
    AwaitPlacement([&] {
      answers[index] = std::move(perform(steps.subspan(index, 1)).front());
      return is_placed();
    });
  }
  (void)Settle();
  if (state_.HasOtherLeadersThan(before))
    NoteDisturbance("a stream or a consumer changed its leader during a step");
  std::vector<verdict::Observation> all;
  for (SideClients::Answer& one : answers) {
    NoteAnswer(one.answer);
    verdict::Outcome outcome = std::move(one.answer.outcome);
    if (!one.answer.trouble.ok()) outcome = verdict::Undecided{one.answer.trouble.message()};
    if (was_at_rest && one.answer.trouble.code() == Code::kTimeout)
      outcome = NoAnswerWithin(target_.answer_max * patience_);
    all.push_back(Seen(std::move(outcome)));
    if (!scenario::IsOutcomeOf(*steps[all.size() - 1].action, all.back().outcome)) break;
  }
  return all;
}

}  // namespace atrest::driver
