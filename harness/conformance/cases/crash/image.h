// The contents of a directory, held in memory: a crash state, or the store before or after a run.
// Errors: those of the file system; kUnsupported for a directory that is too large.
// Threads: values.
#pragma once

#include <map>
#include <set>
#include <string>

#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::crash {

// Paths are relative to the directory.
struct Image {
  std::map<std::string, std::string> files = {};
  std::set<std::string> directories = {};

  bool operator==(const Image&) const = default;
};

// Whether PATH is FOLDER or lies below it.
bool IsAtOrBelow(const std::string& path, const std::string& folder);

// A directory that does not exist is empty. The folder IGNORED, if one is named, is left out.
Result<Image> ReadImage(env::FileSystem& files, const std::string& directory,
                        const std::string& ignored = "");

// REQUIRES: DIRECTORY is empty or does not exist.
Status WriteImage(const Image& image, env::FileSystem& files, const std::string& directory);

// A path at which the two differ, or "" if they are equal.
std::string FirstDifference(const Image& a, const Image& b);

}  // namespace atrest::crash
