#include "harness/tools/audit/coverage.h"

#include <fnmatch.h>

#include <filesystem>

#include "harness/tools/audit/input.h"

namespace atrest::audit {
namespace {

bool MatchesGlob(const std::string& pattern, const std::string& text) {
  return pattern == text || ::fnmatch(pattern.c_str(), text.c_str(), FNM_PATHNAME) == 0;
}

class Exclusion {
 public:
  explicit Exclusion(const std::string& pattern) {
    std::filesystem::path path = std::filesystem::path(pattern).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();
    is_name_ = pattern.find('/') >= pattern.find_last_not_of('/');
    relative_ = path;
    // The last name is not resolved, because it may be that of a link.
    std::error_code error;
    const std::filesystem::path parent = std::filesystem::absolute(path, error).parent_path();
    absolute_ = std::filesystem::weakly_canonical(parent, error) / path.filename();
  }

  bool Covers(const Directory& directory, const std::string& file) const {
    for (std::filesystem::path at = file; at.has_filename(); at = at.parent_path()) {
      if (MatchesGlob(relative_, is_name_ ? at.filename() : at) ||
          MatchesGlob(relative_, directory.PathOf(at)) ||
          MatchesGlob(absolute_, directory.place / at))
        return true;
    }
    return false;
  }

 private:
  bool is_name_ = false;
  std::string relative_;
  std::string absolute_;
};

}  // namespace

void TakeExcluded(const Directory& directory, Files& files, Coverage& coverage) {
  for (const std::string& pattern : coverage.exclusions) {
    const Exclusion exclusion(pattern);
    std::erase_if(files, [&](const stores::TreeEntry& entry) {
      if (entry.kind == stores::TreeEntry::Kind::kDirectory ||
          !exclusion.Covers(directory, entry.path))
        return false;
      coverage.excluded[directory.PathOf(entry.path)] = entry.size;
      return true;
    });
  }
}

}  // namespace atrest::audit
