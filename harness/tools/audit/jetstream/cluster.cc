#include "harness/tools/audit/jetstream/cluster.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/keyring.h"

namespace atrest::audit::jetstream {
namespace {

namespace js = stores::jetstream;

std::string BeginningOf(stores::Tree& tree, const js::StreamFolder& folder, const char* name) {
  constexpr uint64_t kBytesMax = 1 << 16;
  if (folder.Find(name) == nullptr) return "";
  stores::TreeEntry entry = *folder.Find(name);
  entry.size = std::min(entry.size, kBytesMax);
  const Result<Bytes> bytes = tree.Read(entry, 0);
  return bytes.ok() ? std::string(AsText(bytes.value())) : "";
}

// A node does not store its own ID, but the key file of its metadata group is random.
void NoteNode(const Directory& directory, const std::string& path,
              const js::ClusterNode::Metadata& metadata, Coverage& coverage) {
  const std::string key_file = BeginningOf(directory.tree, metadata.files->folder, "meta.key");
  coverage.nodes[path] = key_file.empty() ? path : key_file;
  coverage.cluster_size = std::max(coverage.cluster_size, metadata.ClusterSize());
  for (const auto& [stream, assigned] : metadata.group.assignments) {
    coverage.replicated[assigned.stream.group] = stream;
    for (const auto& [name, consumer] : assigned.consumers)
      coverage.replicated[consumer.group] = stream + "/" + name;
  }
}

// Whether PLACE is only a part of a node's store, such as an account or a stream.
bool IsInsideNode(const std::filesystem::path& place) {
  namespace fs = std::filesystem;
  fs::path root = place.parent_path();
  while (root.has_relative_path() && root.filename() != "jetstream") root = root.parent_path();
  if (!root.has_relative_path()) return false;
  std::error_code error;
  for (fs::directory_iterator it(root, error), end; !error && it != end; it.increment(error)) {
    std::error_code ignored;
    if (fs::exists(it->path() / "_js_" / js::kMetaGroupName, ignored)) return true;
  }
  return false;
}

}  // namespace

void NoteClusterNodes(const Directory& directory, const Files& files, const Keys& keys,
                      Coverage& coverage) {
  coverage.is_of_cluster |= IsInsideNode(directory.place);
  stores::StoreToRead store{directory.tree, {}, directory.place};
  std::ranges::copy_if(files, std::back_inserter(store.files),
                       [](const stores::TreeEntry& it) { return it.path.contains("_js_/"); });
  if (store.files.empty()) return;
  coverage.is_of_cluster = true;
  js::Keyring keyring(keys.all());
  std::vector<js::StreamFolder> metadata;
  std::vector<js::StreamFolder> groups;
  for (js::StreamFolder& folder : js::FoldersOf(store))
    (folder.name == js::kMetaGroupName ? metadata : groups).push_back(std::move(folder));
  const js::ClusterNodes cluster(store, metadata, keyring);
  for (const auto& [path, node] : cluster.nodes()) {
    if (!node.metadata.empty())
      NoteNode(directory, directory.PathOf(path), node.metadata.front(), coverage);
  }
  // Only the groups that the metadata does not list are read, for the label that they may have.
  std::erase_if(groups, [&](const auto& it) { return coverage.replicated.contains(it.name); });
  const js::ClusterNodes unlisted(store, groups, keyring);
  for (const auto& [path, node] : unlisted.nodes()) {
    for (const auto& [owner, group] : node.groups) coverage.replicated[group->folder.name] = owner;
  }
}

}  // namespace atrest::audit::jetstream
