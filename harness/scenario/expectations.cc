#include "harness/scenario/expectations.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/form.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::scenario {
namespace {

using Json = nlohmann::ordered_json;
using Texts = std::vector<std::string>;

constexpr auto kTexts = kListOf<std::string, kText>;
constexpr Codec<int> kExit = {ReadUpTo<int, UINT8_MAX>, AsItIs};
constexpr const char* kTampering[] = {"detected", "noticed"};

PayloadPattern ReadPattern(JsonCursor cursor) {
  const auto cipher = cursor.is_object() ? cursor.Find("sealed") : std::nullopt;
  if (!cipher) return cursor.Payload();
  if (cipher->Text() != "AES" && cipher->Text() != "CHACHA")
    cipher->Fail("\"AES\" or \"CHACHA\" is expected");
  const SealedPayload sealed{cipher->Text(), cursor.Need("size").Unsigned()};
  cursor.Finish();
  return sealed;
}

Json PatternJson(const PayloadPattern& pattern) {
  if (const auto* bytes = std::get_if<std::string>(&pattern)) return PayloadJson(*bytes);
  const auto& sealed = std::get<SealedPayload>(pattern);
  return {{"sealed", sealed.cipher}, {"size", sealed.size}};
}

constexpr Codec<ExpectedDelivery> kDelivery = {
    [](const JsonCursor& cursor) {
      const auto parts = cursor.Items();
      if (parts.size() < 2 || parts.size() > 4)
        cursor.Fail("a sequence, a payload and perhaps a subject and headers are expected");
      ExpectedDelivery delivery{parts[0].Unsigned(), ReadPattern(parts[1]), {}};
      if (parts.size() >= 3) delivery.subject = parts[2].Text();
      if (parts.size() == 4) delivery.headers = ReadHeaders(parts[3]);
      return delivery;
    },
    [](const ExpectedDelivery& delivery) {
      Json item = Json::array({delivery.sequence, PatternJson(delivery.payload)});
      if (delivery.subject) item.push_back(*delivery.subject);
      if (delivery.subject && !delivery.headers.empty())
        item.push_back(HeadersJson(delivery.headers));
      return item;
    }};

// null or "" for none.
constexpr Codec<std::string> kCipher = {
    [](const JsonCursor& cursor) { return cursor.is_null() ? "" : cursor.Text(); },
    [](const std::string& cipher) { return cipher.empty() ? Json() : Json(cipher); }};

using Sizes = std::map<std::string, std::optional<uint64_t>>;
constexpr Codec<Sizes> kSizes = {[](const JsonCursor& cursor) {
                                   Sizes sizes;
                                   JsonCursor members = cursor;
                                   for (const std::string& path : members.Names()) {
                                     const JsonCursor size = members.Need(path);
                                     sizes[path] = size.is_null() ? std::optional<uint64_t>()
                                                                  : size.Unsigned();
                                   }
                                   return sizes;
                                 },
                                 [](const Sizes& sizes) {
                                   Json json = Json::object();
                                   for (const auto& [path, size] : sizes)
                                     json[path] = size ? Json(*size) : Json();
                                   return json;
                                 }};

void SayOpenedBy(std::optional<Texts>& names, Form& form) {
  form.May("opened_by", names, kTexts);
  if (!form.Has("opened_by")) return;
  for (const std::string& name : *names)
    form.Refuse(!form.keys().contains(name), "opened_by", "no key \"" + name + "\" in /keys");
}

void SayMessage(ExpectedDiskMessage& message, Form& form) {
  form.Need("channel", message.channel, kText);
  form.Need("sequence", message.sequence, kNumber);
  form.May("cipher", message.cipher, kCipher);
  SayOpenedBy(message.opened_by, form);
  form.May("data_size", message.data_size, kNumber);
  form.May("nonce_counter", message.nonce_counter, kNumber);
  form.May("nonce_random_as", message.nonce_random_as, kNumber);
}

void SayEntry(ExpectedLogEntry& entry, Form& form) {
  form.Need("channel", entry.channel, kText);
  form.Need("sequence", entry.sequence, kNumber);
  form.May("there", entry.is_there, kFlag, true);
  form.May("freed", entry.is_freed, kFlag);
  form.May("cipher", entry.cipher, kCipher);
  SayOpenedBy(entry.opened_by, form);
  form.Refuse(!entry.is_there && (entry.cipher || entry.opened_by), "",
              "what is not there has neither a cipher nor keys");
}

// What a check is about: steps that are seen like this.
template <typename Outcome>
bool Shows(const Action& action) {
  return KindOf(action).outcome == verdict::Outcome(Outcome()).index();
}
// The checks of one step, as a form of their own, so that each says what step
// it goes with.
class Checks {
 public:
  Checks(const Action& action, Form& form) : action_(action), form_(form) {}

  template <typename T, typename CodecOfT>
  void May(bool fits, const char* name, T& value, const CodecOfT& codec) {
    Match(fits, name);
    form_.May(name, value, codec);
  }
  void Match(bool fits, const char* name) {
    form_.Refuse(!fits && form_.Has(name), name,
                 "\"" + std::string(name) + "\" does not go with this step");
  }

  void Say(Expectation& e, bool is_cluster) {
    SayOfServer(e);
    SayOfClients(e);
    SayOfDisk(e, is_cluster);
    form_.May("errors", e.errors, kTexts);
    form_.May("warnings", e.warnings, kTexts);
  }

 private:
  void SayOfServer(Expectation& e) {
    const bool starts = Shows<verdict::Started>(action_);
    May(starts, "started", e.started, kFlag);
    May(starts, "refused", e.refusal, kText);
    May(starts, "exit", e.exit_code, kExit);
    May(starts, "may_refuse", e.may_refuse, kFlag);
  }

  void SayOfClients(Expectation& e) {
    const bool publishes = Shows<verdict::Published>(action_);
    const bool is_of_stream = std::holds_alternative<JetstreamStep>(action_);
    const bool answers =
        (is_of_stream && Shows<verdict::Answered>(action_)) ||
        Is<Connect, Disconnect, Subscribe, CloseSubscription, Unsubscribe>(action_);
    May(publishes, "published", e.published, kFlag);
    May(answers || publishes || Is<Read>(action_), "answer", e.answer, kText);
    May(Is<Receive, Fetch, MqttReceive>(action_), "redelivered", e.redelivered,
        kListOf<uint64_t, kNumber>);
    May(Shows<verdict::Reply>(action_), "reply", e.reply, kBytes);
    May(Shows<verdict::Read>(action_), "receives", e.receives,
        kListOf<ExpectedDelivery, kDelivery>);
    std::optional<bool> noticed;
    if (e.tampering_detected) noticed = e.tampering_noticed;
    May(std::holds_alternative<Read>(action_), "tampering", noticed, kEither<bool, kTampering>);
    e.tampering_detected = noticed.has_value();
    e.tampering_noticed = noticed == true;
  }

  void SayOfDisk(Expectation& e, bool is_cluster) {
    const bool looks = Shows<verdict::Disk>(action_);
    Match(looks, "messages");
    form_.MayList("messages", e.messages, SayMessage);
    Match(looks, "entries");
    form_.Refuse(!is_cluster && form_.Has("entries"), "entries",
                 "only a node of a cluster has a Raft log");
    form_.MayList("entries", e.entries, SayEntry);
    May(looks, "snapshots", e.snapshots, kNumber);
    May(looks, "configurations", e.configurations, kNumber);
    May(looks, "damage", e.damage, kTexts);
    May(looks, "nonces_unique", e.nonces_unique, kFlag);
    SayTexts(e, "found", true);
    SayTexts(e, "absent", false);
    May(looks, "sizes", e.sizes, kSizes);
  }

  void SayTexts(Expectation& e, const char* name, bool must_be_found) {
    Texts texts;
    for (const auto& [text, found] : e.texts) {
      if (found == must_be_found) texts.push_back(text);
    }
    May(Shows<verdict::Disk>(action_), name, texts, kTexts);
    const auto* inspect = std::get_if<Inspect>(&action_);
    for (const std::string& text : form_.Has(name) ? texts : Texts()) {
      const bool is_asked = std::ranges::find(inspect->texts, text) != inspect->texts.end();
      form_.Refuse(!is_asked, name, "the step does not search for this text");
      e.texts[text] = must_be_found;
    }
  }

  const Action& action_;
  Form& form_;
};

// The model stops following a cluster at the first step on single nodes, other than an election or
// an inspection. It knows the messages of `channel` only if all were published before.
bool IsHistoryKnown(const Scenario& scenario, const std::string& channel) {
  const auto first = std::ranges::find_if(scenario.steps, [](const Step& step) {
    return !step.node.empty() && !Is<Elect, Inspect>(step.action);
  });
  return std::none_of(first, scenario.steps.end(), [&](const Step& step) {
    const auto* publish = std::get_if<Publish>(&step.action);
    return publish != nullptr && publish->channel == channel;
  });
}

}  // namespace

void SayChecks(Expectation& expectation, const Action& action, bool is_cluster, Form& form) {
  Checks(action, form).Say(expectation, is_cluster);
}

Expectation ParseExpectation(JsonCursor cursor, const Scenario& scenario) {
  Expectation expectation;
  Form form(cursor, scenario.keys);
  form.Need("step", expectation.step, kText);
  const auto found = std::ranges::find(scenario.steps, expectation.step, &Step::label);
  form.Refuse(found == scenario.steps.end(), "step", "no step is labelled so");
  expectation.requirement = scenario.requirements.front();
  form.May("requirement", expectation.requirement, kText);
  const bool is_cited = std::ranges::find(scenario.requirements, expectation.requirement) !=
                        scenario.requirements.end();
  form.Refuse(!is_cited, "requirement", "not among /requirement");
  SayChecks(expectation, found->action, scenario.cluster.has_value(), form);
  form.Refuse(expectation.may_refuse && found->node.empty(), "may_refuse",
              "only the start of a \"node\" may go either way");
  form.Refuse(expectation.tampering_detected &&
                  !IsHistoryKnown(scenario, std::get<Read>(found->action).channel),
              "tampering", "the channel gets messages after a step on single nodes");
  cursor.Finish();
  // What checks something is written again.
  Json checks = Json::object();
  Form written(checks);
  SayChecks(expectation, found->action, scenario.cluster.has_value(), written);
  if (checks.empty()) cursor.Fail("nothing is expected of the step");
  return expectation;
}

Json ExpectJson(const Scenario& scenario) {
  if (scenario.expectations.empty()) return OracleOf(scenario.suite);
  Json list = Json::array();
  for (Expectation expectation : scenario.expectations) {
    Json json = Json::object();
    Form form(json);
    form.Need("step", expectation.step, kText);
    form.May("requirement", expectation.requirement, kText, scenario.requirements.front());
    SayChecks(expectation, Wait{}, scenario.cluster.has_value(), form);
    list.push_back(std::move(json));
  }
  return list;
}

}  // namespace atrest::scenario
