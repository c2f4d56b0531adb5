#include "harness/tools/rescue/jetstream/consumer_rescue.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

#include "harness/tools/rescue/jetstream/configuration.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::ConsumerFiles;
using stores::jetstream::ConsumerState;

struct Found {
  const StreamCopy* copy = nullptr;
  const ConsumerFiles* files = nullptr;
};

bool IsFurther(const std::optional<ConsumerState>& a, const std::optional<ConsumerState>& b) {
  if (!a || !b) return a.has_value();
  return std::pair(a->acknowledged.stream, a->delivered.stream) >
         std::pair(b->acknowledged.stream, b->delivered.stream);
}

const ConsumerFiles* In(const StreamCopy& copy, const std::string& name) {
  const auto found = std::ranges::find(copy.files.consumers, name, &ConsumerFiles::name);
  return found == copy.files.consumers.end() ? nullptr : &*found;
}

std::string WhyLost(const ConsumerFiles& files) {
  if (files.meta.is_of_other_key)
    return "its configuration is encrypted with a key that no longer exists";
  const bool is_locked = files.meta.key && files.meta.key->cipher && !files.meta.key->opened;
  return is_locked ? "none of the given keys decrypts it"
                   : "its configuration is missing or damaged";
}

// o.dat; null where there is none. The folder can have another name than the consumer: those of
// both lists are in the same order.
const stores::TreeEntry* StateFileOf(const Found& found) {
  const auto at = found.files - found.copy->files.consumers.data();
  const auto folder = std::next(found.copy->folder.consumers.begin(), at);
  return found.copy->folder.Find("obs/" + *folder + "/o.dat");
}

// The bytes of it in clear; nullopt where there are none that can be read.
std::optional<Bytes> StateOf(const Found& found) {
  const auto* file = StateFileOf(found);
  if (file == nullptr || !found.files->state) return std::nullopt;
  auto bytes = found.copy->store->tree.Read(*file, 0);
  if (!bytes.ok()) return std::nullopt;
  const auto& key = found.files->meta.key;
  if (!key) return std::move(bytes).value();
  return key->opened ? stores::jetstream::OpenWithNonce(key->opened->seed, bytes.value())
                     : std::nullopt;
}

}  // namespace

Status ConsumerRescue::Run(Rescued& outcome) {
  std::set<std::string> names;
  for (const StreamCopy* copy : copies_) {
    for (const ConsumerFiles& consumer : copy->files.consumers) names.insert(consumer.name);
  }
  for (const std::string& name : names) ATREST_TRY(WriteOne(name, outcome));
  return Status();
}

Status ConsumerRescue::WriteOne(const std::string& name, Rescued& outcome) {
  Found best;
  std::string why;
  for (const StreamCopy* copy : copies_) {
    const ConsumerFiles* files = In(*copy, name);
    if (files == nullptr) continue;
    if (files->meta.json.empty()) {
      why = WhyLost(*files);
    } else if (best.files == nullptr || IsFurther(files->state, best.files->state)) {
      best = {copy, files};
    }
  }
  if (best.files == nullptr) {
    outcome.lost.push_back("consumer " + name + ": " + why);
    return Status();
  }
  const std::string folder = options_.folder + "obs/" + name + "/";
  const std::string hashed = options_.stream + "/" + name;
  const std::string& own = best.files->meta.json;
  const std::string json = options_.is_single_server ? ForSingleServer(own) : own;
  const std::optional<Bytes> state = StateOf(best);
  const bool had_state = StateFileOf(best) != nullptr;
  stores::FoundConsumer& consumer = outcome.consumers.emplace_back();
  consumer.stream = outcome.name;
  consumer.name = name;
  if (state) {
    consumer.acknowledged = best.files->state->acknowledged.stream;
    consumer.delivered = best.files->state->delivered.stream;
    consumer.pending = best.files->state->pending.size();
  } else if (had_state) {
    consumer.remark = kStartsOver;
    outcome.lost.push_back("the position of consumer " + name +
                           ": its state file o.dat is damaged");
  } else {
    consumer.remark = "nothing was delivered yet";
  }
  if (!options_.is_sealed) {
    ATREST_TRY(PutMetafile(out_, folder, hashed, AsBytes(json)));
    return state ? out_.Put(folder + "o.dat", *state) : Status();
  }
  const auto seed = options_.sealer->NewSeed(options_.cipher);
  ATREST_TRY(
      out_.Put(folder + "meta.key",
               options_.sealer->NewKeyFile(seed, options_.account, options_.stream + "." + name)));
  ATREST_TRY(PutMetafile(out_, folder, hashed, options_.sealer->Seal(seed, AsBytes(json))));
  return state ? out_.Put(folder + "o.dat", options_.sealer->Seal(seed, *state)) : Status();
}

}  // namespace atrest::rescue
