#include <optional>
#include <string>

#include "harness/stores/stan/frames.h"
#include "harness/tools/common/stan/slice_writer.h"
#include "harness/tools/rescue/sql/store_writer.h"
#include "harness/tools/rescue/stan/journals.h"

namespace atrest::rescue::sql {
namespace {

constexpr size_t kDirectoryNameBytesMax = 255;

// A channel is a directory of the store, so its name must not lead anywhere else.
Status CheckDirectoryName(const std::string& name) {
  const bool is_taken = name.empty() || name == "." || name == ".." ||
                        name == stores::kServerFile || name == stores::kClientsFile;
  const bool has_separator = name.find_first_of(std::string("/\0", 2)) != std::string::npos;
  if (!is_taken && !has_separator && name.size() <= kDirectoryNameBytesMax) return Status();
  return Status(Code::kInvalid, "a file store cannot have a channel named " + name +
                                    "; write a dump instead, with --format postgres or mysql");
}

class FileStoreWriter : public StoreWriter {
 public:
  explicit FileStoreWriter(OutFolder& out) : out_(out) {}

  bool allows_gaps() const override { return true; }
  bool keeps_last_sequence() const override { return false; }
  uint64_t overhead_bytes() const override {
    return stores::kFrameHeaderBytes + stores::kIndexRecordBytes;
  }

  Status AddMessage(const stores::sql::Channel& channel, uint64_t sequence, int64_t timestamp_ns,
                    ByteView record) override {
    if (cutter_.Begins(sequence, record.size())) {
      ATREST_TRY(CheckDirectoryName(channel.name));
      ATREST_TRY(EndSlice());
      slice_.emplace(checksum_, out_, channel.name, ++slices_);
    }
    slice_->Add(sequence, timestamp_ns, record);
    return Status();
  }

  Status EndChannel(const stores::sql::Channel& channel) override {
    ATREST_TRY(CheckDirectoryName(channel.name));
    ATREST_TRY(EndSlice());
    cutter_ = SliceCutter();
    slices_ = 0;
    std::vector<stores::Subscription> subscriptions;
    for (const stores::sql::StoredSubscription& stored : channel.subscriptions) {
      if (!stored.is_undecodable) subscriptions.push_back(stored.subscription);
    }
    return out_.Put(channel.name + "/" + stores::kSubscriptionsFile,
                    SubscriptionsFile(subscriptions, checksum_));
  }

  Status Finish(const stores::ServerInfo& server,
                const std::vector<stores::ClientInfo>& clients) override {
    ATREST_TRY(out_.Put(stores::kClientsFile, ClientsFile(clients, checksum_)));
    return out_.Put(stores::kServerFile, ServerFile(server, checksum_));
  }

 private:
  Status EndSlice() {
    Status status = slice_ ? slice_->Finish().status() : Status();
    slice_.reset();
    return status;
  }

  OutFolder& out_;
  const stores::Checksum checksum_{};
  SliceCutter cutter_;
  std::optional<SliceWriter> slice_;
  uint64_t slices_ = 0;
};

}  // namespace

std::unique_ptr<StoreWriter> MakeFileStoreWriter(OutFolder& out) {
  return std::make_unique<FileStoreWriter>(out);
}

}  // namespace atrest::rescue::sql
