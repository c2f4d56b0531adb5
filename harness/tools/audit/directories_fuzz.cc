// Audits the input under the name of each kind of file. The classes must always add up.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/tools/audit/directories.h"
#include "reference/base/check.h"

namespace atrest::audit {
namespace {

constexpr const char* kFuzzedPaths[] = {"$G/streams/S/msgs/1.blk",
                                        "$G/streams/S/msgs/index.db",
                                        "$G/streams/S/msgs/1.idx",
                                        "$G/streams/S/msgs/1.fss",
                                        "$G/streams/S/msgs/sched.db",
                                        "$G/streams/S/meta.inf",
                                        "$G/streams/S/obs/C/o.dat",
                                        "$SYS/_js_/G/snapshots/snap.1.1",
                                        "$SYS/_js_/G/peers.idx",
                                        "$SYS/_js_/G/tav.idx",
                                        "$SYS/_js_/G/msgs/1.blk",
                                        "stan/server.dat",
                                        "stan/clients.dat",
                                        "stan/foo/subs.dat",
                                        "stan/foo/msgs.1.dat",
                                        "stan/foo/msgs.1.idx",
                                        "raft/raft.log",
                                        "raft/snapshots/1-1-1/state.bin",
                                        "raft/snapshots/1-1-1/meta.json",
                                        "stray"};

void AuditUnderEachName(ByteView bytes) {
  // The files of NATS Streaming are mapped into memory, so they must be on a disk.
  std::string folder = std::filesystem::temp_directory_path() / "atrest-audit-XXXXXX";
  ATREST_CHECK(mkdtemp(folder.data()) != nullptr);
  for (const char* name : kFuzzedPaths) {
    const std::filesystem::path path = folder + "/" + name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << AsText(bytes);
  }
  const Keys keys(stores::NamedKeys{{"key", stores::Secret(AsBytes("k"))}});
  Ledger ledger;
  ATREST_CHECK(AuditDirectories({folder}, {keys, ledger}).ok());
  std::filesystem::remove_all(folder);
  uint64_t total = 0;
  for (const auto& [part, account] : ledger.parts()) total += account.classes.Sum().bytes;
  ATREST_CHECK(total == bytes.size() * std::size(kFuzzedPaths));
}

}  // namespace
}  // namespace atrest::audit

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  atrest::audit::AuditUnderEachName(atrest::ByteView(data, size));
  return 0;
}
