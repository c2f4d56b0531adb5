#include "harness/drivers/jetstream/side_clients.h"

#include <algorithm>
#include <atomic>
#include <utility>

namespace atrest::driver {
namespace {

JetstreamClients::Answer AnswerTo(const scenario::Action& action, JetstreamClients& client) {
  if (const auto* publish = std::get_if<scenario::Publish>(&action)) return client.Do(*publish);
  if (const auto* read = std::get_if<scenario::Read>(&action)) return client.Do(*read);
  return client.Do(std::get<scenario::JetstreamStep>(action));
}

}  // namespace

std::vector<SideClients::Answer> SideClients::Do(std::span<const ClientAction> steps,
                                                 JetstreamClients& lender) {
  constexpr size_t kStepsUnderWayMax = 16;
  std::vector<JetstreamClients*> clients;
  for (const ClientAction& step : steps) {
    clients.push_back(&clients_.try_emplace(step.client, client::Duration()).first->second);
    if (const Status lent = lender.LendConnection(*clients.back()); !lent.ok())
      return {{{verdict::Answered{}, lent}}};
  }
  std::vector<Answer> answers(steps.size());
  std::atomic<size_t> troubled = steps.size();  // No later step begins.
  threads_.For(steps.size(), kStepsUnderWayMax, [&](size_t index) {
    if (index > troubled) return;
    answers[index].answer = AnswerTo(*steps[index].action, *clients[index]);
    answers[index].text = clients[index]->TakeAnswer();
    if (!answers[index].answer.trouble.ok()) troubled = index;
  });
  for (JetstreamClients* client : clients) client->Forget();
  const auto last =
      std::ranges::find_if(answers, [](const Answer& it) { return !it.answer.trouble.ok(); });
  if (last != answers.end()) answers.erase(last + 1, answers.end());
  return answers;
}

}  // namespace atrest::driver
