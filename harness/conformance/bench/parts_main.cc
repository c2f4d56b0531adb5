// atrest-parts: what the bare parts of the work cost, for ci/bench/speed.py to hold the programs
// against. It is built with the tests and not installed.
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "harness/stores/sealing.h"
#include "harness/stores/stan/contents.h"
#include "harness/stores/stan/frames.h"
#include "reference/crypto/envelope.h"
#include "reference/env/posix_env.h"
#include "reference/env/posix_threads.h"
#include "reference/store/record.h"
#include "reference/wire/msg_proto.h"

namespace atrest {
namespace {

constexpr char kUsage[] =
    "usage: atrest-parts server SIZE           seconds a message of each part, as JSON\n"
    "       atrest-parts fill STORE SIZE COUNT write the channel bench, with the key bench\n"
    "       atrest-parts open STORE            seconds to decrypt and checksum it in memory\n";
constexpr char kName[] = "bench";
constexpr size_t kSliceBytes = 64 << 20;

template <typename Work>
double SecondsEach(size_t count, Work work) {
  env::SystemClock clock;
  const int64_t began = clock.NowNs();
  for (size_t i = 0; i < count; ++i) work();
  return static_cast<double>(clock.NowNs() - began) / 1e9 / static_cast<double>(count);
}

crypto::Envelope EnvelopeOf(crypto::Cipher cipher) {
  return {cipher, crypto::DeriveChannelKey(crypto::Secret(AsBytes(kName)), kName), {{}, 1}};
}

// Sealing and opening make the one copy.
void TimeServerParts(size_t size) {
  const size_t count = kSliceBytes / (size + 1'024);
  // Some processors copy ten times slower to just over a whole number of pages further on.
  const Bytes padded(size + 1'024, 'x');
  const ByteView payload = ByteView(padded).first(size);
  const Crc32 crc(Crc32::kIeee);
  const double copy = SecondsEach(count, [&] { (void)ToBytes(AsText(payload)); });
  std::printf(R"({"checksum": %g, "off": {"seal": %g, "open": %g})",
              SecondsEach(count, [&] { (void)crc.Of(payload); }), copy, copy);
  for (const crypto::Cipher cipher : {crypto::Cipher::kAes, crypto::Cipher::kChaCha}) {
    crypto::Envelope envelope = EnvelopeOf(cipher);
    const Bytes sealed = envelope.Seal(payload);
    std::printf(R"(, "%s": {"seal": %g, "open": %g})", std::string(CipherName(cipher)).c_str(),
                SecondsEach(count, [&] { (void)envelope.Seal(payload); }),
                SecondsEach(count, [&] { ATREST_CHECK(envelope.Open(sealed).ok()); }));
  }
  std::puts("}");
}

std::string SlicePath(const std::string& store, uint64_t number, const char* suffix) {
  return store + "/" + stores::SliceName(kName, number, suffix);
}

Status Fill(const std::string& store, size_t size, uint64_t count) {
  env::PosixFileSystem files;
  crypto::Envelope envelope = EnvelopeOf(crypto::Cipher::kAes);
  const Crc32 crc(Crc32::kIeee);
  const Bytes payload(size, 'x');
  wire::Message message;
  message.subject = kName;
  message.timestamp_ns = env::SystemClock().NowNs();
  Bytes record, data, index;
  for (uint64_t slice = 1; message.sequence < count; ++slice) {
    data = index = {1, 0, 0, 0};  // the version
    while (message.sequence < count && data.size() + index.size() < kSliceBytes) {
      ++message.sequence;
      message.data = envelope.Seal(payload);
      record.clear();
      wire::Encode(message, record);
      store::AppendIndexRecord({message.sequence, data.size(), message.timestamp_ns,
                                static_cast<uint32_t>(record.size())},
                               crc, index);
      store::AppendRecord(record, crc, data);
    }
    ATREST_TRY(env::WriteWhole(files, SlicePath(store, slice, stores::kDataSuffix), data));
    ATREST_TRY(env::WriteWhole(files, SlicePath(store, slice, stores::kIndexSuffix), index));
  }
  return {};
}

void OpenAll(ByteView slice) {
  stores::MemorySource file(slice);
  stores::Opener opener(stores::Derive(stores::Derivation::kChannel, kName, kName));
  const stores::Checksum checksum;
  Bytes plain;
  uint64_t at = stores::kFirstOffset;
  while (const auto record = FrameAt(file, at, stores::Framing::kUntyped, checksum, nullptr)) {
    const auto message = stores::DecodeMessage(record->payload);
    ATREST_CHECK(record->is_right() &&
                 opener.OpenInto(message.value().data.value_or(ByteView()), plain));
    at = record->end();
  }
}

void TimeOpening(const std::string& store) {
  env::PosixFileSystem files;
  std::vector<Bytes> slices;
  const auto next = [&] { return SlicePath(store, slices.size() + 1, stores::kDataSuffix); };
  while (files.Exists(next()))
    slices.push_back(env::ReadWhole(files, next(), 2 * kSliceBytes).value());
  const auto open_all = [&] {
    env::ParallelFor(slices.size(), env::Processors(), [&](size_t i) { OpenAll(slices[i]); });
  };
  std::printf("%g\n", SecondsEach(1, open_all));
}

Status Run(const std::vector<std::string>& words) {
  const auto number = [&](size_t i) { return std::strtoull(words[i].c_str(), nullptr, 10); };
  if (words.size() == 4 && words[0] == "fill") return Fill(words[1], number(2), number(3));
  if (words.size() == 2 && words[0] == "server") {
    TimeServerParts(number(1));
  } else if (words.size() == 2 && words[0] == "open") {
    TimeOpening(words[1]);
  } else {
    return {Code::kInvalid, kUsage};
  }
  return {};
}

}  // namespace
}  // namespace atrest

int main(int argc, char** argv) {
  const atrest::Status done = atrest::Run({argv + 1, argv + argc});
  if (!done.ok()) std::fprintf(stderr, "%s\n", done.message().c_str());
  return done.ok() ? 0 : 1;
}
