#include "harness/tools/rescue/lost_files.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/bytes.h"
#include "reference/env/posix_env.h"

namespace atrest::rescue {
namespace {

constexpr size_t kChunkBytes = 1 << 20;
constexpr size_t kLengthBytes = 4;
constexpr size_t kNumberBytes = 8;

// No channel of NATS Streaming has a slash in its name, so no server derives this key.
stores::Digest32 KeyOfLostFile(const stores::NamedKey& key, const std::string& name) {
  return stores::Derive(stores::Derivation::kChannel, AsText(key.key.view()), "lost+found/" + name);
}

// The result is shorter than `size` only at the end of the file.
Result<Bytes> ReadPiece(env::File& file, uint64_t offset, size_t size) {
  Bytes bytes(size);
  ATREST_ASSIGN(const size_t count, file.ReadAt(offset, bytes));
  bytes.resize(count);
  return bytes;
}

Status DamagedLostFile() { return {Code::kCorrupt, "it is damaged or incomplete"}; }

// Advances `offset` to the next chunk.
Result<Bytes> ReadChunk(env::File& file, uint64_t& offset) {
  ATREST_ASSIGN(const Bytes length, ReadPiece(file, offset, kLengthBytes));
  if (length.size() < kLengthBytes) return DamagedLostFile();
  const size_t size = LoadLe32(length.data());
  if (size > kChunkBytes + kNumberBytes + stores::kOverheadBytes) return DamagedLostFile();
  ATREST_ASSIGN(Bytes chunk, ReadPiece(file, offset + kLengthBytes, size));
  if (chunk.size() < size) return DamagedLostFile();
  offset += kLengthBytes + size;
  return chunk;
}

Status ReadEncryptedFile(env::File& file, const std::string& name, const stores::NamedKeys& keys,
                         const std::function<Status(ByteView)>& visit) {
  std::optional<stores::Opener> opener;
  uint64_t offset = 0;
  Bytes plain;
  for (uint64_t number = 0;; ++number) {
    ATREST_ASSIGN(const Bytes chunk, ReadChunk(file, offset));
    const auto fits = [&](const stores::NamedKey& key) {
      return opener.emplace(KeyOfLostFile(key, name)).OpenInto(chunk, plain);
    };
    if (number == 0 && std::ranges::none_of(keys, fits))
      return {Code::kInvalid, "no given key decrypts it"};
    if (number > 0 && !(opener && opener->OpenInto(chunk, plain))) return DamagedLostFile();
    if (plain.size() < kNumberBytes || LoadLe64(plain.data()) != number) return DamagedLostFile();
    if (plain.size() == kNumberBytes) return {};
    ATREST_TRY(visit(ByteView(plain).subspan(kNumberBytes)));
  }
}

}  // namespace

bool IsLostAndFound(const std::string& directory) {
  std::error_code error;
  return std::filesystem::is_regular_file(std::filesystem::path(directory) / kLostAndFoundIndex,
                                          error);
}

LostFileWriter::LostFileWriter(std::unique_ptr<env::File> file, const std::string& name,
                               const std::optional<stores::NamedKey>& key)
    : file_(std::move(file)) {
  if (key) key_ = KeyOfLostFile(*key, name);
}

Status LostFileWriter::AppendChunk(ByteView bytes) {
  if (!key_) return file_->Append(bytes);
  Bytes plain(kNumberBytes);
  StoreLe64(plain.data(), chunks_++);
  atrest::Append(plain, bytes);
  stores::NonceBytes nonce;
  env::SystemEntropy().Fill(nonce);
  const Bytes sealed = stores::Sealed(stores::Cipher::kChaCha, *key_, nonce, plain);
  Bytes length(kLengthBytes);
  StoreLe32(length.data(), static_cast<uint32_t>(sealed.size()));
  ATREST_TRY(file_->Append(length));
  return file_->Append(sealed);
}

Status LostFileWriter::Append(ByteView bytes) {
  for (size_t at = 0; at < bytes.size(); at += kChunkBytes)
    ATREST_TRY(AppendChunk(bytes.subspan(at, std::min(kChunkBytes, bytes.size() - at))));
  return {};
}

Status LostFileWriter::Finish() {
  if (key_) ATREST_TRY(AppendChunk({}));
  return file_->Sync();
}

Status ReadLostFile(env::File& file, const std::string& name, const stores::NamedKeys* keys,
                    const std::function<Status(ByteView)>& visit) {
  if (keys != nullptr) return ReadEncryptedFile(file, name, *keys, visit);
  for (uint64_t offset = 0;; offset += kChunkBytes) {
    ATREST_ASSIGN(const Bytes piece, ReadPiece(file, offset, kChunkBytes));
    if (piece.empty()) return {};
    ATREST_TRY(visit(piece));
  }
}

}  // namespace atrest::rescue
