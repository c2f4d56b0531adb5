// The one way to read a store that a server may be changing. A View fixes which files the stores of
// a command have, and what they contain. While it exists, archive::OpenTree and
// archive::SourceFileSystem read through it, so all readers see the same bytes.
//
// 1. The stores are listed. If no file was written recently, nothing more is done: readers use the
//    disk, and Compare tells afterwards whether they were right to.
// 2. Otherwise the files of the recently written streams are pinned (pinned_file.h), and the stores
//    are listed again. If both listings agree, the view shows one moment.
// 3. Each directory of a stream that has changed is pinned again, until two passes over it differ
//    only in appended bytes. A busy stream never stands still, but it often gives such a pair.
//    All other files of the stores are then pinned as well.
//
// The result is what a kill of the server could have left. It can contain an unfinished write, so a
// caller that finds a problem in a stream that IsChanging takes the view again, or withholds its
// verdict. A View only opens files for reading, and takes no lock.
// Errors: a directory that cannot be listed is left to the readers, which report it.
// Threads: one view at a time. Several threads may read, but not while the view is being changed.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"
#include "harness/stores/live/pinned_file.h"
#include "reference/env/env.h"

namespace atrest::stores::live {

class View {
 public:
  using Streams = std::set<std::string>;  // The directories of streams, channels and Raft groups.

  View();
  ~View();
  View(const View&) = delete;
  View& operator=(const View&) = delete;
  // Returns null if the process has no view.
  static View* Current();

  // Takes the view of DIRECTORIES, in place of any others. Paths that are no directories on the
  // disk are ignored.
  void Take(const std::vector<std::string>& directories);
  void TakeAgain();
  // Takes the view of STREAMS again, and keeps the rest. It pauses longer for each ATTEMPT.
  void TakeAgain(const Streams& streams, int attempt);
  // Notices what has changed on the disk. A caller that HAS_DOUBTS gives a server that has only
  // just written a moment to continue.
  void Compare(bool has_doubts);

  bool Covers(const std::string& path) const { return Locate(path).has_value(); }
  bool has_recent_writes() const { return !recent_.empty(); }
  bool has_changed() const { return has_changed_; }
  bool is_in_use() const { return has_changed_ || has_writer_; }
  // Whether bytes of the view have been overwritten or removed since it was taken.
  bool is_broken() const { return is_broken_; }
  // Whether each stream shows a state that it has had. In a cluster, all must show the same moment.
  bool is_consistent() const;

  // Whether a stream, by its name or directory, may show an unfinished write. The streams of a
  // cluster depend on its Raft groups, so they count together.
  bool IsChanging(std::string stream) const;
  Streams ChangingStreams() const;
  // Returns the directory of the stream that has FILE, or an empty string.
  std::string StreamOf(const std::string& file) const;
  // Whether FILE is large, and no server has appended to it lately.
  bool IsFinished(const std::string& file) const;
  // Whether the disk no longer has FILE as it was read.
  bool IsOutdated(const std::string& file) const;

  // These serve the readers. A null result means that the disk is to be used.
  std::unique_ptr<Tree> OpenTree(const std::string& directory, const PosixTree::Options& options);
  std::unique_ptr<env::File> OpenFile(const std::string& path) const;
  bool Has(const std::string& path) const;
  // Turns LISTED, which is what the disk has in DIRECTORY, into what the view has.
  void Adjust(const std::string& directory, Result<std::vector<env::DirectoryEntry>>& listed) const;

 private:
  class ViewedTree;
  struct File {
    FileState state;
    std::shared_ptr<const PinnedFile> pinned = {};  // Null if it is read from the disk.
  };
  using Folder = std::map<std::string, File>;                      // By name.
  using Folders = std::map<std::string, Folder>;                   // By path. None is empty.
  using Listings = std::map<std::string, std::vector<TreeEntry>>;  // By root.

  // Returns PATH as the view spells it, if it lies in one of the roots.
  std::optional<std::string> Locate(const std::string& path) const;
  const File* Find(const std::string& located) const;
  Listings ListRoots();
  static Folders FoldersIn(const Listings& listings);
  Streams NoteDifferences(const Folders& now, bool& has_store_changed);
  void Converge(bool is_fresh);
  void PinStreams(const Streams& streams, const Folders& now);
  void PinFolder(const std::string& path);
  bool PinFolderOnce(const std::string& path, Folder& folder, bool avoids_cut_records);
  void PinRest();
  std::shared_ptr<const PinnedFile> Pin(const std::string& path);

  PinBudget budget_;
  std::vector<std::string> roots_;              // Without links. None lies within another.
  std::map<std::string, std::string> aliases_;  // From the paths that the user gave to real ones.
  std::string working_directory_;
  Folders folders_;          // Empty if readers use the disk.
  uint64_t digest_ = 0;      // Of the first listings.
  std::mutex mutex_;         // Of first_listings_.
  Listings first_listings_;  // They spare the first reader of a stopped store a second listing.
  int64_t now_ns_ = 0;       // The time of the last listing.
  int64_t newest_ns_ = 0;
  Streams recent_;
  Streams changed_;
  std::set<std::string> restless_folders_;
  bool is_of_cluster_ = false;
  bool is_one_moment_ = true;
  bool is_broken_ = false;
  bool has_changed_ = false;
  bool has_writer_ = false;
};

}  // namespace atrest::stores::live
