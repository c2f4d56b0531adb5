// Two readers that share no code say the same of a store: the reference, which opens it as a server
// does, and the inspector, which reads record by record. Of what the real server left, and of
// whatever own_stores_test.py has our own server leave (ATREST_STORES names the folder).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/stores/file_source.h"
#include "harness/stores/stan/inspect.h"
#include "reference/store/testing/file_store_fixture.h"

namespace atrest::inspect {
namespace {

using Lines = std::vector<std::string>;

std::string ReadDisk(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

// Both readers name the members alike.
template <typename Server>
std::string LineOf(const Server& one) {
  return "server " + one.cluster_id + " " + one.discovery + " " + one.publish + " " +
         one.subscribe + " " + one.unsubscribe + " " + one.close + " " + one.sub_close + " " +
         one.acks_subs + " " + one.node_id;
}

template <typename Client>
void AddClients(const std::vector<Client>& clients, Lines& lines) {
  for (const Client& one : clients) {
    std::ostringstream line;
    line << "client " << one.id << " " << one.heartbeat_inbox << " " << ToHex(one.connection_id)
         << " " << one.protocol << " " << one.ping_interval_s << " " << one.ping_max_out;
    lines.push_back(line.str());
  }
}

template <typename Subscription>
void AddSubscriptions(const std::vector<Subscription>& subscriptions, Lines& lines) {
  for (const Subscription& one : subscriptions) {
    std::ostringstream line;
    const auto& state = one.state;
    line << "subscription " << state.id << " " << state.client_id << " " << state.queue_group << " "
         << state.inbox << " " << state.ack_inbox << " " << state.max_in_flight << " "
         << state.ack_wait_s << " " << state.durable_name << " " << state.last_sent << " "
         << state.is_durable << state.is_closed;
    for (const uint64_t sequence : one.pending) line << " " << sequence;
    lines.push_back(line.str());
  }
}

template <typename Message>
std::string LineOf(const Message& message, uint64_t sequence, bool has_data, ByteView data) {
  return "message " + std::to_string(sequence) + " " + std::to_string(message.timestamp_ns) + " " +
         message.subject + " " + message.reply + " " + (has_data ? ToHex(data) : "none");
}

// One store, for one look at it.
class Readers : store::FileStoreFixture {
 public:
  // Whether the store has no damage.
  bool Check(const std::filesystem::path& store) {
    Load(store);
    options_.assume_adjacent = false;  // else it may take one message for another, as 0.25.6 does
    limits_ = {.max_channels = 0, .all = {0, 0, 0, 0, 0}, .per_channel = {}};
    auto found = Inspect(files_, "d", {}, {options_.crc_polynomial});
    EXPECT_TRUE(found.ok()) << store;
    bool is_whole = found.value().damage.empty() && found.value().other_files.empty();
    for (Channel& channel : found.value().channels) {
      // A server goes by the index: what a kill kept out of it is not there.
      std::erase_if(channel.messages, [&](const StoredMessage& message) {
        is_whole = is_whole && message.index != IndexState::kDiffers;
        return message.index == IndexState::kMissing;
      });
    }
    const Lines inspected = ByInspector(found.value());
    const Status opened = TryOpen();
    if (!is_whole) return false;
    EXPECT_TRUE(opened.ok()) << store << ": " << opened.message();
    EXPECT_EQ(ByReference(found.value()), inspected) << store;
    EXPECT_EQ(state_.channels.size(), found.value().channels.size()) << store;
    return true;
  }

 private:
  void Load(const std::filesystem::path& store) {
    ATREST_CHECK(files_.MakeDirectories("d").ok());
    for (const auto& entry : std::filesystem::recursive_directory_iterator(store)) {
      const std::string name = std::filesystem::relative(entry.path(), store).generic_string();
      if (entry.is_directory()) ATREST_CHECK(files_.MakeDirectories("d/" + name).ok());
      if (entry.is_regular_file()) SetFile(name, AsBytes(ReadDisk(entry.path())));
    }
    // A scenario may ask for another polynomial.
    const auto scenario = nlohmann::json::parse(ReadDisk(store.parent_path() / "scenario.json"),
                                                nullptr, /*allow_exceptions=*/false);
    if (!scenario.is_object()) return;
    for (const auto& step : scenario["steps"]) {
      if (!step.contains("start")) continue;
      options_.crc_polynomial = step["start"].value("crc_polynomial", options_.crc_polynomial);
    }
  }

  Lines ByInspector(const Inspection& found) {
    Lines lines;
    if (found.server) lines.push_back(LineOf(*found.server));
    AddClients(found.clients, lines);
    for (const Channel& channel : found.channels) {
      lines.push_back(channel.name + " " + std::to_string(channel.messages.size()));
      AddSubscriptions(channel.subscriptions, lines);
      for (const StoredMessage& message : channel.messages) {
        FileSource file(files_, "d/" + stores::SliceName(channel.name, message.place.slice,
                                                         stores::kDataSuffix));
        lines.push_back(LineOf(message, message.place.sequence, message.data_size.has_value(),
                               DataOf(file, message)));
      }
    }
    return lines;
  }

  // All that it has, by its own count, if FOUND names the sequences.
  Lines ByReference(const Inspection& found) {
    Lines lines;
    if (!state_.server.cluster_id.empty()) lines.push_back(LineOf(state_.server));
    AddClients(state_.clients, lines);
    for (const Channel& channel : found.channels) {
      const auto recovered = state_.channels.find(channel.name);
      if (recovered == state_.channels.end()) continue;
      store::MessageStore& messages = *recovered->second.channel->messages;
      lines.push_back(channel.name + " " + std::to_string(messages.Counts().count));
      AddSubscriptions(recovered->second.subscriptions, lines);
      for (const StoredMessage& message : channel.messages) {
        const uint64_t sequence = message.place.sequence;
        const auto read = messages.Lookup(sequence);
        if (!read.ok() || read.value() == nullptr) continue;
        lines.push_back(LineOf(*read.value(), sequence, read.value()->data.has_value(),
                               read.value()->payload()));
      }
    }
    return lines;
  }
};

TEST(ReadersAgreeTest, OnEveryStore) {
  const char* folder = std::getenv("ATREST_STORES");
  size_t whole = 0;
  size_t damaged = 0;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(folder != nullptr ? folder : "fixtures")) {
    if (entry.path().filename() != "store" || !exists(entry.path() / "server.dat")) continue;
    ++(Readers().Check(entry.path()) ? whole : damaged);
  }
  std::cout << whole << " stores without damage, " << damaged << " with\n";
  EXPECT_GE(whole, 10U);
  EXPECT_LE(damaged, whole);
}

}  // namespace
}  // namespace atrest::inspect
