// Golden stores in memory, damaged in every way of fixtures/damage/cases.json: for tests.
//
// Each case there is an object:
//   name                    unique
//   base                    the store that was copied; absent: an empty directory
//   ops                     what was done to the copy, in order: operations of the step "tamper"
//   args, env, config       arguments of the server; the value of the key variable; a file for -sc
//   channels                the channels that were read, and up to which sequence
//   started, exit           whether the server ran; its exit status if it did not
//   stdoutFirstLine, stderr its output: lines with ERR, FTL or WRN and those without a log prefix,
//                           no hex dumps; <root> is the parent of the copy
//   read                    as in the expect.json of stores
//   sizes, sizesAfter       whether the files were measured after a SIGTERM, and their sizes
//
// Errors: a fixture that cannot be read is a CHECK.
// Threads: none shared.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <string>

#include "harness/drivers/tamper/tamper.h"
#include "harness/scenario/loader.h"
#include "reference/base/check.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::tamper {

using Json = nlohmann::json;

inline Json LoadJson(const std::string& path) {
  env::PosixFileSystem disk;
  return Json::parse(AsText(env::ReadWhole(disk, path, 1u << 28).value()));
}

// Copies what is below FROM on disk to TO in FILES.
inline void CopyFromDisk(const std::string& from, env::FileSystem& files, const std::string& to) {
  env::PosixFileSystem disk;
  ATREST_CHECK(files.MakeDirectories(to).ok());
  for (const env::DirectoryEntry& entry : disk.List(from).value()) {
    const std::string source = from + "/" + entry.name;
    const std::string target = to + "/" + entry.name;
    if (entry.is_directory) {
      CopyFromDisk(source, files, target);
    } else {
      const Bytes bytes = env::ReadWhole(disk, source, 1u << 28).value();
      ATREST_CHECK(env::WriteWhole(files, target, bytes).ok());
    }
  }
}

// Calls VISIT with each case of fixtures/damage, its damaged store in the folder "store" of FILES.
inline void ForEachDamage(const std::function<void(const Json& test, const std::string& name,
                                                   env::FileSystem& files)>& visit) {
  const Json cases = LoadJson("fixtures/damage/cases.json");
  ATREST_CHECK(cases.size() >= 76);
  for (const Json& test : cases) {
    env::MemFileSystem files;
    ATREST_CHECK(files.MakeDirectories("store").ok());
    if (test.contains("base")) {
      CopyFromDisk("fixtures/stores/" + test["base"].get<std::string>() + "/store", files, "store");
    }
    const auto operations =
        scenario::LoadTamperOperations("case", test.value("ops", Json::array()).dump());
    ATREST_CHECK(Apply(operations.value(), "store", files).ok());
    visit(test, test["name"].get<std::string>(), files);
  }
}

}  // namespace atrest::tamper
