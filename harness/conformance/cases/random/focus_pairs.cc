#include <algorithm>
#include <iterator>
#include <map>

#include "harness/conformance/cases/random/focus.h"
#include "harness/conformance/cases/random/nasty.h"
#include "harness/conformance/cases/random/nasty_request.h"
#include "harness/conformance/cases/random/nasty_tamper.h"
#include "harness/conformance/cases/random/pair_settings.h"

namespace atrest::generate::focus {
namespace {

// Far longer than any scenario takes.
constexpr int64_t kNeverS = 600;
// Redelivery is waited for in full seconds on both sides of it.
constexpr int64_t kSoonS = 2;
constexpr int64_t kSoonPassedMs = 3000;
// Limits of time likewise.
constexpr int64_t kShortMs = 2000;
constexpr int64_t kShortPassedMs = 5000;
constexpr int64_t kHourMs = 3'600'000;

class PairTeller {
 public:
  explicit PairTeller(Story& story)
      : story_(story),
        random_(story.random()),
        theme_(ThemeOf(story)),
        channels_(NastyChannels(random_, 1 + random_.Below(3))) {
    // A compaction while the subscriptions of a client end, in an order that is random once they
    // have been recovered, writes some before and some after their last change.
    has_clients_ = story.Can("client") && !Compacts(theme_);
    tampers_ = Chance(random_, 60) && theme_.store == "file" && !theme_.max_channels;
    redelivers_ = has_clients_ && Chance(random_, 8);
    ages_ = story.Can("program") && Chance(random_, 6);
  }

  void Tell() {
    Start(theme_);
    while (!story_.IsFull()) {
      if (story_.running()) {
        ActRunning();
      } else {
        ActStopped();
      }
    }
  }

 private:
  const auto& clients() const { return story_.order().clients(); }
  const auto& subscriptions() const { return story_.order().subscriptions(); }

  void ActStopped() {
    if (tampers_ && Chance(random_, 70)) {
      story_.Tamper(NastyTamper(random_, channels_).operations);
    }
    scenario::Settings settings = Vary(theme_, story_);
    if (ages_ && Chance(random_, 40)) return Age(std::move(settings));
    Start(std::move(settings));
  }

  // A whole run under a limit of time: what is stored is there, and then, when the limit has passed
  // with time to spare, is not.
  void Age(scenario::Settings settings) {
    settings.max_age_ms = kShortMs;
    if (Chance(random_, 30)) settings.max_inactivity_ms = kShortMs;
    Start(std::move(settings));
    Publish();
    Read();
    story_.Wait(kShortPassedMs);
    if (Chance(random_, 70)) Read();
    if (Chance(random_, 70)) Publish();
    if (Chance(random_, 50)) Read();
    story_.Stop();
  }

  void Start(scenario::Settings settings) {
    story_.Start(std::move(settings));
    // A driver that settles by a channel of its own gets it while there is room for one.
    if (theme_.max_channels) story_.ReadAll(channels_[0]);
  }

  void ActRunning() {
    const uint64_t kind = random_.Below(100);
    if (kind < 26) return Publish();
    if (kind < 37) return Read();
    if (kind < 47) return story_.Stop();
    if (kind < 52) return story_.Kill();
    if (story_.Can("raw") && Chance(random_, 8))
      return story_.Act(NastyRequest(random_, channels_, {"a", "b", "raw1"}));
    if (!has_clients_) return Publish();
    if (clients().empty() || kind < 57) return Connect();
    if (kind < 61) return Leave();
    if (subscriptions().empty() || kind < 74) return Subscribe();
    if (kind < 78) return story_.Act(scenario::Receive{AnySubscription()});
    if (kind < 92) return Ack();
    if (kind < 94) return story_.Act(scenario::Unsubscribe{AnySubscription()});
    story_.Act(scenario::CloseSubscription{AnySubscription()});
  }

  // Mostly the same, so that things meet.
  const std::string& AnyChannel() {
    return Chance(random_, 60) ? channels_[0] : Pick(random_, channels_);
  }

  void Publish() {
    const std::string channel = AnyChannel();
    // What a subscription that acks by itself gets of several depends on when its acks arrive.
    const bool one = Chance(random_, 70) || HasReaderWithAcksOfItsOwn(channel);
    std::vector<std::string> payloads(one ? 1 : 2 + random_.Below(5));
    for (std::string& payload : payloads) payload = NastyPayload(random_);
    const bool by_client = !clients().empty() && Chance(random_, 40);
    story_.Publish(channel, std::move(payloads), false, by_client ? AnyClient() : "");
  }

  bool HasReaderWithAcksOfItsOwn(const std::string& channel) const {
    return std::ranges::any_of(subscriptions(), [&](const auto& open) {
      return open.second.channel == channel && !open.second.manual_acks;
    });
  }

  void Read() {
    using From = scenario::Read::From;
    scenario::Read read;
    read.channel = AnyChannel();
    read.from = Pick<From>(random_, {From::kFirst, From::kFirst, From::kLast, From::kSequence,
                                     From::kSequence, From::kNew});
    if (read.from == From::kSequence) read.sequence = AnySequence(read.channel);
    if (Chance(random_, 15)) read.max = 1 + random_.Below(3);
    story_.Read(read);
  }

  void Connect() {
    static const std::vector<std::string> kIds = {"a", "a", "b", "b", "C-1_x"};
    const std::string id = Chance(random_, 4) ? "not.valid" : Pick(random_, kIds);
    if (!clients().contains(id)) story_.Act(scenario::Connect{id});
  }

  void Leave() {
    if (Chance(random_, 65)) {
      story_.Act(scenario::Disconnect{AnyClient()});
    } else {
      story_.Act(scenario::Vanish{AnyClient()});
    }
  }

  void Subscribe() {
    using From = scenario::Subscribe::From;
    scenario::Subscribe subscribe;
    subscribe.client = AnyClient();
    subscribe.name = "s" + std::to_string(++subscriptions_made_);
    subscribe.channel = AnyChannel();
    subscribe.from = Pick<From>(random_, {From::kNew, From::kLast, From::kTimeDelta,
                                          From::kSequence, From::kFirst, From::kFirst});
    if (subscribe.from == From::kSequence) subscribe.sequence = AnySequence(subscribe.channel);
    if (subscribe.from == From::kTimeDelta) subscribe.time_delta_ms = kHourMs;
    if (Chance(random_, 50)) subscribe.durable = Pick<std::string>(random_, {"D", "D", "E", "D:g"});
    if (Chance(random_, 35)) subscribe.queue = Pick<std::string>(random_, {"g", "g", "h"});
    subscribe.max_in_flight = Pick<uint32_t>(random_, {1, 1, 2, 3, 1024});
    // Who gets what in a group depends on acks that are on their way: there they are explicit.
    subscribe.manual_acks = !subscribe.queue.empty() || Chance(random_, 75);
    const bool soon = redelivers_ && subscribe.manual_acks;
    subscribe.ack_wait_s = soon ? kSoonS : kNeverS;
    const std::string name = subscribe.name;
    expected_[name] = FirstExpected(subscribe);
    story_.Act(std::move(subscribe));
    if (soon) Redeliver(name);
  }

  // The subscription shows one redelivery and ends before the next.
  void Redeliver(const std::string& subscription) {
    story_.Wait(kSoonPassedMs);
    story_.Act(scenario::Receive{subscription});
    story_.Act(scenario::CloseSubscription{subscription});
  }

  // A guess at the first sequence that a new subscription gets.
  uint64_t FirstExpected(const scenario::Subscribe& subscribe) const {
    using From = scenario::Subscribe::From;
    const uint64_t last = PublishedTo(subscribe.channel);
    if (subscribe.from == From::kNew) return last + 1;
    if (subscribe.from == From::kLast) return std::max<uint64_t>(last, 1);
    return subscribe.from == From::kSequence ? std::max<uint64_t>(subscribe.sequence, 1) : 1;
  }

  // Mostly of what has come, as far as one can guess. One at a time: an ack may bring the message
  // that the next would be for.
  void Ack() {
    const std::string subscription = AnySubscription();
    if (!subscriptions().at(subscription).manual_acks) return;
    const uint64_t count = 1 + random_.Below(Chance(random_, 30) ? 3 : 1);
    for (uint64_t i = 0; i < count; ++i) {
      uint64_t& expected = expected_[subscription];
      const uint64_t sequence = expected + (Chance(random_, 15) ? 1 : 0);
      expected = sequence + 1;
      story_.Act(scenario::Ack{subscription, {sequence}});
    }
  }

  uint64_t PublishedTo(const std::string& channel) const {
    const auto state = story_.channels().find(channel);
    return state == story_.channels().end() ? 0 : state->second.published;
  }

  // Of a stored message, or a little too high. Not 0, which client libraries refuse: raw requests
  // do.
  uint64_t AnySequence(const std::string& channel) {
    return 1 + random_.Below(PublishedTo(channel) + 3);
  }

  std::string AnyClient() {
    return *std::next(clients().begin(), static_cast<ptrdiff_t>(random_.Below(clients().size())));
  }
  std::string AnySubscription() {
    const auto at = static_cast<ptrdiff_t>(random_.Below(subscriptions().size()));
    return std::next(subscriptions().begin(), at)->first;
  }

  Story& story_;
  Random& random_;
  const scenario::Settings theme_;
  const std::vector<std::string> channels_;
  bool has_clients_ = false;
  bool tampers_ = false;
  bool redelivers_ = false;
  bool ages_ = false;
  std::map<std::string, uint64_t> expected_;  // by subscription: a guess at what is not yet acked
  uint64_t subscriptions_made_ = 0;
};

}  // namespace

void Pairs(Story& story) {
  story.KeepNames();
  PairTeller(story).Tell();
}

}  // namespace atrest::generate::focus
