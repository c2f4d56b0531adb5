// What people do to a JetStream server, run after run: applications make their streams and buckets
// again whenever they begin, publish, delete and consume; whoever runs the server stops or kills
// it, upgrades it, changes the cipher or the key, switches encryption on or off, and at times gives
// the wrong key or none, notices, and puts it right. Machines damage files.
#include "harness/conformance/cases/random/focus.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/conformance/cases/random/jetstream/record_damage.h"

namespace atrest::generate::focus {
namespace {

using scenario::MakeStream;
using scenario::Settings;

constexpr char kConsumer[] = "worker";

// A stream as its application makes it, each time the same.
struct Application {
  MakeStream stream;
  std::string subject;
  bool has_consumer = false;
  bool may_have_removed = false;  // so that its first block may be gone
  uint64_t published = 0;
  uint64_t fetched = 0;
  // These two concern a stream that is old (features.h) when encryption is enabled.
  bool has_plain_blocks = false;
  bool has_plain_index = false;
  std::vector<uint64_t> payload_bytes = {};

  bool is_old() const { return stream.duplicate_window_ms == kOldStoreWindowMs; }
};

// What happens between two runs. One loss hides the next, so most properties have one kind of it.
struct Events {
  bool kills = false;
  bool upgrades = false;
  bool changes = false;
  bool mistakes = false;
  bool cluster = false;
  enum class Only { kAnyChange, kEnabling, kCipherSwitch } only = Only::kAnyChange;
};

class Life {
 public:
  Life(Story& story, Events events) : story_(story), random_(story.random()), events_(events) {
    story.KeepNames();
    const size_t count = 1 + random_.Below(kApplicationsMax);
    for (size_t i = 0; i < count; ++i) applications_.push_back(Any(i));
    if (events.only == Events::Only::kAnyChange ? Happens(80)
                                                : events.only == Events::Only::kCipherSwitch)
      settings_.key_option = kKey;
    if (Happens(50)) settings_.cipher = Happens(50) ? "AES" : "CHACHA";
    if (events.upgrades && story.Can("older_server") && Happens(35) && !story.Avoids("js-22"))
      settings_.server = "older";
    story_.Start(settings_);
    UseAll();
  }

  void Run() {
    do {
      Between();
      // A destroyed stream begins its sequences again, so later messages could not be judged.
      if (may_be_destroyed_) return;
      UseAll();
    } while (!story_.IsFull());
    Restart();
    LookAtAll(/*is_last=*/true);
  }

  // One thing happens to the server, and the applications look for their data.
  void Between() {
    const Settings before = settings_;
    const bool may_err = events_.mistakes && !(events_.cluster && story_.Avoids("js-20"));
    if (may_err && settings_.key_option && Happens(events_.changes ? 35 : 100)) {
      Mistake();
      Restart();
      // The applications begin as ever, until somebody notices.
      if (Happens(70) && !story_.Avoids("js-19")) {
        MakeAll();
        may_be_destroyed_ = story_.HasDefect("js-19");
      }
      settings_ = before;
    } else {
      Change();
      // This defect is recognised only in its own scenario, so even a risky story avoids it.
      const bool may_take_back = !events_.cluster || !story_.HasDefect("js-65");
      if (settings_.previous_key && Happens(30) && may_take_back) TakeBack();
    }
    Restart();
    LookAtAll(/*is_last=*/events_.cluster || may_be_destroyed_);
  }

  void DamageServer() {
    LetStreamsAge();
    story_.Stop();
    story_.Tamper({DamageToStream()});
    story_.Start(settings_);
    LookAtAll();
  }

  // As where the power fails for all nodes: each has a damage of its own.
  void DamageNodes() {
    LetStreamsAge();
    story_.Stop();
    for (const char* node : {"a", "b", "c"})
      story_.Tamper({Damage(Happens(75) ? AnyFileOfRaft() : AnyFileOfStream())}, node);
    story_.Start(settings_);
  }

 private:
  static constexpr size_t kApplicationsMax = 2;

  void LetStreamsAge() {
    if (std::ranges::any_of(applications_, &Application::is_old)) story_.Sleep(kAgeingMs);
  }

  void Restart() {
    LetStreamsAge();
    const bool may_kill =
        events_.kills && (has_stopped_ || !story_.Avoids("js-22")) && !must_write_index_;
    must_write_index_ = false;
    if (may_kill && Happens(30)) {
      story_.Kill();
    } else {
      story_.Stop();
      has_stopped_ = true;
    }
    story_.Start(settings_);
  }

  // Of FILES and the metafiles, which every version has.
  std::string AnyFileIn(const std::string& folder, std::vector<std::string> files) {
    files.insert(files.end(), {"meta.inf", "meta.sum"});
    if (settings_.key_option) files.emplace_back("meta.key");
    return folder + files[random_.Below(files.size())];
  }

  std::string AnyFileOfRaft() {
    return AnyFileIn("jetstream/$SYS/_js_/_meta_/", {"peers.idx", "tav.idx"});
  }

  std::string AnyFileOfStream() {
    const Application& each = applications_[random_.Below(applications_.size())];
    const std::string folder = "jetstream/$G/streams/" + each.stream.stream + "/";
    if (each.has_consumer && Happens(50))
      return AnyFileIn(folder + "obs/" + kConsumer + "/", {"o.dat"});
    if (each.published == 0 || each.may_have_removed) return AnyFileIn(folder, {});
    return AnyFileIn(folder, {"msgs/1.blk", settings_.key_option ? "msgs/1.key" : "msgs/1.blk"});
  }

  scenario::TamperOperation Damage(const std::string& file) {
    constexpr uint64_t kShortest = 8;  // bytes, of the files above
    const bool is_encrypted = settings_.key_option && !file.ends_with(".blk");
    const uint64_t what =
        is_encrypted && story_.Avoids("js-50") ? 60 + random_.Below(40) : random_.Below(100);
    if (what < 35) return scenario::Truncate{file, 0, {}};
    if (what < 60) return scenario::Truncate{file, kShortest, {}};
    if (what < 70) return scenario::Truncate{file, {}, 1};
    if (what < 85) return scenario::RemoveFile{file};
    return scenario::FlipByte{file, static_cast<int64_t>(random_.Below(kShortest)), 1};
  }

  scenario::TamperOperation DamageToStream() {
    const auto whole = std::ranges::find_if(applications_, [](const Application& each) {
      return each.published != 0 && !each.may_have_removed;
    });
    if (whole == applications_.end() || !Happens(75)) return Damage(AnyFileOfStream());
    const std::string file = "jetstream/$G/streams/" + whole->stream.stream + "/msgs/1.blk";
    return DamageRecordField(random_, file, whole->subject.size(), whole->payload_bytes);
  }

  bool Happens(uint64_t percent) { return random_.Below(100) < percent; }

  Application Any(size_t index) {
    const std::array<std::string, kApplicationsMax> names = {"ORDERS", "JOBS"};
    Application made;
    made.stream.stream = names[index];
    made.subject = made.stream.stream;
    const uint64_t kind = random_.Below(100);
    if (kind < 20) {
      made.stream = {"KV_" + names[index]};
      made.stream.bucket = true;
      made.subject = "$KV." + names[index] + ".key";
      return made;
    }
    if (kind < 40) made.stream.retention = MakeStream::Retention::kWorkQueue;
    if (kind >= 60) {
      constexpr uint64_t kSmallBlocks = 120'000;  // of 32,000 bytes
      made.stream.max_bytes = kSmallBlocks;
      made.stream.compressed = kind >= 75 && !story_.IsTooOldFor(Feature::kCompression) &&
                               !story_.Avoids("js-23") && !story_.Avoids("js-43");
      if (Happens(65)) made.stream.duplicate_window_ms = kOldStoreWindowMs;
    }
    made.may_have_removed = kind < 40 || kind >= 60;
    return made;
  }

  // What somebody means to do between two runs.
  void Change() {
    settings_.previous_key.reset();
    const uint64_t what = random_.Below(100);
    if (settings_.server && what < 60) return settings_.server.reset();
    if (!events_.changes || (events_.only == Events::Only::kEnabling && settings_.key_option))
      return;
    if (!settings_.key_option) {
      settings_.key_option = kKey;
      for (Application& each : applications_)
        each.has_plain_blocks = each.has_plain_index = each.is_old();
    } else if (what < 50 || !MayChangeKey() || events_.only == Events::Only::kCipherSwitch) {
      settings_.cipher = settings_.cipher == "AES" ? "CHACHA" : "AES";
    } else if (what < 90) {
      settings_.previous_key = settings_.key_option;
      settings_.key_option = settings_.key_option == kKey ? kOtherKey : kKey;
    }
  }

  bool MayChangeKey() const {
    if (story_.IsTooOldFor(Feature::kKeyChanges)) return false;
    return !story_.Avoids("js-18") ||
           (!events_.cluster && std::ranges::none_of(applications_, &Application::has_consumer));
  }

  // A change of keys is tried and regretted: the old configuration comes back, and only then the
  // new key as its previous one.
  void TakeBack() {
    Restart();
    const auto regretted = settings_.key_option;
    settings_.key_option = std::exchange(settings_.previous_key, std::nullopt);
    Restart();
    settings_.previous_key = regretted;
  }

  // What nobody means to do.
  void Mistake() {
    settings_.previous_key.reset();
    if (Happens(50)) {
      settings_.key_option.reset();
    } else {
      settings_.key_option = settings_.key_option == kKey ? kOtherKey : kKey;
    }
  }

  void MakeAll() {
    for (const Application& each : applications_) story_.Act(each.stream);
  }

  // The last look misses nothing, because a known defect must not hide a larger loss.
  void LookAtAll(bool is_last = false) {
    for (Application& each : applications_) {
      const bool must_convert =
          std::exchange(each.has_plain_blocks, false) && story_.Avoids("js-28");
      // What is done to an old stream next should meet blocks that are not loaded.
      if (Happens(each.is_old() ? 30 : 85) || is_last || must_convert) {
        story_.ReadAll(each.stream.stream);
      } else if (each.is_old() && each.published != 0 && Happens(40)) {
        story_.Read(
            {each.stream.stream, scenario::From::kSequence, 1 + random_.Below(each.published), 1});
      }
      if (each.has_consumer && (Happens(50) || is_last)) Consume(each);
    }
  }

  void UseAll() {
    MakeAll();
    for (Application& each : applications_) {
      for (uint64_t i = random_.Below(6); i > 0; --i) Use(each);
      if (each.published == 0 && (story_.Avoids("js-21") || story_.Avoids("js-29"))) Publish(each);
      // A write and an orderly stop encrypt the index, which a key change would otherwise trust.
      if (std::exchange(each.has_plain_index, false) && story_.Avoids("js-81")) {
        Publish(each);
        must_write_index_ = true;
      }
    }
  }

  void Use(Application& each) {
    const uint64_t what = random_.Below(100);
    const std::string& stream = each.stream.stream;
    if (each.published == 0 || what < 45) return Publish(each);
    if (each.stream.bucket) return;
    // A removal can make room for the messages that a limit has removed.
    const bool may_return = each.stream.max_bytes != 0 && (events_.kills || events_.changes);
    if (may_return && story_.Avoids("js-16")) return Consume(each);
    each.may_have_removed = each.may_have_removed || what < 75;
    if (what < 60) {
      const uint64_t sequence = 1 + random_.Below(each.published);
      story_.Act(
          scenario::RemoveMessages{stream, {sequence}, Happens(30) && !story_.Avoids("js-33")});
    } else if (what < 75) {
      story_.Act(scenario::Purge{stream, "", random_.Below(3)});
    } else {
      Consume(each);
    }
  }

  void Publish(Application& each) {
    constexpr size_t kLong = 12'000;
    std::vector<std::string> payloads;
    const uint64_t least = each.is_old() && each.published == 0 ? 5 : 1;
    for (uint64_t i = least + random_.Below(4); i > 0; --i) {
      std::string payload = story_.Text();
      // Three of these close a block of a stream with a limit.
      if (each.stream.max_bytes != 0) payload.resize(kLong, '.');
      each.payload_bytes.push_back(payload.size());
      payloads.push_back(std::move(payload));
    }
    each.published += payloads.size();
    story_.Publish(each.subject, std::move(payloads));
  }

  void Consume(Application& each) {
    const std::string& stream = each.stream.stream;
    if (!each.has_consumer || Happens(30)) story_.Act(scenario::MakeConsumer{stream, kConsumer});
    each.has_consumer = true;
    const uint64_t max = 1 + random_.Below(3);
    story_.Act(scenario::Fetch{stream, kConsumer, max});
    scenario::AckFetched acked{stream, kConsumer, {}};
    for (uint64_t i = 0; i < max && each.fetched < each.published; ++i)
      acked.sequences.push_back(++each.fetched);
    if (!acked.sequences.empty()) story_.Act(acked);
  }

  Story& story_;
  Random& random_;
  const Events events_;
  std::vector<Application> applications_;
  Settings settings_;
  bool has_stopped_ = false;
  bool may_be_destroyed_ = false;
  bool must_write_index_ = false;
};

}  // namespace

void JetstreamLife(Story& story) { Life(story, {true, true, true, true}).Run(); }
void JetstreamRestarts(Story& story) { Life(story, {.kills = true, .upgrades = true}).Run(); }
void JetstreamChanges(Story& story) { Life(story, {.changes = true}).Run(); }
void JetstreamEnabling(Story& story) {
  Life(story, {.changes = true, .only = Events::Only::kEnabling}).Run();
}
void JetstreamCipherSwitches(Story& story) {
  Life(story, {.changes = true, .only = Events::Only::kCipherSwitch}).Run();
}
void JetstreamMistakes(Story& story) { Life(story, {.mistakes = true}).Run(); }
void JetstreamDamage(Story& story) { Life(story, {}).DamageServer(); }

// Each start of a cluster takes seconds, so its stories have one event.
void JetstreamClusterChanges(Story& story) {
  Life(story, {.changes = true, .cluster = true}).Between();
}
void JetstreamClusterMistakes(Story& story) {
  Life(story, {.mistakes = true, .cluster = true}).Between();
}
void JetstreamClusterDamage(Story& story) { Life(story, {}).DamageNodes(); }

}  // namespace atrest::generate::focus
