#include "harness/tools/rescue/stan/rescue.h"

#include <algorithm>
#include <set>

#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/inspect.h"
#include "harness/tools/common/stan/slice_writer.h"
#include "harness/tools/rescue/stan/journals.h"
#include "harness/tools/rescue/stan/one_key.h"
#include "harness/tools/rescue/stan/record_reader.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using inspect::Channel;
using inspect::StoredMessage;
using stores::Subscription;

constexpr size_t kRangesMax = 10;  // that are named

// What a message of one copy is good for.
constexpr int kUseless = 0;
constexpr int kLocked = 1;  // whole, and opened by no given key
constexpr int kWhole = 2;

const Channel* Find(const inspect::Inspection& found, const std::string& name) {
  const auto channel = std::ranges::find(found.channels, name, &Channel::name);
  return channel == found.channels.end() ? nullptr : &*channel;
}

Status ReadsOtherwise(const std::string& channel) {
  return {Code::kCorrupt, "verification of the new copy of " + channel + " failed"};
}

bool HasOpened(const Channel& channel) {
  return std::ranges::any_of(
      channel.messages, [](const StoredMessage& message) { return !message.opened_by.empty(); });
}

// A seal holds more than a checksum does.
int WorthOf(const StoredMessage& message, const std::string& channel, bool has_opened) {
  if (message.subject != channel || message.place.sequence == 0) return kUseless;
  if (!message.opened_by.empty()) return kWhole;
  if (!message.crc_ok) return kUseless;
  if (!message.cipher) return kWhole;
  // Where keys open the others, a server would stop at this one.
  return has_opened ? kUseless : kLocked;
}

std::string Ranges(const std::vector<uint64_t>& sequences) {
  std::string text;
  size_t ranges = 0;
  for (size_t i = 0; i < sequences.size();) {
    size_t end = i + 1;
    while (end < sequences.size() && sequences[end] == sequences[end - 1] + 1) ++end;
    if (++ranges > kRangesMax) return text + " and more";
    text += (i == 0 ? "" : ", ") + std::to_string(sequences[i]);
    if (end > i + 1) text += " to " + std::to_string(sequences[end - 1]);
    i = end;
  }
  return text;
}

// Of several copies of a subscription, the one that came furthest.
bool IsFurther(const Subscription& a, const Subscription& b) {
  if (a.state.last_sent != b.state.last_sent) return a.state.last_sent > b.state.last_sent;
  return a.pending.size() < b.pending.size();
}

std::string NameOf(const Subscription& subscription) {
  const stores::SubscriptionState& state = subscription.state;
  std::string name = state.durable_name.empty() ? state.queue_group : state.durable_name;
  if (name.empty()) name = std::to_string(state.id);
  return state.client_id.empty() ? name : name + " of " + state.client_id;
}

}  // namespace

std::vector<stores::Secret> StanRescue::Keys() const {
  std::vector<stores::Secret> keys;
  for (const stores::NamedKey& key : request_.keys) keys.push_back(key.key);
  return keys;
}

Result<inspect::Inspection> StanRescue::Look(env::FileSystem& files,
                                             const std::string& directory) const {
  inspect::InspectOptions options;
  options.crc_polynomial = request_.crc_polynomial;
  options.workers = request_.workers;
  return inspect::Inspect(files, directory, Keys(), options);
}

// A channel's name is in its messages, and in the keys that open them. The folder may have another.
Status StanRescue::FindRenamed(Copy& copy) const {
  for (Channel& channel : copy.found.channels) {
    if (channel.messages.empty()) continue;
    const std::string name = channel.messages.front().subject;
    const bool is_renamed =
        name != channel.name && !name.empty() && name.find('/') == std::string::npos &&
        std::ranges::all_of(channel.messages,
                            [&](const StoredMessage& message) { return message.subject == name; });
    if (!is_renamed || Find(copy.found, name) != nullptr) continue;
    copy.folders[name] = channel.name;
    ATREST_TRY(OpenAs(copy, name, channel));
    channel.name = name;
  }
  return Status();
}

Status StanRescue::OpenAs(const Copy& copy, const std::string& name, Channel& channel) const {
  stores::ChannelKeys keys(Keys(), name);
  RecordReader reader(given_, copy.directory + "/" + channel.name);
  for (StoredMessage& message : channel.messages) {
    ATREST_ASSIGN(const ByteView record, reader.Read(message));
    const auto decoded = stores::DecodeMessage(record);
    if (!decoded.ok()) continue;
    StoredMessage anew;
    anew.place = message.place;
    anew.record_size = message.record_size;
    anew.subject = message.subject;
    anew.reply = message.reply;
    anew.timestamp_ns = message.timestamp_ns;
    anew.data_size = message.data_size;
    anew.crc_ok = message.crc_ok;
    anew.index = message.index;
    keys.Look(decoded.value().data, false, anew);
    message = std::move(anew);
  }
  return Status();
}

Status StanRescue::WriteJournals() {
  std::map<std::string, stores::ClientInfo> clients;
  const stores::ServerInfo* server = nullptr;
  for (const Copy& copy : copies_) {
    if (server == nullptr && copy.found.server) server = &*copy.found.server;
    for (const stores::ClientInfo& client : copy.found.clients) clients.emplace(client.id, client);
  }
  std::vector<stores::ClientInfo> all;
  for (const auto& [id, client] : clients) all.push_back(client);
  ATREST_TRY(out_.Put(stores::kClientsFile, ClientsFile(all, checksum_)));
  if (server != nullptr) return out_.Put(stores::kServerFile, ServerFile(*server, checksum_));
  report_.next.push_back(
      "server.dat could not be read, so the server will create a new one. Start it with its "
      "previous cluster ID (-cluster_id), or clients will not find it.");
  return Status();
}

std::map<uint64_t, StanRescue::Candidate> StanRescue::MessagesOf(const std::string& name,
                                                                 Rescued& outcome) {
  std::map<uint64_t, Candidate> best;
  std::set<uint64_t> lost;
  std::set<uint64_t> sealed;  // whole, with a key that was not given
  uint64_t locked = 0;
  for (const Copy& copy : copies_) {
    const Channel* channel = Find(copy.found, name);
    if (channel == nullptr) continue;
    const bool has_opened = HasOpened(*channel);
    for (const StoredMessage& message : channel->messages) {
      const int worth = WorthOf(message, name, has_opened);
      if (worth == kUseless && WorthOf(message, name, false) == kLocked)
        sealed.insert(message.place.sequence);
      Candidate& known = best.try_emplace(best.end(), message.place.sequence)->second;
      // In one copy a later record replaces an earlier one, as servers have it.
      const bool is_newer = known.copy == &copy && worth == known.worth;
      if (worth > known.worth || is_newer) known = {&copy, &message, worth};
    }
    for (const stores::Slice& slice : channel->slices)
      lost.insert(slice.lost.begin(), slice.lost.end());
  }
  for (auto one = best.begin(); one != best.end();) {
    if (one->second.worth == kUseless) {
      lost.insert(one->first);
      one = best.erase(one);
    } else {
      if (one->second.worth == kLocked) ++locked;
      ++one;
    }
  }
  std::vector<uint64_t> missing;
  for (const uint64_t sequence : lost) {
    if (sequence != 0 && !best.contains(sequence)) missing.push_back(sequence);
  }
  // What is between two messages was there: servers leave no gap.
  uint64_t last = 0;
  for (const auto& [sequence, candidate] : best) {
    constexpr uint64_t kGapMax = 1 << 20;
    for (uint64_t at = last + 1; last != 0 && at < sequence && at - last < kGapMax; ++at) {
      if (!lost.contains(at)) missing.push_back(at);
    }
    last = sequence;
  }
  std::ranges::sort(missing);
  if (!missing.empty()) {
    outcome.lost.push_back(std::to_string(missing.size()) +
                           (missing.size() == 1 ? " message" : " messages") + ", sequence " +
                           Ranges(missing));
  }
  std::erase_if(sealed, [&](uint64_t sequence) { return best.contains(sequence); });
  if (!sealed.empty()) {
    outcome.lost.push_back(
        std::to_string(sealed.size()) +
        " of these are intact but were left out, because none of the given keys decrypts them and "
        "a server would stop delivering there. Run the command again with their key as well, or "
        "read them with `atrest export --as-stored`");
  }
  if (locked > 0) {
    outcome.to_check.push_back("none of the given keys decrypts " + std::to_string(locked) +
                               " of the messages; they were copied unchanged");
  }
  return best;
}

void StanRescue::SayDamage(const std::string& name, Rescued& outcome) const {
  constexpr size_t kPlacesMax = 50;
  for (const Copy& copy : copies_) {
    const std::string folder = copy.FolderOf(name) + "/";
    if (folder != name + "/" && Find(copy.found, name) != nullptr)
      outcome.mended.push_back("restored the name of the channel directory, which was " +
                               copy.FolderOf(name));
    for (const std::string& file : given_.wrong()) {
      if (file.starts_with(copy.directory + "/" + folder))
        outcome.mended.push_back("corrected the invalid format version in " + file);
    }
    for (const auto& [taken_for, file] : given_.renamed()) {
      if (file.starts_with(copy.directory + "/" + folder))
        outcome.mended.push_back("read " + file + " as " + taken_for);
    }
    for (const std::string& other : copy.found.other_files) {
      if (other.starts_with(folder + stores::kSlicePrefix)) {
        outcome.lost.push_back(other +
                               " was skipped because a server never uses such a file name. If it "
                               "holds messages, rename it to msgs.NUMBER.dat and try again");
      }
    }
    for (const inspect::Damage& damage : copy.found.damage) {
      if (!damage.file.starts_with(folder) || outcome.mended.size() >= kPlacesMax) continue;
      outcome.mended.push_back((copies_.size() > 1 ? copy.directory + "/" : "") + damage.file +
                               " at byte " + std::to_string(damage.offset) + ": " + damage.why);
    }
  }
}

// Only the index knows whether what was cut off had been acked, and a start that fails removes it.
void StanRescue::SayOfCutEnd(const std::string& name, uint64_t last, Rescued& outcome) const {
  for (const Copy& copy : copies_) {
    const Channel* channel = Find(copy.found, name);
    if (channel == nullptr || channel->slices.empty()) continue;
    const stores::Slice& slice = channel->slices.back();
    const uint64_t own = channel->messages.empty() ? 0 : channel->messages.back().place.sequence;
    const std::string file =
        stores::SliceName(copy.FolderOf(name), slice.number, stores::kDataSuffix);
    const bool is_cut = std::ranges::any_of(copy.found.damage, [&](const inspect::Damage& damage) {
      return damage.file == file && damage.kind == stores::DamageKind::kTruncated;
    });
    if (!is_cut || slice.index_records > 0 || own < last) continue;
    outcome.to_check.push_back("the file is truncated after message " + std::to_string(last) +
                               ", and there is no index to show how many messages are missing");
    return;
  }
}

// Where no copy has a whole journal, a position may be older than the last one.
void StanRescue::SayOfSubscriptions(const std::string& name, Rescued& outcome) const {
  std::string why;
  for (const Copy& copy : copies_) {
    const std::string file = copy.FolderOf(name) + "/" + stores::kSubscriptionsFile;
    const Channel* channel = Find(copy.found, name);
    if (channel == nullptr) continue;
    const auto damage = std::ranges::find(copy.found.damage, file, &inspect::Damage::file);
    const bool is_void =  // as after a loss of power: zeros alone
        channel->subscriptions.empty() && given_.wrong().contains(copy.directory + "/" + file);
    if (damage != copy.found.damage.end()) {
      why = file + " is damaged (" + damage->why + ")";
    } else if (is_void) {
      why = file + " is damaged (nothing in it can be read)";
    } else if (given_.Exists(copy.directory + "/" + file)) {
      return;
    } else if (why.empty()) {
      why = file + " is missing";
    }
  }
  if (!why.empty()) {
    outcome.lost.push_back("subscriptions may be missing or have outdated positions, because " +
                           why);
  }
}

Status StanRescue::WriteSubscriptions(const std::string& name, Rescued& outcome) {
  std::map<uint64_t, const Subscription*> best;
  for (const Copy& copy : copies_) {
    const Channel* channel = Find(copy.found, name);
    if (channel == nullptr) continue;
    for (const Subscription& subscription : channel->subscriptions) {
      const Subscription*& known = best[subscription.state.id];
      if (known == nullptr || IsFurther(subscription, *known)) known = &subscription;
    }
  }
  SayOfSubscriptions(name, outcome);
  std::vector<Subscription> all;
  for (const auto& [id, subscription] : best) {
    all.push_back(*subscription);
    stores::FoundConsumer& consumer = outcome.consumers.emplace_back();
    consumer.stream = name;
    consumer.name = NameOf(*subscription);
    consumer.delivered = subscription->state.last_sent;
    consumer.pending = subscription->pending.size();
    consumer.acknowledged =
        subscription->pending.empty() ? consumer.delivered : *subscription->pending.begin() - 1;
  }
  return out_.Put(name + "/" + stores::kSubscriptionsFile, SubscriptionsFile(all, checksum_));
}

Status StanRescue::WriteSlice(const std::string& name, NewSlice& slice) const {
  OneKey one_key(Keys(), standing_, name);
  SliceWriter writer(checksum_, slice.bytes);
  std::map<const Copy*, RecordReader> readers;
  for (const Copy& copy : copies_)
    readers.try_emplace(&copy, given_, copy.directory + "/" + copy.FolderOf(name));
  Bytes record;
  for (const Candidate& candidate : std::exchange(slice.messages, {})) {
    const StoredMessage& message = *candidate.message;
    ATREST_ASSIGN(const ByteView stored, readers.at(candidate.copy).Read(message));
    record.assign(stored.begin(), stored.end());
    ATREST_ASSIGN(const bool is_anew, one_key.Bring(message, record));
    slice.is_sealed_anew |= is_anew;
    writer.Add(message.place.sequence, message.timestamp_ns, record);
    slice.sum = stores::Sha256({slice.sum, record});
  }
  return writer.Put(out_, name, slice.number).status();
}

Status StanRescue::WriteMessages(const std::string& name,
                                 const std::map<uint64_t, Candidate>& messages) {
  std::vector<NewSlice>& slices = written_[name];
  SliceCutter cutter;
  for (const auto& [sequence, candidate] : messages) {
    const uint64_t size = candidate.message->record_size;
    if (cutter.Begins(sequence, size)) slices.push_back({slices.size() + 1});
    slices.back().messages.push_back(candidate);
    slices.back().bytes += stores::kFrameHeaderBytes + size;
    for (const auto by : candidate.message->opened_by) ++opened_[request_.keys[by - 1].name];
  }
  ATREST_TRY(request_.workers.ForEachFile(SizesOf(slices),
                                          [&](size_t i) { return WriteSlice(name, slices[i]); }));
  is_sealed_anew_ |= std::ranges::any_of(slices, &NewSlice::is_sealed_anew);
  return Status();
}

std::vector<uint64_t> StanRescue::SizesOf(const std::vector<NewSlice>& slices) {
  std::vector<uint64_t> sizes(slices.size());
  std::ranges::transform(slices, sizes.begin(), &NewSlice::bytes);
  return sizes;
}

Status StanRescue::WriteChannel(const std::string& name) {
  Rescued& outcome = report_.streams.emplace_back();
  outcome.name = name;
  const auto messages = MessagesOf(name, outcome);
  ATREST_TRY(WriteMessages(name, messages));
  const uint64_t last = messages.empty() ? 0 : messages.rbegin()->first;
  outcome.messages = messages.size();
  ATREST_TRY(WriteSubscriptions(name, outcome));
  uint64_t sent = 0;
  for (const stores::FoundConsumer& consumer : outcome.consumers)
    sent = std::max(sent, consumer.delivered);
  // A number that was given is not given again: who had that message would never get the new one.
  if (sent > last) {
    SliceWriter writer(checksum_, 0);
    writer.AddEmpty(sent, messages.empty() ? 0 : messages.at(last).message->timestamp_ns, name);
    ATREST_TRY(writer.Put(out_, name, written_[name].size() + 1).status());
    outcome.lost.push_back("the end of the channel, up to message " + std::to_string(sent) +
                           ". An empty message with that sequence number was added so that the "
                           "server does not reuse the lost numbers");
  }
  outcome.is_written = true;
  SayDamage(name, outcome);
  SayOfCutEnd(name, last, outcome);
  return Status();
}

Status StanRescue::VerifySlice(const Channel& channel, const NewSlice& slice) const {
  RecordReader reader(files_, out_.path() + "/" + channel.name);
  stores::Digest32 sum{};
  auto message = std::ranges::partition_point(
      channel.messages, [&](const StoredMessage& it) { return it.place.slice < slice.number; });
  for (; message != channel.messages.end() && message->place.slice == slice.number; ++message) {
    ATREST_ASSIGN(const ByteView record, reader.Read(*message));
    sum = stores::Sha256({sum, record});
  }
  return sum == slice.sum ? Status() : ReadsOtherwise(channel.name);
}

Status StanRescue::Verify() const {
  const auto found = Look(files_, out_.path());
  ATREST_TRY(found.status());
  if (!found.value().damage.empty()) {
    const inspect::Damage& damage = found.value().damage.front();
    return Status(Code::kCorrupt,
                  "verification of the new store failed: " + damage.file + ": " + damage.why);
  }
  for (const auto& written : written_) {
    const Channel* channel = Find(found.value(), written.first);
    if (channel == nullptr) return ReadsOtherwise(written.first);
    ATREST_TRY(request_.workers.ForEachFile(SizesOf(written.second), [&](size_t i) {
      return VerifySlice(*channel, written.second[i]);
    }));
  }
  return Status();
}

Result<Report> StanRescue::Run() {
  report_.what = request_.directories.size() == 1
                     ? "a NATS Streaming file store"
                     : std::to_string(request_.directories.size()) + " NATS Streaming file stores";
  report_.opened = "message";
  std::set<std::string> channels;
  for (const std::string& directory : request_.directories) {
    auto found = Look(given_, directory);
    ATREST_TRY(found.status());
    Copy& copy = copies_.emplace_back(Copy{directory, std::move(found).value(), {}});
    ATREST_TRY(FindRenamed(copy));
    if (standing_ == 0) standing_ = NewestKeyOf(copy.found);
    for (const Channel& channel : copy.found.channels) channels.insert(channel.name);
  }
  for (const std::string& name : channels) ATREST_TRY(WriteChannel(name));
  report_.keys = UsesOf(request_.keys, opened_);
  if (!report_.has_any()) return std::move(report_);
  ATREST_TRY(WriteJournals());
  copies_.clear();  // the look at what was written takes as much memory again
  ATREST_TRY(Verify());
  report_.next.push_back(
      "Start the server with `-store file`, and set -dir to the new directory. Keep the same "
      "key and options.");
  if (is_sealed_anew_) {
    report_.next.push_back("The key to use is " + request_.keys[standing_ - 1].name +
                           ", which decrypts the newest message. Messages that had other keys were "
                           "re-encrypted with it.");
  }
  return std::move(report_);
}

}  // namespace atrest::rescue
