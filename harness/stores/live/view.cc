#include "harness/stores/live/view.h"

#include <dirent.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <utility>

#include "harness/stores/live/open_by_server.h"
#include "harness/stores/live/store_paths.h"
#include "reference/env/posix_env.h"

namespace atrest::stores::live {
namespace {

constexpr int64_t kMillisecondNs = 1'000'000;
// nats-server brings the index of an idle stream up to date within two or three minutes.
constexpr int64_t kRecentNs = 300'000 * kMillisecondNs;
constexpr int64_t kJustNowNs = 10'000 * kMillisecondNs;
constexpr int64_t kWritersPauseNs = 50 * kMillisecondNs;
constexpr int64_t kPinningPatienceNs = 1'000 * kMillisecondNs;
constexpr int kFolderPassesMax = 100;
constexpr int kPassesForWholeRecords = 8;
constexpr int kRoundsMax = 2;
constexpr int kClusterRoundsMax = 8;
constexpr uint64_t kSmallestPageBytes = 4096;
constexpr uint64_t kSmallFileBytes = 256 << 10;

View* current_view = nullptr;

int64_t TimeNs() { return env::SystemClock().NowNs(); }

void PauseFor(int64_t nanoseconds) {
  if (nanoseconds > 0) ::usleep(static_cast<useconds_t>(nanoseconds / 1000));
}

// The order is that in which a server's files refer to each other: subscriptions to messages, and
// an index to its data. What is referred to is then never older than the reference.
std::vector<std::string> NamesDescending(const std::string& directory) {
  std::vector<std::string> names;
  DIR* const open = ::opendir(directory.c_str());
  if (open == nullptr) return names;
  while (const dirent* entry = ::readdir(open)) {
    if (entry->d_type != DT_DIR) names.emplace_back(entry->d_name);
  }
  ::closedir(open);
  std::ranges::sort(names, std::greater());
  return names;
}

uint64_t DigestOf(const std::map<std::string, std::vector<TreeEntry>>& listings) {
  constexpr uint64_t kMultiplier = 0x9E3779B97F4A7C15;
  uint64_t digest = 0;
  for (const auto& [root, entries] : listings) {
    for (const TreeEntry& entry : entries) {
      if (!IsStoreFile(NameIn(entry.path))) continue;
      for (const uint64_t value : {uint64_t{std::hash<std::string>()(entry.path)}, entry.size,
                                   static_cast<uint64_t>(entry.modified_ns)})
        digest = (digest ^ value) * kMultiplier + 1;
    }
  }
  return digest;
}

}  // namespace

View::View() {
  ATREST_CHECK(current_view == nullptr);
  current_view = this;
}

View::~View() { current_view = nullptr; }

View* View::Current() { return current_view; }

void View::Take(const std::vector<std::string>& directories) {
  namespace fs = std::filesystem;
  std::error_code error;
  working_directory_ = fs::current_path(error);
  std::set<std::string> places;
  for (const std::string& directory : directories) {
    const std::string place = fs::canonical(directory, error);
    if (error || place == "/" || !fs::is_directory(place, error)) continue;
    aliases_[DirectoryOf((working_directory_ / fs::path(directory) / "").lexically_normal())] =
        place;
    places.insert(place);
  }
  roots_.clear();
  folders_.clear();
  first_listings_.clear();
  for (const std::string& place : places) {
    if (std::ranges::none_of(roots_, [&](const std::string& it) { return IsWithin(place, it); }))
      roots_.push_back(place);
  }
  Listings listings = ListRoots();
  std::erase_if(roots_, [&](const std::string& root) { return !listings.contains(root); });
  digest_ = DigestOf(listings);
  if (recent_.empty()) {
    first_listings_ = std::move(listings);
    return;
  }
  folders_ = FoldersIn(listings);
  listings.clear();
  has_writer_ = IsOpenByServer(roots_);
  PinRest();
  Converge(true);
}

void View::TakeAgain() {
  first_listings_.clear();
  if (folders_.empty()) folders_ = FoldersIn(ListRoots());
  is_broken_ = false;
  PinRest();
  Converge(false);
}

void View::TakeAgain(const Streams& streams, int attempt) {
  constexpr int kDoublingsMax = 8;
  PauseFor(kMillisecondNs << std::min(attempt, kDoublingsMax));
  const Folders now = FoldersIn(ListRoots());
  bool has_store_changed = false;
  NoteDifferences(now, has_store_changed);
  PinStreams(streams, now);
  is_one_moment_ = false;
}

void View::Converge(bool is_fresh) {
  is_one_moment_ = false;
  const int64_t end_ns = TimeNs() + kPinningPatienceNs;
  for (int round = 0; round < (is_of_cluster_ ? kClusterRoundsMax : kRoundsMax); ++round) {
    if (round >= kRoundsMax && TimeNs() > end_ns) break;
    const Folders now = FoldersIn(ListRoots());
    bool has_store_changed = false;
    const Streams streams = NoteDifferences(now, has_store_changed);
    // A log beside the store may never stand still, so other files are renewed only once.
    is_one_moment_ = !has_store_changed && (is_fresh || round > 0 || streams.empty());
    if (is_one_moment_) break;
    PinStreams(streams, now);
    PinRest();
  }
}

void View::Compare(bool has_doubts) {
  if (roots_.empty()) return;
  if (has_doubts && !has_changed_)
    PauseFor(std::min(kWritersPauseNs, newest_ns_ - TimeNs() + kWritersPauseNs));
  const Listings listings = ListRoots();
  if (folders_.empty()) {
    if (DigestOf(listings) != digest_) has_changed_ = is_broken_ = true;
    return;
  }
  bool has_store_changed = false;
  NoteDifferences(FoldersIn(listings), has_store_changed);
  if (!has_store_changed) return;
  for (const auto& [path, folder] : folders_) {
    for (const auto& [name, file] : folder) {
      if (!IsStoreFile(name)) continue;
      is_broken_ |= file.pinned ? !file.pinned->IsIntact(IsAppendOnly(name))
                                : StateOfFile(path + "/" + name) != file.state;
    }
  }
}

View::Listings View::ListRoots() {
  Listings listings;
  now_ns_ = TimeNs();
  for (const std::string& root : roots_) {
    auto entries = PosixTree(root, {.follow_links = true}).List();
    if (!entries.ok()) continue;
    for (const TreeEntry& entry : entries.value()) {
      if (entry.kind != TreeEntry::Kind::kStored) continue;
      const std::string_view name = NameIn(entry.path);
      is_of_cluster_ |= name == "raft.log" || name == "peers.idx";
      if (entry.modified_ns < now_ns_ - kRecentNs || !IsStoreFile(name)) continue;
      newest_ns_ = std::max(newest_ns_, entry.modified_ns);
      recent_.insert(StreamDirectoryOf(DirectoryOf(root + "/" + entry.path)));
    }
    listings[root] = std::move(entries).value();
  }
  return listings;
}

View::Folders View::FoldersIn(const Listings& listings) {
  Folders folders;
  for (const auto& [root, entries] : listings) {
    for (const TreeEntry& entry : entries) {
      if (entry.kind != TreeEntry::Kind::kStored) continue;
      folders[DirectoryOf(root + "/" + entry.path)].emplace(NameIn(entry.path),
                                                            File{{entry.size, entry.modified_ns}});
    }
  }
  return folders;
}

// Returns the streams in which any file differs.
View::Streams View::NoteDifferences(const Folders& now, bool& has_store_changed) {
  Streams streams;
  const auto note_missing = [&](const Folders& from, const Folders& in) {
    const Folder none;
    for (const auto& [path, folder] : from) {
      const auto found = in.find(path);
      const Folder& other = found == in.end() ? none : found->second;
      for (const auto& [name, file] : folder) {
        const auto same = other.find(name);
        if (same != other.end() && same->second.state == file.state) continue;
        streams.insert(StreamDirectoryOf(path));
        if (!IsStoreFile(name)) continue;
        changed_.insert(StreamDirectoryOf(path));
        has_changed_ = has_store_changed = true;
      }
    }
  };
  note_missing(now, folders_);
  note_missing(folders_, now);
  return streams;
}

// In descending order, the consumers of a stream come before its messages.
void View::PinStreams(const Streams& streams, const Folders& now) {
  std::set<std::string, std::greater<>> paths;
  for (const Folders* folders : {&now, &std::as_const(folders_)}) {
    for (const auto& [path, folder] : *folders) {
      const std::string stream = StreamDirectoryOf(path);
      // A listing misses the messages of a work queue while one block replaces another.
      if (streams.contains(stream)) paths.insert({path, stream + "/msgs"});
    }
  }
  for (const std::string& path : paths) PinFolder(path);
}

void View::PinFolder(const std::string& path) {
  Folder& folder = folders_[path];
  const int64_t end_ns = TimeNs() + kPinningPatienceNs;
  bool is_steady = false;
  for (int pass = 0; !is_steady && pass < kFolderPassesMax; ++pass) {
    if (pass > 2 && TimeNs() > end_ns) break;
    is_steady = PinFolderOnce(path, folder, pass < kPassesForWholeRecords);
  }
  if (is_steady) {
    restless_folders_.erase(path);
  } else {
    restless_folders_.insert(path);
  }
  if (folder.empty()) folders_.erase(path);
}

// Returns whether the store files in FOLDER have at most grown since the previous pass.
bool View::PinFolderOnce(const std::string& path, Folder& folder, bool avoids_cut_records) {
  bool is_steady = true;
  Folder earlier = std::exchange(folder, {});
  for (const std::string& name : NamesDescending(path)) {
    const std::string file_path = path + "/" + name;
    const bool is_append_only = IsAppendOnly(name);
    const std::optional<FileState> state = StateOfFile(file_path);
    const auto known = earlier.extract(name);
    bool continues = state && known && known.mapped().state == *state;
    // The time of a file is too coarse to show each write to the pages of a Raft log.
    const bool is_kept = continues && known.mapped().pinned && name != "raft.log";
    if (is_kept) {
      folder[name] = known.mapped();
    } else if (state) {
      const auto pinned = Pin(file_path);
      folder[name] = {pinned ? pinned->state() : *state, pinned};
      const PinnedFile* before = known ? known.mapped().pinned.get() : nullptr;
      continues = pinned ? before != nullptr && pinned->Continues(*before, is_append_only)
                         : continues && StateOfFile(file_path) == state;
    }
    if (!IsStoreFile(name)) continue;
    is_steady &= continues;
    // The system makes a long write visible one page at a time.
    const FileState end = state ? folder[name].state : FileState();
    if (avoids_cut_records && is_append_only && end.size > 0 &&
        end.size % kSmallestPageBytes == 0 && end.modified_ns > now_ns_ - kWritersPauseNs) {
      is_steady = false;
      PauseFor(kMillisecondNs);
    }
  }
  return is_steady &&
         std::ranges::none_of(earlier, [](const auto& gone) { return IsStoreFile(gone.first); });
}

// A file that no longer has its listed state stays unpinned, and the next listing shows that.
void View::PinRest() {
  for (auto& [path, folder] : folders_) {
    if (!is_in_use() && !recent_.contains(StreamDirectoryOf(path))) continue;
    for (auto& [name, file] : folder) {
      // A file that was pinned before its server was noticed may need a copy now.
      const bool is_exposed = is_in_use() && file.pinned && !file.pinned->is_copy() &&
                              !IsAppendOnly(name) && file.state.modified_ns >= now_ns_ - kRecentNs;
      if (file.pinned && !is_exposed) continue;
      auto pinned = Pin(path + "/" + name);
      if (pinned && pinned->state() == file.state) file.pinned = std::move(pinned);
    }
  }
}

// Only a copy protects against writes in place, but a stopped store must not cost much memory.
std::shared_ptr<const PinnedFile> View::Pin(const std::string& path) {
  const std::shared_ptr<PinnedFile> file = PinnedFile::Open(path, budget_);
  if (!file) return nullptr;
  const uint64_t size = file->state().size;
  const bool is_recent = file->state().modified_ns >= now_ns_ - kRecentNs;
  const bool is_append_only = IsAppendOnly(NameIn(path));
  const bool is_at_risk = is_recent && is_in_use();
  const bool is_copied =
      size <= kSmallestPageBytes || (is_at_risk && (!is_append_only || size <= kSmallFileBytes));
  if (is_copied && budget_.HasMemory(size)) return file->CopyToMemory() ? file : nullptr;
  const bool may_be_mapped = is_append_only || !is_at_risk;
  return budget_.HasDescriptor(is_recent) && file->KeepOpen(may_be_mapped) ? file : nullptr;
}

bool View::is_consistent() const {
  return !is_broken_ && (is_one_moment_ || (!is_of_cluster_ && restless_folders_.empty()));
}

View::Streams View::ChangingStreams() const {
  Streams streams = changed_;
  if (is_in_use()) streams.insert(recent_.begin(), recent_.end());
  return streams;
}

bool View::IsChanging(std::string stream) const {
  if (!is_in_use()) return false;
  while (stream.ends_with('/')) stream.pop_back();
  if (is_of_cluster_ || is_broken_ || stream.empty()) return true;
  // A channel with the name of a stream's subdirectory is noted under the directory of its store.
  if (StreamDirectoryOf("/" + stream) != "/" + stream) return true;
  const auto has_name = [&](const std::string& it) { return NameIn(it) == NameIn(stream); };
  return std::ranges::any_of(changed_, has_name) || std::ranges::any_of(recent_, has_name);
}

std::string View::StreamOf(const std::string& file) const {
  const auto located = Locate(file);
  return located ? StreamDirectoryOf(DirectoryOf(*located)) : "";
}

bool View::IsFinished(const std::string& file) const {
  const File* found = Find(Locate(file).value_or(""));
  return found != nullptr && IsAppendOnly(NameIn(file)) && found->state.size > kSmallFileBytes &&
         found->state.modified_ns < newest_ns_ - kJustNowNs;
}

bool View::IsOutdated(const std::string& file) const {
  const auto located = Locate(file);
  if (!located) return false;
  const File* found = Find(*located);
  if (found == nullptr) return is_broken_ || ::access(located->c_str(), F_OK) != 0;
  const std::optional<FileState> state = StateOfFile(*located);
  if (IsStoreFile(NameIn(file))) return state != found->state;
  return !state || state->size < found->state.size;
}

}  // namespace atrest::stores::live
