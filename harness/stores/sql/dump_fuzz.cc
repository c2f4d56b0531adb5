// Fuzzes the readers of all dump formats, and the store on what they accept.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "harness/stores/sql/dump_rows.h"
#include "harness/stores/sql/store.h"
#include "reference/env/mem_file_system.h"

namespace atrest::stores {
namespace {

class OrderCheck : public MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    ATREST_CHECK(message.stream != stream_ || message.sequence > sequence_);
    stream_ = message.stream;
    sequence_ = message.sequence;
    return Status();
  }
  Status See(const Unread& unread) override {
    ATREST_CHECK(!unread.why.empty());
    return Status();
  }

 private:
  std::optional<std::string> stream_;
  uint64_t sequence_ = 0;
};

void FuzzDump(ByteView bytes) {
  env::MemFileSystem files;
  sql::DumpOptions options;
  options.temporary_directory = "spool";
  options.buffer_bytes = 512;
  ATREST_CHECK(files.MakeDirectories(options.temporary_directory).ok());
  auto rows = sql::ReadDump(files, sql::FromText(AsText(bytes)), options);
  if (!rows.ok()) return;
  const NamedKeys keys = {{"key", Secret(AsBytes("mykey")), true}};
  const auto store = OpenSqlStore(std::move(rows).value(), {files, keys});
  if (!store.ok()) return;
  ReadRequest request{{}, ReadMode::kSalvage};
  for (const StreamInfo& stream : store.value()->ListStreams().value())
    ATREST_CHECK(request.streams.insert(stream.name).second);
  OrderCheck check;
  (void)store.value()->ReadMessages(request, check);
  ATREST_CHECK(store.value()->ListConsumers().ok());
}

}  // namespace
}  // namespace atrest::stores

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  atrest::stores::FuzzDump({data, size});
  return 0;
}
