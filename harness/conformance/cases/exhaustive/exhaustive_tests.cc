#include "harness/conformance/cases/exhaustive/exhaustive_tests.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "harness/conformance/cases/suite/ways_to_run.h"
#include "harness/nats/release.h"
#include "harness/scenario/needs.h"

namespace atrest::enumeration {
namespace {

enum class Keying { kNone, kAes, kChacha, kNewKey, kBothKeys };

struct Change {
  const char* name;
  const char* what;
  const char* of_streams;  // The requirements.
  const char* of_channels;
  Keying control;
  Keying before;
  std::optional<Keying> unread;
  std::array<Keying, 2> read;
  bool is_in_cluster = false;
  // In this series, js-20 destroys the whole cluster, and each step would only wait in vain.
  int spared_minor = 0;
};

using K = Keying;
// clang-format off
constexpr Change kChanges[] = {
    {"encrypted", "a restart as it does without a key", "J-kept", "A-kept",
     K::kNone, K::kAes, {}, {K::kAes, K::kAes}},
    {"first_key", "the first key", "J-encrypt-later", "A-kept-after-enabling",
     K::kNone, K::kNone, {}, {K::kAes, K::kAes}},
    {"aes_to_chacha", "a switch to the second cipher", "J-change-cipher", "D-13",
     K::kAes, K::kAes, {}, {K::kChacha, K::kChacha}},
    {"chacha_to_aes", "a switch to the first cipher", "J-change-cipher", "D-13",
     K::kChacha, K::kChacha, {}, {K::kAes, K::kAes}},
    {"rotation", "a key rotation", "J-change-key", "A-key-rotation",
     K::kAes, K::kAes, {}, {K::kBothKeys, K::kNewKey}},
    {"wrong_key", "a start with a wrong key", "J-wrong-key", "A-kept-after-wrong-key",
     K::kAes, K::kAes, K::kNewKey, {K::kAes, K::kAes}},
    {"no_key", "a start without its key", "J-wrong-key", "A-kept-after-wrong-key",
     K::kAes, K::kAes, K::kNone, {K::kAes, K::kAes}},
    {"cluster/encrypted", "a restart of a cluster as it does without a key", "J-kept",
     "A-kept-in-cluster", K::kNone, K::kAes, {}, {K::kAes, K::kAes}, true},
    {"cluster/aes_to_chacha", "a cipher switch in a cluster", "J-change-cipher",
     "A-kept-in-cluster", K::kAes, K::kAes, {}, {K::kChacha, K::kChacha}, true},
    {"cluster/first_key", "the first key of a cluster", "J-encrypt-later", "A-kept-after-enabling",
     K::kNone, K::kNone, {}, {K::kAes, K::kAes}, true, 9},
    {"cluster/rotation", "a key rotation in a cluster", "J-change-key", "A-key-rotation",
     K::kAes, K::kAes, {}, {K::kBothKeys, K::kNewKey}, true},
    {"cluster/wrong_key", "a start of a cluster with a wrong key", "J-wrong-key",
     "A-kept-after-wrong-key", K::kAes, K::kAes, K::kNewKey, {K::kAes, K::kAes}, true, 10},
    {"cluster/no_key", "a start of a cluster without its key", "J-wrong-key",
     "A-kept-after-wrong-key", K::kAes, K::kAes, K::kNone, {K::kAes, K::kAes}, true, 9}};
// clang-format on

std::string IdOfExhaustiveTest(const Change& change, bool is_after_kill) {
  const std::string id = std::string("short/") + change.name;
  return change.is_in_cluster ? id : id + (is_after_kill ? "/after_kill" : "/after_stop");
}

bool Uses(const Change& change, Keying keying) {
  return change.control == keying || change.unread == keying || change.read[0] == keying;
}

class ExhaustiveTestMaker {
 public:
  explicit ExhaustiveTestMaker(const driver::TargetInfo& target)
      : target_(target),
        is_jetstream_(Can(scenario::kNeedsJetstream)),
        knows_key_rules_(target.observables().knows_key_rules) {}

  bool IsPossible(const Change& change, bool is_after_kill) const {
    const auto release = nats::ServerReleaseIn(target_.version);
    // NATS Streaming also names the release of nats-server that it embeds.
    if (is_jetstream_ && change.spared_minor != 0 && release &&
        release->minor == change.spared_minor)
      return false;
    return Can(change.is_in_cluster ? "nodes" : "file") &&
           (!is_after_kill || (Can("kill") && !change.is_in_cluster)) &&
           !(Uses(change, K::kNone) && Can(scenario::kAlwaysEncrypts)) &&
           !(Uses(change, K::kChacha) && target_.ciphers.size() == 1) &&
           (!Uses(change, K::kBothKeys) || is_jetstream_ || Can(scenario::kNeedsKeyRotation));
  }

  ExhaustiveTest Make(const Change& change, bool is_after_kill) const {
    const bool switches = Uses(change, K::kChacha);
    const auto settings = [&](Keying keying) { return SettingsOf(keying, switches); };
    ExhaustiveTest test;
    test.is_after_kill = is_after_kill;
    const auto release = nats::ServerReleaseIn(target_.version);
    test.is_frail = is_jetstream_ && release && release->minor < (change.is_in_cluster ? 14 : 12);
    test.may_be_refused = !knows_key_rules_ && (switches || change.before == K::kNone);
    const scenario::Settings control = settings(change.control);
    test.control = {control, {}, {control, control}};
    test.changed = {
        settings(change.before), {}, {settings(change.read[0]), settings(change.read[1])}};
    if (change.unread) {
      test.control.unread = {control};
      test.changed.unread = {settings(*change.unread)};
      test.changed.is_mistaken = !change.is_in_cluster;
    }
    scenario::Scenario& head = test.head;
    head.id = IdOfExhaustiveTest(change, is_after_kill);
    head.title = std::string(is_after_kill ? "After a kill, every" : "Every") +
                 " short operation sequence survives " + change.what;
    head.requirements = {is_jetstream_ ? change.of_streams : change.of_channels};
    test.control_requirement = change.is_in_cluster ? "A-kept-in-cluster" : "A-kept";
    if (is_jetstream_) test.control_requirement = "J-kept";
    head.needs = {change.is_in_cluster ? "nodes" : "file"};
    if (is_jetstream_) head.needs.emplace_back(scenario::kNeedsJetstream);
    head.keys = {{"K", "fT4nWq8sLc2VbY7hRd5xJm3Z"}, {"L", "pG6kXe9uNa1QwH4tCz8rMv2B"}};
    if (!is_jetstream_ && Can(scenario::kNeedsModes)) head.keys.emplace(suite::kOverriddenKey);
    if (change.is_in_cluster) {
      head.cluster = scenario::Cluster{};
    } else {
      // The plaintext store is the control of the encrypted one, so their tests belong together.
      const Keying shared = change.control == K::kNone ? K::kAes : change.control;
      head.steps = {{"", scenario::Start{settings(shared)}}};
      head.steps.push_back({"", is_after_kill ? scenario::Action(scenario::Kill{})
                                              : scenario::Action(scenario::Stop{})});
    }
    return test;
  }

 private:
  bool Can(const char* need) const { return std::ranges::contains(target_.capabilities, need); }

  // An opaque format uses its default cipher, unless the test is about ciphers.
  scenario::Settings SettingsOf(Keying keying, bool switches) const {
    scenario::Settings settings;
    if (keying == K::kNone) return settings;
    const bool is_new = keying == K::kNewKey || keying == K::kBothKeys;
    (is_jetstream_ ? settings.key_option : settings.key_variable) = is_new ? "L" : "K";
    if (!is_jetstream_) settings.encrypt = true;
    if (keying == K::kBothKeys) settings.previous_key = "K";
    if (target_.ciphers.size() > 1) {
      settings.cipher = keying == K::kChacha ? "own:2" : "own:1";
    } else if (switches || knows_key_rules_) {
      settings.cipher = keying == K::kChacha ? "CHACHA" : "AES";
    }
    return settings;
  }

  const driver::TargetInfo& target_;
  const bool is_jetstream_;
  const bool knows_key_rules_;
};

// A pair costs more in a store that meets more changes, so such a store gets fewer.
void SharePairs(std::vector<ExhaustiveTest>& tests) {
  constexpr size_t kPartsOfLoneTest = 6;
  std::map<std::string, std::vector<ExhaustiveTest*>> by_store;
  for (ExhaustiveTest& test : tests) {
    const std::vector<scenario::Step>& steps = test.head.steps;
    if (!test.head.cluster)
      by_store[Describe(steps.front().action) + Describe(steps.back().action)].push_back(&test);
  }
  size_t parts = 0;
  for (const auto& [store, sharers] : by_store) {
    const size_t begin = parts;
    parts += std::max<size_t>(1, kPartsOfLoneTest / sharers.size());
    for (ExhaustiveTest* test : sharers) test->share = {begin, parts};
  }
  for (ExhaustiveTest& test : tests) test.share.parts = std::max<size_t>(parts, 1);
}

}  // namespace

std::vector<ExhaustiveTest> ExhaustiveTestsFor(const driver::TargetInfo& target) {
  const ExhaustiveTestMaker maker(target);
  std::vector<ExhaustiveTest> tests;
  for (const Change& change : kChanges) {
    for (const bool is_after_kill : {false, true}) {
      if (maker.IsPossible(change, is_after_kill))
        tests.push_back(maker.Make(change, is_after_kill));
    }
  }
  SharePairs(tests);
  return tests;
}

std::vector<std::string> TrialIds() {
  std::vector<std::string> ids;
  for (const Change& change : kChanges) {
    ids.push_back(IdOfExhaustiveTest(change, /*is_after_kill=*/false));
    if (!change.is_in_cluster) ids.push_back(IdOfExhaustiveTest(change, /*is_after_kill=*/true));
  }
  return ids;
}

ExhaustiveTest WithChangeWithdrawn(ExhaustiveTest test) {
  const scenario::Settings old = test.changed.before;
  test.control.unread = {test.control.before};
  test.changed = {old, {test.changed.read[0]}, {old, old}};
  test.may_be_refused = false;
  return test;
}

bool HasKey(const scenario::Settings& settings) {
  return settings.key_option || settings.key_variable;
}

}  // namespace atrest::enumeration
