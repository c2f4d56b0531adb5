// Stories in which clients overlap, in a few rounds with stops and kills between them.
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/focus.h"
#include "harness/conformance/cases/random/story.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/series.h"

namespace atrest::generate::focus {
namespace {

class OverlapStory {
 public:
  OverlapStory(Story& story, bool is_cluster)
      : story_(story),
        random_(story.random()),
        is_jetstream_(story.Can(scenario::kNeedsJetstream)),
        is_cluster_(is_cluster) {}

  void Tell() {
    constexpr int kRoundsMax = 3;
    settings_.cipher = Happens(50) ? "AES" : "CHACHA";
    (is_jetstream_ ? settings_.key_option : settings_.key_variable) = kKey;
    if (!is_jetstream_) settings_.encrypt = true;
    if (!is_jetstream_ && Happens(40)) settings_.slice_max_messages = 10 + random_.Below(40);
    story_.KeepNames();
    story_.Start(settings_);
    for (const char* name : {"ORDERS", "JOBS", "EVENTS"}) {
      if (places_.empty() || Happens(50)) AddPlace(name);
    }
    Round();
    for (int i = 1; i < kRoundsMax && !is_cluster_ && !story_.IsFull(); ++i) Round();
    story_.Stop();
  }

 private:
  using Retention = scenario::MakeStream::Retention;

  // A stream, or a channel of NATS Streaming.
  struct Place {
    scenario::MakeStream config;
    std::vector<std::string> consumers = {};
  };

  bool Happens(uint64_t percent) { return random_.Below(100) < percent; }

  void AddPlace(const std::string& name) {
    constexpr uint64_t kSmallBlocks = 120'000;
    Place& place = places_.emplace_back(Place{{name, {name + ".*"}}, {""}});
    if (!is_jetstream_) return;
    scenario::MakeStream& config = place.config;
    const uint64_t kind = random_.Below(10);
    if (kind == 0) config.retention = Retention::kWorkQueue;
    if (kind == 1) config.retention = Retention::kInterest;
    if (kind == 2 || kind == 3) config.max_messages_per_subject = 1 + random_.Below(3);
    if (kind == 4 || kind == 5) config.max_messages = 10 + random_.Below(60);
    if (kind == 5) config.discard = scenario::MakeStream::Discard::kNew;
    if (Happens(60)) config.max_bytes = kSmallBlocks;
    story_.Act(config);
    place.consumers = {"worker"};
    if (kind != 0 && Happens(40)) place.consumers.emplace_back("auditor");
    for (const std::string& each : place.consumers) story_.Act(scenario::MakeConsumer{name, each});
  }

  void AddClients(const Place& place, scenario::Overlap& overlap) {
    const std::string& name = place.config.stream;
    const uint64_t size = Happens(50) ? 40 : 200 + random_.Below(2000);
    for (uint64_t left = (places_.size() == 1 ? 2 : 1) + random_.Below(3); left > 0; --left) {
      const std::string subject = name + "." + std::to_string(random_.Below(3));
      const uint64_t count = 10 + random_.Below(40);
      overlap.publishers.push_back(
          {is_jetstream_ ? subject : name, scenario::PayloadsOf({story_.Text(), count, size})});
    }
    for (const std::string& consumer : place.consumers) {
      for (uint64_t left = random_.Below(3); left > 0; --left)
        overlap.readers.push_back({name, consumer});
    }
    for (uint64_t left = is_jetstream_ ? random_.Below(3) : 0; left > 0; --left) {
      scenario::Overlap::Remover remover{name, 2 + random_.Below(5)};
      const bool may_drop = place.config.max_messages_per_subject == 1 && story_.Avoids("js-126");
      remover.early = Happens(40) && !is_cluster_ && !may_drop;
      overlap.removers.push_back(std::move(remover));
    }
  }

  bool MayKill() const { return has_stopped_ || !story_.Avoids("js-22"); }

  void Round() {
    scenario::Overlap overlap;
    for (const Place& place : places_) AddClients(place, overlap);
    overlap.window = uint64_t{1} << random_.Below(6);
    const bool kills = Happens(35) && story_.Can("kill") && MayKill();
    if (kills) overlap.kill_after = 1 + random_.Below(scenario::MessageCountOf(overlap));
    story_.Overlap(std::move(overlap));
    if (kills || Happens(50)) {
      story_.Stop();
      has_stopped_ = has_stopped_ || !kills;
      story_.Start(settings_);
    }
    for (const Place& place : places_) story_.ReadAll(place.config.stream);
  }

  Story& story_;
  Random& random_;
  const bool is_jetstream_;
  const bool is_cluster_;
  scenario::Settings settings_;
  std::vector<Place> places_;
  bool has_stopped_ = false;
};

}  // namespace

void Overlaps(Story& story) { OverlapStory(story, /*is_cluster=*/false).Tell(); }

void ClusterOverlaps(Story& story) { OverlapStory(story, /*is_cluster=*/true).Tell(); }

}  // namespace atrest::generate::focus
