// Scenarios for the experiments that need no knowledge of a format (runner/own_format). There, each
// word of a payload stands for a block of random bytes.
#include <string>
#include <vector>

#include "harness/conformance/cases/random/focus.h"
#include "harness/conformance/cases/random/phrases.h"

namespace atrest::generate::focus {
namespace {

std::string RandomWords(Random& random) {
  constexpr uint64_t kWordMin = 100'000;
  std::string words;
  for (uint64_t left = 3 + random.Below(2); left > 0; --left)
    words += "Kx" + std::to_string(kWordMin + random.Below(kWordMin)) + (left > 1 ? " " : "");
  return words;
}

void PublishWords(Story& story) {
  std::vector<std::string> payloads(3 + story.random().Below(3));
  for (std::string& payload : payloads) payload = RandomWords(story.random());
  story.Publish("foo", payloads);
}

}  // namespace

void EqualPayloads(Story& story) {
  Random& random = story.random();
  const std::vector<std::string> payloads(3 + random.Below(2), RandomWords(random));
  for (uint64_t runs = 3 + random.Below(2); runs > 0; --runs) {
    story.Start(PlainlySealed(kKey));
    story.Publish("foo", payloads);
    if (random.Below(2) == 0) story.Publish("bar", payloads);
    random.Below(2) == 0 ? story.Kill() : story.Stop();
  }
}

void DistinctPayloads(Story& story) {
  for (uint64_t runs = 1 + story.random().Below(2); runs > 0; --runs) {
    story.Start(PlainlySealed(kKey));
    PublishWords(story);
    story.Stop();
  }
}

void PayloadsAfterRotation(Story& story) {
  DistinctPayloads(story);
  scenario::Settings rotating = PlainlySealed(kOtherKey);
  rotating.previous_key = kKey;
  story.Start(rotating);
  PublishWords(story);
  story.Stop();
}

}  // namespace atrest::generate::focus
