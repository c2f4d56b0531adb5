#include "harness/conformance/crosscheck/jetstream/ending.h"

#include <cstdint>
#include <utility>

namespace atrest::crosscheck {
namespace {

enum class EndingKind { kExpiry, kLostMessages, kLostBlock, kOpenBatch };

constexpr char kEndingStream[] = "ENDING";
constexpr char kEndingConsumer[] = "reader";
constexpr uint64_t kEndingBytesMax = 120'000;  // Gives blocks of 32,000 bytes.
constexpr size_t kThirdOfBlock = 10'000;
constexpr uint64_t kEndingAgeMs = 2'000;

// With large payloads, the messages fill three blocks.
scenario::Publish EndingMessages(size_t size) {
  constexpr int kMessages = 8;
  scenario::Publish publish{kEndingStream, {}};
  for (int number = 0; number < kMessages; ++number)
    publish.payloads.push_back("last message " + std::to_string(number) + std::string(size, '.'));
  return publish;
}

}  // namespace

std::vector<scenario::Step> ChooseEnding(const generate::Release& release,
                                         const std::string& account, Random& random) {
  const auto kind = static_cast<EndingKind>(random.Below(release.series >= 12 ? 4 : 3));
  scenario::MakeStream made{kEndingStream};
  made.max_bytes = kEndingBytesMax;
  made.compressed = release.series >= 10 && random.Below(2) == 0;
  made.allow_atomic = kind == EndingKind::kOpenBatch;
  if (kind == EndingKind::kExpiry) made.max_age_ms = kEndingAgeMs;
  std::vector<scenario::Step> steps;
  const auto add = [&](auto action) { steps.push_back({"", std::move(action)}); };
  add(scenario::UseAccount{account});
  add(made);
  add(EndingMessages(kind == EndingKind::kLostMessages ? 0 : kThirdOfBlock));
  const std::string folder = "jetstream/" + account + "/streams/" + kEndingStream + "/msgs/";
  switch (kind) {
    case EndingKind::kExpiry:
      random.Below(2) == 0 ? add(scenario::Stop{}) : add(scenario::Kill{});
      break;
    case EndingKind::kLostMessages:
      // Only the consumer shows that the stream had messages.
      add(scenario::MakeConsumer{kEndingStream, kEndingConsumer});
      add(scenario::Fetch{kEndingStream, kEndingConsumer});
      add(scenario::Stop{});
      add(scenario::Tamper{
          {scenario::Truncate{folder + "1.blk", 0, {}},
           scenario::RemoveFile{folder + (release.series >= 10 ? "index.db" : "1.idx")}}});
      break;
    case EndingKind::kLostBlock:
      add(scenario::Stop{});
      add(scenario::Tamper{
          {scenario::RemoveFile{folder + std::to_string(1 + random.Below(3)) + ".blk"}}});
      break;
    case EndingKind::kOpenBatch: {
      scenario::Publish batch = EndingMessages(1);
      batch.batch = scenario::Publish::Batch::kOpen;
      add(std::move(batch));
      add(scenario::Kill{});
      break;
    }
  }
  return steps;
}

}  // namespace atrest::crosscheck
