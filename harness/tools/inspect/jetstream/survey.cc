#include "harness/tools/inspect/jetstream/survey.h"

#include <algorithm>

#include "harness/tools/inspect/jetstream/advice.h"
#include "harness/tools/inspect/jetstream/survey_json.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

void AddConsumers(const Surveyed& stream, std::vector<FoundConsumer>& consumers) {
  for (const ConsumerFiles& it : stream.files.consumers) {
    FoundConsumer& consumer = consumers.emplace_back();
    consumer.stream = stream.folder.shown;
    consumer.name = it.name;
    if (it.state) {
      consumer.acknowledged = it.state->acknowledged.stream;
      consumer.delivered = it.state->delivered.stream;
      consumer.pending = it.state->pending.size();
    } else if (it.meta.key && !it.meta.key->opened) {
      consumer.remark = "no given key decrypts it";
    } else {
      consumer.remark = "nothing was delivered yet, or its state is lost";
    }
  }
}

}  // namespace

Result<Survey> SurveyStore(const StoreToRead& store) {
  Survey survey;
  ATREST_ASSIGN(const SurveyedStore surveyed, ReadSurveyed(store, survey.damage));
  for (const Surveyed& stream : surveyed) {
    if (!stream.folder.is_raft) AddConsumers(stream, survey.consumers);
  }
  const Writer writer = WriterOf(surveyed);
  const KeyCount count = CountKeys(surveyed);
  survey.is_locked = count.files > 0 && count.opened.empty();
  survey.is_misread =
      !count.opened.empty() &&
      std::ranges::none_of(count.opened, [](const auto& by) { return by.first->is_exact; });
  const size_t damaged = survey.damage.size();
  survey.is_served = damaged == 0 && IsServed(surveyed);
  survey.says = Advise(surveyed, writer, store.keys, damaged);
  survey.details = SurveyJson(surveyed, writer);
  return survey;
}

}  // namespace atrest::stores::jetstream
