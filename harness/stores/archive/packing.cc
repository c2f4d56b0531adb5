#include "harness/stores/archive/packing.h"

#include <string>
#include <utility>

#include "harness/stores/zstd_decoder.h"

namespace atrest::stores::archive {

Packing PackingOf(std::string_view head) {
  constexpr size_t kTarMagicAt = 257;
  if (head.starts_with("\x1F\x8B")) return Packing::kGzip;
  if (BeginsZstdFrame(head)) return Packing::kZstd;
  if (head.starts_with(std::string_view("\xFF\x06\0\0S2sTwO", 10))) return Packing::kS2;
  // The header of a tar archive pads its first field with zeros, which no text has.
  const bool is_tar = head.size() > kTarMagicAt && head.find('\0') < kTarMagicAt &&
                      head.substr(kTarMagicAt).starts_with("ustar");
  return is_tar ? Packing::kTar : Packing::kNone;
}

Status RefuseOtherPacking(std::string_view head) {
  constexpr std::pair<std::string_view, const char*> kOthers[] = {
      {"\xFD\x37zXZ", "xz"}, {"\x04\x22\x4D\x18", "lz4"}, {"BZh", "bzip2"}, {"PK\x03\x04", "zip"}};
  for (const auto& [magic, name] : kOthers) {
    if (!head.starts_with(magic)) continue;
    return {Code::kInvalid, std::string("it is compressed with ") + name +
                                ", but atrest reads only gzip and zstd; unpack it first"};
  }
  const std::string_view text = head.substr(0, head.find('\0'));
  for (size_t end = text.find('\n'); end != std::string_view::npos;
       end = text.find('\n', end + 1)) {
    if (PackingOf(head.substr(end + 1)) == Packing::kNone) continue;
    return {Code::kInvalid,
            "it begins with " + std::to_string(end + 1) +
                " bytes of text, such as a warning of tar, and the archive follows them. Create it "
                "again with the standard error kept apart, or remove the text with `tail -c +" +
                std::to_string(end + 2) + "`"};
  }
  return {};
}

}  // namespace atrest::stores::archive
