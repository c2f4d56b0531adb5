// For tests: performs the steps of histories with the real JetStream clients against a fake server,
// and records which names of the API and of the configuration they use. The names are spelled as in
// api_members.txt, such as "purge keep". A member that is false, zero or empty does not count.
// Threads: one, apart from those of the fake server.
#pragma once

#include <algorithm>
#include <chrono>
#include <mutex>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "harness/drivers/client/testing/fake_nats.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/requests.h"
#include "harness/scenario/kinds.h"

namespace atrest::generate {

class RequestRecorder {
 public:
  // `endpoints` are those that the API has, such as "STREAM.PURGE".
  explicit RequestRecorder(std::vector<std::string> endpoints)
      : endpoints_(std::move(endpoints)),
        server_([this](Client& client, const Message& message) { return Serve(client, message); },
                "2.99.0") {
    clients_.Meet({server_.port()});
  }

  void Perform(const scenario::Scenario& history) {
    for (const scenario::Step& step : history.steps) {
      if (const auto* start = scenario::As<scenario::Start>(step.action)) {
        driver::ServerResources resources;
        resources.store = "store";
        NoteOptions(driver::ConfigurationOf(start->settings, history.keys, resources).value().text);
      } else {
        Perform(step.action);
      }
    }
  }

  std::set<std::string> TakeNames() {
    const std::lock_guard lock(mutex_);
    return std::exchange(names_, {});
  }

 private:
  using Client = driver::FakeNats::Client;
  using Message = driver::FakeNats::Message;
  using Json = nlohmann::json;

  void Perform(const scenario::Action& action) {
    const auto* step = std::get_if<scenario::JetstreamStep>(&action);
    if (const auto* publish = scenario::As<scenario::Publish>(action)) {
      scenario::Publish brief{publish->channel, {"a payload"}};
      brief.headers = publish->headers;
      brief.batch = publish->batch;
      clients_.Do(brief);
    } else if (const auto* read = scenario::As<scenario::Read>(action)) {
      clients_.Do(*read);
    } else if (scenario::Is<scenario::CheckState>(action)) {
      clients_.Do(scenario::JetstreamStep(scenario::CheckState{"S"}));  // One stream suffices.
    } else if (const auto* removal = scenario::As<scenario::RemovePeer>(action)) {
      NotePeerRequest(removal->stream, /*is_move=*/false);
    } else if (const auto* move = scenario::As<scenario::MoveStream>(action)) {
      NotePeerRequest(move->stream, /*is_move=*/true);
    } else if (step != nullptr &&
               !scenario::Is<scenario::AwaitStream, scenario::MqttPublish, scenario::MqttReceive,
                             scenario::UseAccount>(action)) {
      clients_.Do(*step);
    }
  }

  void NotePeerRequest(const std::string& stream, bool is_move) {
    const auto [endpoint, request] = driver::PeerRequest("A", stream, "a", is_move);
    NoteRequest(endpoint, request);
  }

  void Note(const std::string& name) {
    const std::lock_guard lock(mutex_);
    names_.insert(name);
  }

  void NoteOptions(const std::string& configuration) {
    std::istringstream lines(configuration.substr(configuration.find("jetstream {\n") + 12));
    std::vector<std::string> prefixes = {"option "};
    for (std::string line; !prefixes.empty() && std::getline(lines, line);) {
      std::string word;
      std::istringstream(line) >> word;
      if (word == "}") prefixes.pop_back();
      if (line.ends_with(" {")) prefixes.push_back(prefixes.back() + word + ".");
      if (word.ends_with(':')) Note(prefixes.back() + word.substr(0, word.size() - 1));
    }
  }

  void NoteMembers(const std::string& prefix, const Json& object) {
    for (const auto& [member, value] : object.items()) {
      const std::string name = prefix + member;
      const bool is_opaque = member == "metadata" || prefix == "restore ";
      if (name == "stream mirror") {
        NoteMembers("source ", value);
      } else if (name == "create_consumer config") {
        NoteMembers("consumer ", value);
      } else if (value.is_object() && !is_opaque) {
        NoteMembers(name + ".", value);
      } else if (value.is_array() && !value.empty() && value[0].is_object()) {
        for (const Json& item : value)
          NoteMembers(name == "stream sources" ? "source " : name + ".", item);
      } else if (!value.empty() && value != false && value != 0 && value != "") {
        Note(name);
      }
    }
  }

  // An endpoint or a member that the lists lack is recorded under its own name, and so is noticed.
  std::string NoteRequest(const std::string& subject, const Json& request) {
    constexpr std::pair<const char*, const char*> kGroups[] = {
        {"STREAM.CREATE", "stream"},
        {"STREAM.UPDATE", "stream"},
        {"STREAM.INFO", "info"},
        {"STREAM.PURGE", "purge"},
        {"STREAM.SNAPSHOT", "snapshot"},
        {"STREAM.RESTORE", "restore"},
        {"STREAM.MSG.DELETE", "delete"},
        {"STREAM.MSG.GET", "get"},
        {"DIRECT.GET", "get"},
        {"CONSUMER.CREATE", "create_consumer"},
        {"CONSUMER.MSG.NEXT", "pull"},
        {"CONSUMER.DURABLE.CREATE", "create_consumer"},
        {"CONSUMER.PAUSE", "pause"},
        {"CONSUMER.RESET", "reset"},
        {"STREAM.PEER.REMOVE", "remove_peer"},
        {"SERVER.REMOVE", "remove_server"},
        {"ACCOUNT.STREAM.MOVE", "move"}};
    const auto known = std::ranges::find_if(endpoints_, [&](const std::string& endpoint) {
      return (subject + ".").starts_with(endpoint + ".");
    });
    std::string endpoint = known == endpoints_.end() ? subject : *known;
    Note("endpoint " + endpoint);
    std::string group = endpoint;
    for (const auto& [of_endpoint, name] : kGroups) group = endpoint == of_endpoint ? name : group;
    if (request.is_object()) NoteMembers(group + " ", request);
    return endpoint;
  }

  // One answer has the members that let each step go on to its last request.
  bool Serve(Client& client, const Message& message) {
    constexpr std::string_view kApi = "$JS.API.";
    constexpr char kAnswer[] =
        R"({"seq": 1, "config": {"name": "S"}, "state": {"last_seq": 1, "consumer_count": 1},
            "deliver_subject": "chunks",
            "message": {"seq": 1000000000, "time": "2020-01-01T00:00:00Z"}})";
    std::istringstream headers(message.headers);
    for (std::string line; std::getline(headers, line);) {
      if (line.starts_with("Nats-")) Note("header " + line.substr(0, line.find(':')));
    }
    const Json request = Json::parse(message.payload, nullptr, /*allow_exceptions=*/false);
    std::string endpoint;
    if (message.subject.starts_with(kApi))
      endpoint = NoteRequest(message.subject.substr(kApi.size()), request);
    if (endpoint == "CONSUMER.MSG.NEXT" || endpoint == "DIRECT.GET") {
      client.DeliverStatus(message.reply, 404);
    } else {
      client.Deliver(message.reply, kAnswer);
    }
    if (endpoint == "STREAM.SNAPSHOT") client.Deliver(request.value("deliver_subject", ""), "");
    return true;
  }

  const std::vector<std::string> endpoints_;
  std::mutex mutex_;
  std::set<std::string> names_;
  driver::FakeNats server_;
  driver::JetstreamClients clients_{std::chrono::seconds(30)};
};

}  // namespace atrest::generate
