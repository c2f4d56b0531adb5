#include "harness/tools/audit/jetstream/owners.h"

#include <cctype>
#include <charconv>
#include <filesystem>
#include <map>
#include <utility>

namespace atrest::audit::jetstream {
namespace {

using OwnerMap = std::map<std::string, Owner>;  // By StreamFolder::path.

std::string InLowerCase(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

OwnedFile DescribeFile(stores::TreeEntry entry, const js::StreamFolder& folder, bool is_live) {
  const std::string within = entry.path.substr(folder.path.size());
  OwnedFile file{std::move(entry), is_live, InLowerCase(within.substr(within.rfind('/') + 1))};
  if (const size_t digit = file.name.find_first_of("0123456789"); digit != std::string::npos)
    std::from_chars(&file.name[digit], file.name.data() + file.name.size(), file.number.emplace());
  const size_t begin = within.find('/') + 1;
  const size_t end = within.find('/', begin);
  if (InLowerCase(within).starts_with("obs") && end != std::string::npos)
    file.consumer = within.substr(begin, end - begin);
  return file;
}

// A directory may hold the stores of several nodes.
Part PartOf(const Directory& directory, const js::StreamFolder& folder) {
  size_t end = ("/" + folder.path).find("/jetstream/");
  // A copy of a node's directory "jetstream" may have another name.
  const std::string within = folder.account + (folder.is_raft ? "/_js_/" : "/streams/");
  if (end == std::string::npos) end = ("/" + folder.path).rfind("/" + within);
  const bool is_below = end != std::string::npos && end > 0;
  return {directory.PathOf(is_below ? folder.path.substr(0, end - 1) : ""),
          folder.is_raft ? Part::Kind::kJetStreamRaftGroup : Part::Kind::kStream,
          folder.is_raft ? folder.name : js::QualifiedName(folder.account, folder.name)};
}

Owner LiveOwner(const Directory& directory, js::StreamFolder folder) {
  Owner owner{{}, PartOf(directory, folder), folder.Find("meta.key") != nullptr};
  std::map<std::string, std::string> consumers;
  for (const std::string& name : folder.consumers) {
    consumers[name] =
        js::OriginalName(directory.tree, folder, "obs/" + name + "/", folder.stream + "/", name);
  }
  for (auto& [within, entry] : folder.files) {
    OwnedFile& file = owner.files.emplace_back(DescribeFile(std::move(entry), folder, true));
    if (consumers.contains(file.consumer)) file.consumer = consumers[file.consumer];
  }
  folder.files.clear();
  owner.folder = std::move(folder);
  return owner;
}

// A staged batch and a stream that is being deleted have keys of their own, derived from their
// names.
std::optional<js::StreamFolder> FolderOfLeftover(const Directory& directory,
                                                 const js::OtherFile& file) {
  const bool is_batch = file.leftover == js::Leftover::kAtomicBatch;
  if (!is_batch && file.leftover != js::Leftover::kDeletedStream) return std::nullopt;
  std::filesystem::path path = std::filesystem::path(file.entry.path).parent_path();
  for (; !path.empty(); path = path.parent_path()) {
    const std::filesystem::path above = (directory.place / path).parent_path();
    const std::string name = path.filename();
    if (is_batch ? above.filename() != "batches" : !name.starts_with('.')) continue;
    const std::filesystem::path streams = is_batch ? above.parent_path().parent_path() : above;
    js::StreamFolder folder;
    folder.path = path.string() + "/";
    folder.name = is_batch ? name : name.substr(1);
    folder.stream = folder.name;
    folder.account = streams.parent_path().filename();
    folder.is_raft = streams.filename() == "_js_";
    return folder;
  }
  return std::nullopt;
}

Owner* OwnerOfOther(const Directory& directory, const js::OtherFile& file, OwnerMap& owners) {
  Owner* around = file.folder ? &owners.at(*file.folder) : nullptr;
  const std::optional<js::StreamFolder> own = FolderOfLeftover(directory, file);
  if (!own) return around;
  const Part part = around != nullptr ? around->part : PartOf(directory, *own);
  return &owners.try_emplace(own->path, Owner{*own, part}).first->second;
}

}  // namespace

Ownership FindOwners(const Directory& directory, Files files, const stores::Workers& workers) {
  stores::StoreToRead store{directory.tree, std::move(files), directory.place, {}, workers};
  js::StoreLayout layout = js::LayoutOf(store);
  OwnerMap owners;
  for (js::StreamFolder& folder : layout.folders) {
    Owner owner = LiveOwner(directory, std::move(folder));
    const std::string path = owner.folder.path;
    owners.emplace(path, std::move(owner));
  }
  for (const auto* others : {&layout.leftovers, &layout.unknown}) {
    for (const js::OtherFile& file : *others) {
      if (Owner* owner = OwnerOfOther(directory, file, owners))
        owner->files.push_back(DescribeFile(file.entry, owner->folder, false));
    }
  }
  // The layout has only one of two names that differ in case, so the rest is found by subtraction.
  std::set<std::string_view> owned;
  for (auto& [path, owner] : owners) {
    for (const OwnedFile& file : owner.files) {
      owned.insert(file.entry.path);
      if (file.name.starts_with("meta.inf") || file.name.starts_with("meta.sum"))
        owner.metafiles.emplace(file.consumer, file.entry);
    }
  }
  std::erase_if(store.files, [&](const stores::TreeEntry& it) { return owned.contains(it.path); });
  Ownership result{{}, std::move(store.files)};
  for (auto& [path, owner] : owners) result.owners.push_back(std::move(owner));
  return result;
}

}  // namespace atrest::audit::jetstream
