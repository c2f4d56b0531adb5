// Audits the input under the name of each kind of file. The classes must always add up.
#include <cstddef>
#include <cstdint>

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
  stores::MemoryTree tree;
  for (const char* path : kFuzzedPaths) tree.Put(path, Bytes(bytes.begin(), bytes.end()));
  const Keys keys(stores::NamedKeys{{"key", stores::Secret(AsBytes("k"))}});
  Ledger ledger;
  ATREST_CHECK(AuditDirectory({tree, "fuzzed", "fuzzed"}, {keys, ledger}).ok());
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
