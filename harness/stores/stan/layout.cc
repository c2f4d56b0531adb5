#include "harness/stores/stan/layout.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "harness/stores/stan/frames.h"
#include "harness/stores/volume_files.h"
#include "reference/base/assign.h"

namespace atrest::inspect {
namespace {

// Of the names that belong to a store and hold no records.
constexpr std::string_view kRootLock = ".rootdir.lck";

class Listing {
 public:
  Listing(env::FileSystem& files, const std::string& root) : files_(files), root_(root) {}

  Result<Layout> Read() {
    ATREST_ASSIGN(auto entries, files_.List(root_));
    for (const env::DirectoryEntry& entry : entries) {
      if (entry.is_directory) {
        const Status read = ReadChannel(entry.name);
        if (entry.name != stores::kLostAndFound) ATREST_TRY(read);
      } else if (!entry.is_regular) {
        layout_.other_files.push_back(entry.name);
      } else if (entry.name == stores::kServerFile) {
        layout_.server = true;
      } else if (entry.name == stores::kClientsFile) {
        layout_.clients = true;
      } else if (entry.name != kRootLock && entry.name != stores::kTruncateLock) {
        layout_.other_files.push_back(entry.name);
      }
    }
    std::ranges::sort(layout_.other_files);
    return std::move(layout_);
  }

 private:
  Status ReadChannel(const std::string& name) {
    ATREST_ASSIGN(auto entries, files_.List(root_ + "/" + name));
    ChannelFiles& channel = layout_.channels[name];
    std::set<uint64_t> indexes;
    for (const env::DirectoryEntry& entry : entries) {
      const std::string path = name + "/" + entry.name;
      const auto slice = stores::SliceFileOf(entry.name);
      if (entry.is_directory) {
        ATREST_TRY(AddOthers(path));
      } else if (!entry.is_regular) {
        layout_.other_files.push_back(path);
      } else if (entry.name == stores::kSubscriptionsFile) {
        channel.subscriptions = true;
      } else if (!slice) {
        layout_.other_files.push_back(path);
      } else if (slice->is_index) {
        indexes.insert(slice->number);
      } else {
        channel.slices[slice->number] = false;
      }
    }
    for (const uint64_t number : indexes) {
      const auto data = channel.slices.find(number);
      if (data != channel.slices.end()) {
        data->second = true;
      } else {
        layout_.other_files.push_back(stores::SliceName(name, number, stores::kIndexSuffix));
      }
    }
    return Status();
  }

  // Every file below PATH, at any depth.
  Status AddOthers(const std::string& path) {
    std::vector<std::string> pending = {path};
    while (!pending.empty()) {
      const std::string directory = std::exchange(pending.back(), {});
      pending.pop_back();
      ATREST_ASSIGN(auto entries, files_.List(root_ + "/" + directory));
      for (const env::DirectoryEntry& entry : entries) {
        (entry.is_directory ? pending : layout_.other_files)
            .push_back(directory + "/" + entry.name);
      }
    }
    return Status();
  }

  env::FileSystem& files_;
  const std::string& root_;
  Layout layout_;
};

}  // namespace

Result<Layout> ReadLayout(env::FileSystem& files, const std::string& directory) {
  return Listing(files, directory).Read();
}

}  // namespace atrest::inspect
