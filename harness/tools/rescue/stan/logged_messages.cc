#include "harness/tools/rescue/stan/logged_messages.h"

#include "harness/stores/encode.h"
#include "harness/stores/stan/frames.h"
#include "harness/tools/common/stan/slice_writer.h"
#include "reference/env/posix_env.h"

namespace atrest::rescue {
namespace {

constexpr uint64_t kLoggedBufferBytes = 32 << 20;
constexpr size_t kDirectoryNameMax = 255;

enum MessageField { kSequence = 1, kSubject = 2, kReply = 3, kData = 4, kTimestamp = 5 };

}  // namespace

bool IsPlainDirectoryName(const std::string& name) {
  return !name.empty() && name.size() <= kDirectoryNameMax && name != "." && name != ".." &&
         name != stores::kServerFile && name != stores::kClientsFile &&
         name.find_first_of(std::string("/ \0", 3)) == std::string::npos;
}

Status LoggedMessages::See(const stores::Message& message, const Origin& origin) {
  const std::string& channel = message.subject;
  if (!IsPlainDirectoryName(channel) || is_stored_(message)) return {};
  if (!origin.is_trusted) doubtful_.insert(channel);
  Record& record = buffered_[channel].emplace_back(Record{message.sequence, message.timestamp_ns});
  stores::AppendVarintField(record.bytes, kSequence, message.sequence);
  stores::AppendBytesField(record.bytes, kSubject, AsBytes(channel));
  if (!message.reply.empty())
    stores::AppendBytesField(record.bytes, kReply, AsBytes(message.reply));
  const ByteView data = message.data.value_or(ByteView());
  if (!data.empty() && origin.key) {
    stores::NonceBytes nonce;
    env::SystemEntropy().Fill(nonce);
    const stores::Digest32 key =
        stores::Derive(stores::Derivation::kChannel, AsText(keys_[*origin.key].view()), channel);
    stores::AppendBytesField(record.bytes, kData, stores::Sealed(origin.cipher, key, nonce, data));
  } else if (!data.empty()) {
    stores::AppendBytesField(record.bytes, kData, data);
  }
  stores::AppendVarintField(record.bytes, kTimestamp, static_cast<uint64_t>(message.timestamp_ns));
  buffered_bytes_ += record.bytes.capacity() + sizeof(Record);
  return buffered_bytes_ < kLoggedBufferBytes ? Status() : Flush();
}

Status LoggedMessages::Forget(const std::string& channel) {
  buffered_.erase(channel);
  doubtful_.erase(channel);
  for (uint64_t& number = slices_[channel]; number > 0; --number) {
    for (const char* suffix : {stores::kDataSuffix, stores::kIndexSuffix})
      ATREST_TRY(files_.Remove(scratch_.path() + "/" + stores::SliceName(channel, number, suffix)));
  }
  return {};
}

Status LoggedMessages::Flush() {
  for (const auto& [channel, records] : buffered_) {
    SliceWriter writer(checksum_, scratch_, channel, ++slices_[channel]);
    for (const Record& record : records)
      writer.Add(record.sequence, record.timestamp_ns, record.bytes);
    ATREST_TRY(writer.Finish().status());
  }
  buffered_.clear();
  buffered_bytes_ = 0;
  return {};
}

}  // namespace atrest::rescue
