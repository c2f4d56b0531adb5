#include "harness/tools/restore/followers.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/settings.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/common/deletion_advice.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/restore/transfer.h"
#include "reference/base/assign.h"

namespace atrest::restore {
namespace {

using stores::jetstream::Origin;

constexpr char kHowToAvoidRepeats[] =
    ". To avoid that, restore both streams in one run with --replicas 1, and add replicas once a "
    "new message has been copied from each origin";

std::vector<Origin> OwnOriginsOf(const nlohmann::json& config) {
  std::vector<Origin> origins = stores::jetstream::OriginsOf(JsonText(config));
  std::erase_if(origins, [](const Origin& origin) { return !origin.api.empty(); });
  return origins;
}

// The API does not show the position of a source, but the headers of its messages do.
Status AskPositions(client::Connection& connection, const std::string& stream,
                    const client::StreamState& state, std::vector<Origin>& origins) {
  constexpr uint64_t kMessagesAskedMax = 1000;
  const auto is_open = [](const Origin& origin) { return origin.position == 0; };
  const uint64_t span = state.messages == 0 ? 0 : state.last - state.first + 1;
  for (uint64_t i = 0; i < std::min(span, kMessagesAskedMax); ++i) {
    if (std::ranges::none_of(origins, is_open)) break;
    ATREST_ASSIGN(const client::StreamMessage stored,
                  client::MessageOf(connection, stream, {{"seq", state.last - i}}));
    stores::FoundMessage message;
    message.header = AsBytes(stored.headers);
    for (Origin& origin : origins) {
      if (is_open(origin)) origin.NoteCopied(message);
    }
  }
  return {};
}

// A mirror must keep the sequences of its own origin, so that one is raised in its place. Returns
// null if that stream is not being restored, or takes no new messages.
backup::StreamImage* ImageToRaise(std::string name, const ImagesByName& images) {
  for (size_t steps = 0; steps < images.size(); ++steps) {
    const auto found = images.find(name);
    if (found == images.end()) break;
    const nats::StreamSettings settings(found->second->config);
    if (settings.is_sealed()) break;
    if (!settings.is_mirror()) return found->second;
    const std::vector<Origin> origins = OwnOriginsOf(settings.json());
    if (origins.empty()) break;
    name = origins.front().stream;
  }
  return nullptr;
}

// All origins of IMAGE, also the external ones.
std::vector<Origin> PositionsOf(const backup::StreamImage& image) {
  std::vector<Origin> origins = stores::jetstream::OriginsOf(JsonText(image.config));
  if (origins.empty()) return {};
  const rescue::StreamCopy& newest = *std::ranges::max(
      image.source->copies, {}, [](const auto* copy) { return copy->contents.last.sequence; });
  const rescue::WrittenStream& contents = image.source->contents;
  FindPositions({newest.store->tree, newest.folder, newest.files}, newest.contents.tail.get(),
                contents.messages, {contents.last_sequence, contents.last_time_ns}, origins);
  // A stream whose messages all come from one origin knows the time even after it was emptied.
  if (origins.size() == 1 && origins.front().copied_ns == 0 && !image.config.contains("subjects"))
    origins.front().copied_ns = contents.last_time_ns;
  return origins;
}

// Returns 0 if OBJECT has no such time.
int64_t TimeMember(const nlohmann::json& object, const char* name) {
  const auto time = selection::ParseTime(client::TextOf(object, name), 0);
  return time.ok() ? time.value() : 0;
}

// Whether the stream of INFO may hold a message that was copied from ORIGIN.
bool MayHoldCopied(const nlohmann::json& info, const Origin& origin) {
  const client::StreamState state = client::StateIn(info);
  return state.messages > 0 && state.first <= origin.position &&
         (origin.copied_ns == 0 ||
          TimeMember(client::PartOf(info, "state"), "first_ts") <= origin.copied_ns);
}

// Whether the stream of INFO is a restored copy of the one that FOLLOWER has copied. In doubt it is
// not, because a source that goes on in the middle of another stream would skip messages.
bool IsRestoredOrigin(const nlohmann::json& info, const Follower& follower) {
  const Origin& origin = follower.origin;
  const std::string created = follower.origin_created.value_or("");
  if (!created.empty() && !origin.IsReplacedBy(created)) return true;
  const bool has_messages_from_before_creation =
      TimeMember(client::PartOf(info, "state"), "first_ts") < TimeMember(info, "created");
  return origin.copied_ns != 0 && MayHoldCopied(info, origin) &&
         (follower.origin_created || has_messages_from_before_creation);
}

}  // namespace

std::map<std::string, size_t> DepthsOf(const ImagesByName& images) {
  constexpr size_t kChainMax = 16;  // Sources can also form a cycle.
  std::map<std::string, size_t> depths;
  std::vector<std::pair<std::string, std::string>> links;
  for (const auto& [name, image] : images) {
    for (const Origin& origin : OwnOriginsOf(image->config)) {
      if (images.contains(origin.stream)) links.emplace_back(name, origin.stream);
    }
  }
  for (size_t round = 0; round < kChainMax; ++round) {
    for (const auto& [name, origin] : links) {
      const size_t below = depths[origin];
      depths[name] = std::max(depths[name], below + 1);
    }
  }
  return depths;
}

std::vector<Follower> FollowerOf(const backup::StreamImage& image, const ImagesByName& images) {
  std::vector<Follower> followers;
  for (Origin& origin : PositionsOf(image)) {
    const auto restored = images.find(origin.stream);
    if (!origin.api.empty() || (origin.position == 0 && restored == images.end())) continue;
    Follower& follower = followers.emplace_back(Follower{image.name, std::move(origin)});
    if (restored != images.end()) follower.origin_created = restored->second->created;
  }
  return followers;
}

Status ForgetOldIdentities(client::Connection& connection, backup::StreamImage& image,
                           std::vector<Follower>& follows) {
  std::vector<Origin> origins;
  for (Follower& follower : follows) {
    Origin& own = follower.origin;
    if (own.identity.empty()) continue;
    ATREST_ASSIGN(const client::Answered info,
                  AskUntilAnswered(connection, "STREAM.INFO." + own.stream));
    if (!info.ok() || !own.IsReplacedBy(client::TextOf(info.body, "created")) ||
        !IsRestoredOrigin(info.body, follower)) {
      continue;
    }
    own.identity.clear();
    if (origins.empty()) origins = PositionsOf(image);
  }
  if (origins.empty()) return {};
  for (Origin& origin : origins) {
    for (const Follower& follower : follows) {
      if (follower.origin.label == origin.label && follower.origin.filters == origin.filters)
        origin = follower.origin;
    }
  }
  image.sources_state = EncodeSourcesState(origins, image.last_sequence);
  return {};
}

std::string CheckFollower(const Follower& follower, const backup::StreamImage& origin,
                          const nlohmann::json& info) {
  const Origin& copied = follower.origin;
  if (copied.is_mirrored) return "";
  const std::string created = client::TextOf(info, "created");
  const bool may_repeat = copied.position > 0
                              ? copied.IsReplacedBy(created) && MayHoldCopied(info, copied)
                              : client::StateIn(info).messages > 0 && created != origin.created;
  if (!may_repeat && !nats::StreamSettings(origin.config).is_replicated()) return "";
  return "it has a new creation time, so the sourcing stream " + follower.name +
         " copies it again from its beginning, now or after a restart, and can get messages twice" +
         kHowToAvoidRepeats;
}

Result<std::vector<Follower>> FollowersOnServer(client::Connection& connection,
                                                const ImagesByName& images) {
  ATREST_ASSIGN(const client::Answered list, client::ListAll(connection, "STREAM.LIST", "streams"));
  if (!list.ok()) return list.refusal("listing the streams");
  std::set<std::string> present;
  for (const nlohmann::json& info : client::PartOf(list.body, "streams"))
    present.insert(client::TextOf(client::PartOf(info, "config"), "name"));
  std::vector<Follower> followers;
  for (const nlohmann::json& info : client::PartOf(list.body, "streams")) {
    const std::string name = client::TextOf(client::PartOf(info, "config"), "name");
    const client::StreamState state = client::StateIn(info);
    std::vector<Origin> origins = OwnOriginsOf(client::PartOf(info, "config"));
    std::erase_if(origins, [&](const Origin& origin) {
      return !images.contains(origin.stream) || present.contains(origin.stream);
    });
    if (!origins.empty() && origins.front().is_mirrored) {
      origins.front().NoteEndOfMirror({state.last, 0});
    } else {
      ATREST_TRY(AskPositions(connection, name, state, origins));
    }
    for (Origin& origin : origins) {
      if (state.last > 0) followers.push_back({name, std::move(origin)});
    }
  }
  return followers;
}

std::map<std::string, std::string> RaiseOrigins(const std::vector<Follower>& followers,
                                                const ImagesByName& images) {
  std::map<std::string, std::string> notes;
  const auto raise = [&](const std::string& origin, uint64_t position, const std::string& who) {
    backup::StreamImage* image = ImageToRaise(origin, images);
    if (image == nullptr || image->last_sequence >= position) return;
    image->last_sequence = position;
    notes[image->name] =
        "its last sequence was raised from " +
        std::to_string(image->source->contents.last_sequence) + " to " + std::to_string(position) +
        ", because " + who +
        " had copied it that far and would skip new messages. It lacks the messages in between";
  };
  for (const Follower& follower : followers) {
    raise(follower.origin.stream, follower.origin.position,
          (follower.origin.is_mirrored ? "the mirror " : "the sourcing stream ") + follower.name);
  }
  // The analysis also knows the followers in other accounts, and those that were not chosen.
  for (const auto& [name, image] : images) {
    for (const rescue::StreamCopy* copy : image->source->copies) {
      for (const analysis::Finding& finding : copy->findings) {
        if (finding.id != analysis::ids::kCopyAheadOfOrigin || name != image->source->name)
          continue;
        raise(name, copy->contents.last.sequence + finding.messages, "a mirror or sourcing stream");
      }
    }
  }
  return notes;
}

Result<std::string> CheckOrigin(client::Connection& connection, const Follower& follower,
                                const backup::StreamImage& image, bool notices_replaced) {
  const Origin& origin = follower.origin;
  ATREST_ASSIGN(const client::Answered info,
                AskUntilAnswered(connection, "STREAM.INFO." + origin.stream));
  if (info.error == client::kStreamNotFound) return std::string();
  if (!info.ok()) return info.refusal("stream " + origin.stream);
  const nats::StreamSettings settings(client::PartOf(info.body, "config"));
  const uint64_t last = client::StateIn(info.body).last;
  if (notices_replaced && origin.IsReplacedBy(client::TextOf(info.body, "created"))) {
    if (!MayHoldCopied(info.body, origin)) return std::string();
    return "its origin " + origin.stream +
           " has another creation time than the stream that it has copied, so it copies " +
           origin.stream + " again from its beginning, and can get messages twice";
  }
  // The leader of a restored replicated origin shows the old creation time only until it restarts,
  // and the other replicas of a sourcing stream take the old one from the headers of its messages.
  const bool changes_later = follower.origin_created && settings.is_replicated();
  const bool replicas_remember =
      !image.sources_state.empty() && nats::StreamSettings(image.config).is_replicated();
  if (notices_replaced && !origin.is_mirrored && (changes_later || replicas_remember)) {
    return "the cluster has given its origin " + origin.stream +
           " a new creation time. After a restart or a change of leader, it copies " +
           origin.stream + " again from its beginning, and gets messages twice" +
           kHowToAvoidRepeats;
  }
  if (last >= origin.position || settings.is_mirror() || settings.is_sealed()) return std::string();
  return "it has copied its origin " + origin.stream + " up to sequence " +
         std::to_string(origin.position) + ", but on the server that stream ends at " +
         std::to_string(last) + ", so it can skip new messages. `atrest restore` of a backup of " +
         origin.stream + " raises its last sequence. For that, stop its publishers, " +
         advice::SaveAndDelete(origin.stream);
}

}  // namespace atrest::restore
