// Histories with all the state that a Raft log holds: durable subscriptions and queue groups with
// pending messages, and deleted channels.
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/focus.h"
#include "harness/conformance/cases/random/nasty.h"
#include "harness/conformance/cases/random/phrases.h"

namespace atrest::generate::focus {
namespace {

class StateHistory {
 public:
  StateHistory(Story& story, const scenario::Settings& settings) : story_(story) {
    if (story.Can("program") && Chance(story.random(), 25)) DeleteChannel(settings);
    story.Start(settings);
    Work();
  }

  // Every subscription resumes, and the story reads every channel.
  void Restart(const scenario::Settings& settings) {
    if (Chance(story_.random(), 30)) story_.Kill();
    story_.Start(settings);
    Work();
    ReadEverything(story_);
  }

 private:
  static constexpr char kClient[] = "shop";

  struct Reader {
    std::string channel;
    std::string queue;
    uint64_t published = 0;
    std::set<uint64_t> acknowledged = {};
  };

  void DeleteChannel(scenario::Settings settings) {
    constexpr int64_t kInactivityMs = 1'500;
    settings.max_inactivity_ms = kInactivityMs;
    story_.Start(settings);
    PublishTexts(story_, "scratch", 2);
    story_.Sleep(2 * kInactivityMs);
  }

  // In a cluster, another node may come to lead after each publish.
  void Work() {
    for (Reader& reader : readers_) {
      const uint64_t count = Count(2, 4).Draw(story_.random());
      PublishTexts(story_, reader.channel, count);
      reader.published += count;
    }
    story_.Act(scenario::Connect{kClient});
    for (Reader& reader : readers_) Resume(reader);
    story_.Act(scenario::Disconnect{kClient});
  }

  void Resume(Reader& reader) {
    scenario::Subscribe request;
    request.client = kClient;
    request.name = request.channel = reader.channel;
    request.from = scenario::From::kFirst;
    request.durable = "D";
    request.queue = reader.queue;
    request.manual_acks = true;
    story_.Act(request);
    story_.Act(scenario::Receive{request.name});
    scenario::Ack ack{request.name, {}};
    for (uint64_t sequence = 1; sequence <= reader.published; ++sequence) {
      if (Chance(story_.random(), 60) && reader.acknowledged.insert(sequence).second)
        ack.sequences.push_back(sequence);
    }
    if (!ack.sequences.empty()) story_.Act(ack);
    if (!Chance(story_.random(), 15)) return;
    story_.Act(scenario::Unsubscribe{request.name});
    reader.acknowledged.clear();
  }

  Story& story_;
  std::vector<Reader> readers_ = {{"orders", ""}, {"jobs", "workers"}};
};

scenario::Settings WithEitherCipher(Story& story, const std::string& key = kKey) {
  scenario::Settings settings = PlainlySealed(key);
  settings.cipher = Chance(story.random(), 50) ? "AES" : "CHACHA";
  return settings;
}

}  // namespace

void StateOverRestarts(Story& story) {
  const scenario::Settings settings = WithEitherCipher(story);
  StateHistory history(story, settings);
  do {
    history.Restart(settings);
  } while (!story.IsFull());
}

void StateOverEnabling(Story& story) {
  StateHistory history(story, Off());
  const scenario::Settings settings = WithEitherCipher(story);
  do {
    history.Restart(settings);
  } while (!story.IsFull());
}

void StateOverCipherSwitches(Story& story) {
  scenario::Settings settings = WithEitherCipher(story);
  StateHistory history(story, settings);
  do {
    settings.cipher = settings.cipher == "AES" ? "CHACHA" : "AES";
    history.Restart(settings);
  } while (!story.IsFull());
}

void StateOverKeyMistakes(Story& story) {
  const scenario::Settings settings = WithEitherCipher(story);
  StateHistory history(story, settings);
  do {
    // The last entry of a Raft log is then no command.
    if (Chance(story.random(), 50)) story.Start(settings);
    story.Start(Chance(story.random(), 60) ? WithEitherCipher(story, kOtherKey) : Off());
    history.Restart(settings);
  } while (!story.IsFull());
}

}  // namespace atrest::generate::focus
