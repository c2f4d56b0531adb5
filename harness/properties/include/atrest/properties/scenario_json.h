// Translates the steps of a Scenario into the language of docs/reference/scenarios.md.
#pragma once

#include <atrest/properties/scenario.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atrest::properties::internal {

// It refers to the scenario, and must be given all of its steps in order.
class Translation {
 public:
  Translation(const Scenario& scenario, const std::set<std::string>& capabilities,
              std::vector<std::string> own_ciphers)
      : scenario_(scenario),
        own_ciphers_(std::move(own_ciphers)),
        is_jetstream_(capabilities.contains("jetstream")),
        has_own_format_(capabilities.contains("format:own")) {
    if (is_jetstream_) needs_.insert("jetstream");
    if (scenario.nodes() != 1) needs_.insert("nodes");
  }

  // `damage` is the operation for a step of the kind kTamper.
  void Add(const Step& step, const Json& damage = {}) {
    has_node_steps_ = has_node_steps_ || !step.node.empty();
    if (step.kind == Step::kTamper || step.IsJson({"tamper"})) NoteDamage();
    if (step.kind == Step::kStart) AddStart(step);
    if (step.kind == Step::kPublish) AddPublish(step);
    if (step.kind == Step::kRead) AddRead(step);
    if (step.kind == Step::kStop || step.kind == Step::kKill) AddEnd(step);
    if (step.kind == Step::kTamper) Emit("tamper", Json::array({damage}), step.node);
    if (step.kind == Step::kConsume) AddConsume(step);
    if (step.kind == Step::kElect) Emit("elect", Json::object(), step.node);
    if (step.kind == Step::kJson) AddJson(step);
    if (step.kind == Step::kRead || step.kind == Step::kConsume ||
        (step.kind == Step::kJson && !step.IsJson({"wait", "inspect", "await"})))
      has_last_read_with_wrong_key_ = is_jetstream_ && step.kind != Step::kJson && HasWrongKey();
    ++added_;
  }

  // Returns false if the file has named this capability already.
  bool Need(const std::string& capability) { return needs_.insert(capability).second; }
  // From now on, the file asks about these requirements, which belong to one suite.
  void Cite(std::vector<std::string> requirements) { cited_ = std::move(requirements); }
  void Expect(size_t index, Json expectation) {
    Json& step = steps_.at(index);
    if (!step.contains("as")) step["as"] = "step " + std::to_string(index + 1);
    expectation["step"] = step["as"];
    expectations_.push_back(expectation);
  }

  Json File() const {
    // The model checks every MUST. That plaintext stays readable (D-12) is checked only if cited.
    Json cited = is_jetstream_ ? Json::array({"J-kept"}) : Json::array({"A-kept", "D-12"});
    // A damaged store may lose messages, so only those of the steps before the damage are owed.
    if (is_damaged_) cited = Json::array({is_jetstream_ ? "J-encrypted" : "D-01"});
    const bool is_hardening = !cited_.empty() && cited_.front().starts_with("H-");
    Json file = {{"title", "A generated scenario satisfies the model"},
                 {"suite", is_hardening ? "hardening" : "conformance"},
                 {"level", "SHOULD"},
                 {"requirement", cited_.empty() ? cited : Json(cited_)},
                 {"needs", needs_},
                 {"steps", steps_},
                 {"expect", is_hardening ? "ideal" : "model"}};
    if (!expectations_.empty()) file["expect"] = expectations_;
    if (scenario_.nodes() != 1) file["cluster"]["nodes"] = scenario_.nodes();
    for (const auto& [bytes, name] : key_names_) file["keys"][name] = BytesToJson(bytes);
    return file;
  }

  // For each step of the file, the index of the scenario's step from which it comes.
  const std::vector<size_t>& origins() const { return origins_; }
  const std::map<std::string, std::string>& key_names() const { return key_names_; }
  // The index of the scenario's first step after which no model says what may be delivered.
  std::optional<size_t> first_disturbance() const { return first_disturbance_; }
  // Whether the last read is one that JetStream cannot answer, because it has a wrong key.
  bool has_last_read_with_wrong_key() const { return has_last_read_with_wrong_key_; }

 private:
  struct Node {
    bool has_started = false;
    std::optional<Key> key = {};  // The key that opens its store.
    bool has_wrong_key = false;   // It is false while the node is stopped.
  };

  void Emit(const char* kind, const Json& members, const std::string& node = {}) {
    steps_.push_back({{kind, members}});
    if (!node.empty()) steps_.back()["node"] = node;
    origins_.push_back(added_);
  }

  std::string NameOf(const std::string& key) {
    return key_names_.emplace(key, "key" + std::to_string(key_names_.size() + 1)).first->second;
  }

  // The model judges an adapter's own cipher only if it is the default or is named by its position.
  std::string CipherFor(const std::string& name) {
    const auto own = std::ranges::find(own_ciphers_, name);
    if (own == own_ciphers_.end() || name == "AES" || name == "CHACHA") return name;
    if (own_ciphers_.size() == 1) return "";
    needs_.insert("cipher_switch");
    return "own:" + std::to_string(own - own_ciphers_.begin() + 1);
  }

  bool HasWrongKey() const {
    return std::ranges::any_of(nodes_, [](const auto& node) { return node.second.has_wrong_key; });
  }

  void NoteDamage() {
    is_damaged_ = true;
    is_certain_ = false;
    if (!first_disturbance_) first_disturbance_ = added_;
    if (!is_jetstream_) needs_.insert(has_own_format_ ? "format:own" : "format:stan-file-1");
  }

  void AddStart(const Step& step) {
    const Settings& settings = step.settings;
    Json members = Json::object();
    if (settings.key) members[is_jetstream_ ? "key_option" : "key"] = NameOf(settings.key->bytes);
    if (settings.key && !is_jetstream_) members["encrypt"] = true;
    if (const std::string cipher = CipherFor(settings.cipher); !cipher.empty())
      members["cipher"] = cipher;
    if (settings.previous_key) members["previous_key"] = NameOf(settings.previous_key->bytes);
    if (settings.previous_key && !is_jetstream_) needs_.insert("key_rotation");
    // A damaged node may refuse, which must not count as a refusal of the whole cluster.
    const bool is_each = step.node.empty() && is_damaged_ && scenario_.nodes() != 1;
    Emit("start", members, is_each ? "all" : step.node);
    bool may_refuse = is_damaged_;
    for (const std::string& name : scenario_.NodesOf(step.node)) {
      Node& node = nodes_[name];
      const bool gets_first_key = node.has_started && !node.key && settings.key;
      if (!node.key || node.key == settings.previous_key) node.key = settings.key;
      node.has_started = true;
      node.has_wrong_key = node.key != settings.key;
      may_refuse = may_refuse || gets_first_key || node.has_wrong_key;
    }
    if (step.node.empty() && !is_each) return;
    Expect(steps_.size() - 1, {{may_refuse ? "may_refuse" : "started", true}});
    if (may_refuse && !first_disturbance_) first_disturbance_ = added_;
  }

  void AddEnd(const Step& step) {
    const bool is_kill = step.kind == Step::kKill;
    // JetStream confirms an acknowledgement before it stores it.
    if (std::exchange(has_new_acks_, false)) Emit("wait", {{"ms", is_kill ? 2100 : 600}});
    // The damage was chosen in another run, so a node's files must not depend on its speed.
    const bool is_tampered_with =
        std::ranges::count(scenario_.steps(), Step::kTamper, &Step::kind) > 0;
    if (is_tampered_with && is_certain_ && scenario_.nodes() != 1 && !HasWrongKey() &&
        (!step.node.empty() || !has_node_steps_))
      Emit("await", Json::object(), step.node.empty() ? "all" : step.node);
    if (is_kill) needs_.insert("kill");
    Emit(step.name(), Json::object(), step.node);
    for (const std::string& name : scenario_.NodesOf(step.node)) nodes_[name].has_wrong_key = false;
  }

  // A stream is created only once, because doing it again under a wrong key destroys it.
  void MakeStream(const std::string& name) {
    if (is_jetstream_ && streams_.insert(name).second)
      Emit("make_stream", {{"stream", name}, {"replicas", scenario_.nodes()}});
  }

  void AddPublish(const Step& step) {
    MakeStream(step.channel);
    is_certain_ = is_certain_ && !HasWrongKey();
    Json payloads = Json::array();
    for (const std::string& bytes : step.payloads) {
      payloads.push_back(BytesToJson(bytes));
      Json& messages = messages_[step.channel];
      if (!HasWrongKey() || has_node_steps_)
        messages.push_back(Json::array({messages.size() + 1, payloads.back()}));
    }
    Emit("publish", {{"channel", step.channel}, {"payloads", payloads}});
  }

  // The model does not follow all steps of single nodes, so the file lists what is right.
  void AddRead(const Step& step) {
    MakeStream(step.channel);
    Emit("read", {{"channel", step.channel}, {"from", "first"}});
    const Json& messages = messages_[step.channel];
    if (has_node_steps_ && is_certain_ && !HasWrongKey())
      Expect(steps_.size() - 1, {{"receives", messages.is_null() ? Json::array() : messages}});
  }

  void AddConsume(const Step& step) {
    MakeStream(step.channel);
    const std::string& name = step.consumer;
    const bool is_readable = !HasWrongKey() || has_node_steps_;
    const bool is_new = !positions_.contains({step.channel, name});
    size_t position = is_new ? 0 : positions_.at({step.channel, name});
    const size_t waiting = is_readable ? messages_[step.channel].size() - position : 0;
    Json sequences = Json::array();
    while (sequences.size() < std::min(step.count, waiting)) sequences.push_back(++position);
    if (is_readable) positions_[{step.channel, name}] = position;
    // There is room for more than should come, so that a surplus shows.
    const size_t room = waiting + 100;
    if (is_jetstream_) {
      const auto with = [&](const char* member, const Json& value) {
        return Json{{"stream", step.channel}, {"consumer", name}, {member, value}};
      };
      if (is_new) Emit("make_consumer", with("max_ack_pending", 1'000'000));
      Emit("fetch", with("max", std::min(step.count, room)));
      if (!sequences.empty()) Emit("ack_fetched", with("sequences", sequences));
      has_new_acks_ = has_new_acks_ || !sequences.empty();
      return;
    }
    needs_.insert("client");
    Emit("connect", {{"client", name}});
    Emit("subscribe", {{"client", name},
                       {"name", name},
                       {"channel", step.channel},
                       {"from", "first"},
                       {"durable", name},
                       {"acks", "manual"},
                       {"max_in_flight", room}});
    Emit("receive", {{"subscription", name}});
    if (!sequences.empty()) Emit("ack", {{"subscription", name}, {"sequences", sequences}});
    Emit("disconnect", {{"client", name}});
  }

  // Replaces each key by its name, and each string that JSON cannot hold by its hexadecimal form.
  Json Resolved(Json value) {
    if (value.contains("$key")) return NameOf(BytesOf(value["$key"]));
    if (value.is_string()) {
      const std::string bytes = value;
      return WithValidUtf8(bytes) == bytes ? value : BytesToJson(bytes);
    }
    if (!value.is_structured()) return value;
    for (Json& item : value) item = Resolved(item);
    return value;
  }

  void AddJson(const Step& step) {
    is_certain_ = is_certain_ && step.IsJson({"wait", "inspect", "await"});
    steps_.push_back(Resolved(step.json));
    origins_.push_back(added_);
    if (!step.node.empty()) steps_.back()["node"] = step.node;
    if (step.IsJson({"make_stream"})) streams_.insert(step.json["make_stream"].value("stream", ""));
    if (!step.expectation.is_null()) Expect(steps_.size() - 1, Resolved(step.expectation));
  }

  const Scenario& scenario_;
  const std::vector<std::string> own_ciphers_;
  const bool is_jetstream_;
  const bool has_own_format_;
  Json steps_ = Json::array();
  Json expectations_ = Json::array();
  std::vector<size_t> origins_;
  size_t added_ = 0;
  std::vector<std::string> cited_;
  std::set<std::string> needs_ = {"file"};
  std::set<std::string> streams_;
  std::map<std::string, std::string> key_names_;
  std::map<std::string, Node> nodes_;
  std::map<std::string, Json> messages_;  // Each channel's, as the expectation `receives` has them.
  std::map<std::pair<std::string, std::string>, size_t> positions_;  // By channel and consumer.
  std::optional<size_t> first_disturbance_;
  bool is_certain_ = true;  // A correct server has exactly `messages_`.
  bool is_damaged_ = false;
  bool has_node_steps_ = false;
  bool has_new_acks_ = false;
  bool has_last_read_with_wrong_key_ = false;
};

}  // namespace atrest::properties::internal
