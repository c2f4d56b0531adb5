#include "harness/conformance/judge/model/jetstream/model.h"

#include <algorithm>
#include <utility>

namespace atrest::oracle {
namespace {

constexpr char kDefaultCipher[] = "CHACHA";

// The copy that is put in place of the whole store; null for another change.
const std::string* RestoredOf(const scenario::TamperOperation& operation) {
  const auto* restore = std::get_if<scenario::RestoreCopy>(&operation);
  return restore != nullptr && restore->file == "." ? &restore->name : nullptr;
}

// What its configuration file says of JetStream itself is not read here.
bool HasOwnSection(const scenario::Settings& settings) {
  return settings.config && settings.config->find("jetstream") != std::string::npos;
}

}  // namespace

std::vector<Finding> JetstreamModel::Observe(const scenario::Action& action,
                                             const verdict::Observation& seen) {
  findings_.clear();
  if (const auto* wait = std::get_if<scenario::Wait>(&action)) now_ms_ += wait->ms;
  if (const auto* tamper = std::get_if<scenario::Tamper>(&action)) Follow(*tamper);
  if (is_silent_) return {};
  if (const auto* start = std::get_if<scenario::Start>(&action)) {
    Follow(*start, std::get<verdict::Started>(seen.outcome));
  } else if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
    Follow(*publish, std::get<verdict::Published>(seen.outcome));
  } else if (const auto* read = std::get_if<scenario::Read>(&action)) {
    Follow(*read, std::get<verdict::Read>(seen.outcome));
  } else if (std::holds_alternative<scenario::Stop>(action)) {
    EndRun(false);
  } else if (std::holds_alternative<scenario::Kill>(action)) {
    EndRun(true);
  } else if (const auto* of_stream = std::get_if<scenario::JetstreamStep>(&action)) {
    const auto follow = [&](const auto& step) {
      if constexpr (std::is_same_v<std::decay_t<decltype(step)>, scenario::Fetch>)
        Follow(step, std::get<verdict::Read>(seen.outcome));
      else if constexpr (requires { this->Follow(step, std::string()); })
        Follow(step, std::get<verdict::Answered>(seen.outcome).error);
    };
    std::visit(follow, *of_stream);
  }
  return std::move(findings_);
}

std::vector<StoredStream> JetstreamModel::Stored() const {
  std::vector<StoredStream> stored;
  if (is_silent_) return stored;
  for (const auto& [name, held] : streams_) {
    // Two streams of one name share a folder, so nothing is known of its files.
    if (streams_.count(name) == 1) stored.push_back(held.stream.Stored());
  }
  return stored;
}

JetstreamModel::Sight JetstreamModel::SightOf(const Sealing& sealing) const {
  const auto can_read = [&](const std::string& key) { return readable_.contains(key); };
  if (std::ranges::all_of(sealing.keys, can_read)) return Sight::kOpen;
  return std::ranges::any_of(sealing.keys, can_read) ? Sight::kMaybe : Sight::kShut;
}

// What this start is to what was SEALED so.
JetstreamModel::Change JetstreamModel::ChangeOf(const Sealing& sealed) const {
  if (SightOf(sealed) == Sight::kShut) return Change::kWrongKey;
  if (sealed.keys == std::set<std::string>{""} && !key_.empty()) return Change::kEncryption;
  if (sealed.keys != std::set<std::string>{key_}) return Change::kKey;
  if (sealed.cipher != cipher_) return Change::kCipher;
  return is_upgrade_ ? Change::kUpgrade : Change::kNone;
}

void JetstreamModel::Follow(const scenario::Start& start, const verdict::Started& seen) {
  const scenario::Settings& s = start.settings;
  const auto bytes_of = [&](const auto& name) { return name ? keys_.at(*name) : std::string(); };
  key_ = bytes_of(s.key_option ? s.key_option : s.key_variable);
  cipher_ = key_.empty() ? "" : s.cipher.value_or(kDefaultCipher);
  const std::string previous = bytes_of(s.previous_key);
  readable_ = {""};
  if (!key_.empty()) readable_.insert({key_, previous});
  const bool is_odd = ((s.key_option || s.key_variable) && key_.empty()) || !s.arguments.empty() ||
                      HasOwnSection(s) || (s.cipher && *s.cipher != "AES" && *s.cipher != "CHACHA");
  const bool is_downgrade = has_started_ && !is_older_ && s.server;
  if (is_odd || is_downgrade) {
    may_refuse_ = !is_odd;
    is_silent_ = seen.ok;
    return;
  }
  is_upgrade_ = has_started_ && is_older_ && !s.server;
  may_refuse_ =
      SightOf(store_) != Sight::kOpen || std::ranges::any_of(streams_, [&](const auto& entry) {
        return SightOf(entry.second.sealing) != Sight::kOpen;
      });
  if (!seen.ok && !may_refuse_)
    Say(has_started_ ? ChangeOf(store_) : Change::kNone,
        "the server must start, and refused: " + seen.refusal);
  Seal(store_, seen.ok);
  for (auto& [name, held] : streams_) {
    const Change change = ChangeOf(held.sealing);
    held.change = std::max(held.change, change);
    held.of_consumers = std::max(held.of_consumers, change);
    held.was_upgraded = held.was_upgraded || is_upgrade_;
    held.sight = SightOf(held.sealing);
    Seal(held.sealing, seen.ok);
    held.stream.BeginRun(now_ms_);
  }
  if (!seen.ok) return;
  ForgetAnew();
  has_started_ = true;
  is_older_ = s.server.has_value();
}

// What the server can read is from now on under its own key; where it refused to start, maybe.
void JetstreamModel::Seal(Sealing& sealing, bool has_started) const {
  if (SightOf(sealing) != Sight::kOpen) return;
  if (has_started) sealing = {{key_}, cipher_};
  sealing.keys.insert(key_);
}

// Where a stream can be read again, nothing is known of the one that was made in its place.
void JetstreamModel::ForgetAnew() {
  for (auto entry = streams_.begin(); entry != streams_.end(); ++entry) {
    if (entry->second.sight != Sight::kOpen) continue;
    for (auto next = std::next(entry); next != streams_.end() && next->first == entry->first;) {
      entry->second.stream.AllowMore();
      next = streams_.erase(next);
    }
  }
}

// What is in memory is gone, or comes back from elsewhere.
void JetstreamModel::EndRun(bool is_killed) {
  std::erase_if(streams_, [](const auto& entry) { return entry.second.stream.made().memory; });
  for (auto& [name, held] : streams_) held.stream.EndRun(is_killed, now_ms_);
}

JetstreamModel::Held* JetstreamModel::Find(const std::string& name) {
  Held* found = nullptr;
  const auto [begin, end] = streams_.equal_range(name);
  for (auto entry = begin; entry != end; ++entry) {
    Held& held = entry->second;
    if (held.sight == Sight::kOpen) found = &held;
    if (held.sight == Sight::kMaybe && found == nullptr) found = &held;
  }
  return found;
}

JetstreamModel::Held* JetstreamModel::FindFor(const std::string& subject) {
  for (auto& [name, held] : streams_) {
    if (held.stream.Takes(subject) && Find(name) == &held) return &held;
  }
  return nullptr;
}

void JetstreamModel::Say(Change change, const std::string& wrong) {
  constexpr const char* kRequirements[] = {"J-kept",          "J-upgrade",    "J-encrypt-later",
                                           "J-change-cipher", "J-change-key", "J-wrong-key"};
  findings_.push_back(
      {"model", kRequirements[static_cast<size_t>(change)], verdict::Level::kMust, wrong});
}

void JetstreamModel::Say(const Held& held, Change change, const std::string& wrong) {
  if (wrong.empty()) return;
  const bool is_old = change == Change::kNone && held.was_upgraded;
  Say(is_old ? Change::kUpgrade : change, wrong);
}

// It is gone: no more is said of it.
void JetstreamModel::Lose(const Held& held) {
  const auto found =
      std::ranges::find_if(streams_, [&](const auto& entry) { return &entry.second == &held; });
  streams_.erase(found);
}

void JetstreamModel::Follow(const scenario::Publish& publish, const verdict::Published& seen) {
  Held* held = FindFor(publish.channel);
  if (held == nullptr) return;
  if (held->sight == Sight::kMaybe) {
    if (seen.acked > 0) held->stream.AllowMore();
    return;
  }
  for (size_t i = 0; i < seen.acked; ++i)
    held->stream.Publish(publish.channel, publish.payloads[i], !key_.empty());
  if (seen.acked == publish.payloads.size()) return;
  Say(*held, held->change,
      "a message for " + held->stream.made().stream + " is refused: " + seen.error);
  held->stream.DoubtAll();
}

void JetstreamModel::Follow(const scenario::Read& read, const verdict::Read& seen) {
  Held* held = Find(read.channel);
  if (held == nullptr || held->sight == Sight::kMaybe) return;
  if (!seen.error.empty()) {
    Say(*held, held->change,
        "the stream " + read.channel + " is lost (messages: " +
            std::to_string(held->stream.message_count()) + "): " + seen.error);
    return Lose(*held);
  }
  Say(*held, held->change, held->stream.JudgeRead(read, seen));
  const bool is_whole = read.from == scenario::From::kFirst && seen.deliveries.size() < read.max;
  if (is_whole) held->change = Change::kNone;
}

// Nothing is promised for files that others wrote, except for a whole store that was one before.
void JetstreamModel::Follow(const scenario::Tamper& tamper) {
  for (const scenario::TamperOperation& operation : tamper.operations) {
    const auto* save = std::get_if<scenario::SaveCopy>(&operation);
    const std::string* restored = RestoredOf(operation);
    if (save != nullptr) {
      if (save->file == "." && !is_silent_) copies_[save->name] = {streams_, store_};
    } else if (restored != nullptr && copies_.contains(*restored)) {
      const Copy& copy = copies_.at(*restored);
      streams_ = copy.streams;
      store_ = copy.sealing;
      is_silent_ = false;
    } else {
      is_silent_ = true;
    }
  }
}

void JetstreamModel::Follow(const scenario::MakeStream& made, const std::string& error) {
  Held* held = Find(made.stream);
  if (held != nullptr && held->sight == Sight::kMaybe) return;
  if (held != nullptr) {
    if (!error.empty() && held->stream.made() == made)
      Say(*held, held->change,
          "the stream " + made.stream + ", made as before, is refused: " + error);
    return;
  }
  if (error.empty()) {
    streams_.emplace(made.stream, Held{JetstreamStream(made), {{key_}, cipher_}});
    return;
  }
  const bool may_refuse = std::ranges::any_of(streams_, [&](const auto& entry) {
    const auto takes = [&](const auto& subject) { return entry.second.stream.Takes(subject); };
    return entry.second.sight != Sight::kOpen || std::ranges::any_of(made.subjects, takes) ||
           takes(made.stream);
  });
  if (!may_refuse) Say(Change::kNone, "the stream " + made.stream + " cannot be made: " + error);
}

void JetstreamModel::Follow(const scenario::RemoveStream& removed, const std::string& error) {
  if (error.empty()) streams_.erase(removed.stream);
}

void JetstreamModel::Follow(const scenario::RemoveMessages& removed, const std::string& error) {
  Held* held = Find(removed.stream);
  if (held == nullptr) return;
  if (error.empty() && held->sight == Sight::kOpen) {
    held->stream.Remove(removed.sequences, removed.erase);
  } else {
    held->stream.DoubtRemoval(removed.sequences);
  }
}

void JetstreamModel::Follow(const scenario::Purge& purge, const std::string& error) {
  Held* held = Find(purge.stream);
  if (held == nullptr) return;
  if (error.empty() && held->sight == Sight::kOpen) {
    held->stream.Purge(purge);
  } else {
    held->stream.DoubtAll();
  }
}

void JetstreamModel::Follow(const scenario::MakeConsumer& made, const std::string& error) {
  Held* held = Find(made.stream);
  if (held == nullptr || held->sight != Sight::kOpen) return;
  if (error.empty()) return held->stream.Make(made);
  if (held->stream.HasConsumer(made.consumer)) return;
  Say(*held, held->change,
      "the consumer " + made.consumer + " of " + made.stream + " cannot be made: " + error);
}

void JetstreamModel::Follow(const scenario::AckFetched& acked, const std::string& error) {
  Held* held = Find(acked.stream);
  if (held == nullptr || held->sight != Sight::kOpen) return;
  error.empty() ? held->stream.Ack(acked, now_ms_) : held->stream.DoubtAcks(acked);
}

void JetstreamModel::Follow(const scenario::Fetch& fetch, const verdict::Read& seen) {
  Held* held = Find(fetch.stream);
  if (held == nullptr || held->sight != Sight::kOpen || !held->stream.HasConsumer(fetch.consumer))
    return;
  if (seen.error.empty()) {
    Say(*held, held->of_consumers, held->stream.JudgeFetch(fetch, seen, now_ms_));
    held->of_consumers = Change::kNone;
    return;
  }
  Say(*held, held->of_consumers,
      "the consumer " + fetch.consumer + " of " + fetch.stream + " is lost: " + seen.error);
  held->stream.Forget(fetch.consumer);
}

}  // namespace atrest::oracle
