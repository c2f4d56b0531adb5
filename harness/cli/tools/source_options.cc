#include "harness/cli/tools/source_options.h"

#include <charconv>
#include <cstdint>
#include <string_view>

#include "harness/cli/command.h"
#include "harness/cli/progress_line.h"
#include "harness/stores/archive/expansion.h"
#include "reference/base/utf8.h"

namespace atrest::cli {
namespace {

uint64_t ParseByteCount(const std::string& text) {
  uint64_t count = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), count);
  const std::string unit = ToLower(std::string(parsed.ptr));
  unsigned shift = 0;
  for (const std::string letter : {"", "k", "m", "g", "t", "p"}) {
    const bool is_unit = unit == letter || unit == letter + "b" || unit == letter + "ib";
    if (is_unit && parsed.ec == std::errc() && count > 0 && count <= UINT64_MAX >> shift)
      return count << shift;
    shift += 10;
  }
  throw CommandError{verdict::ExitCode::kUsage,
                     "--max-expanded: \"" + text + "\" is not a size such as 500M or 20G"};
}

void ShowArchiveProgress(uint64_t done, uint64_t all) {
  constexpr uint64_t kMegabyte = 1'000'000;
  static ProgressLine line;
  line.Show(done / kMegabyte, all / kMegabyte, "MB of the archive", done);
}

}  // namespace

void AddArchiveOptions(options::Verb verb) {
  const auto take = [](const std::string& text) {
    stores::archive::Settings().expanded_max = ParseByteCount(text);
  };
  verb.Each("--max-expanded", take,
            "Refuse an archive or backup that expands beyond this size, such as 500M or 20G "
            "(default: 200 times its own size, but at least 1G)")
      .Called("SIZE");
}

void ResolveSource(std::string& path, stores::archive::Wanted wanted) {
  stores::archive::Settings().on_progress = ShowArchiveProgress;
  path = ValueOr(stores::archive::MountSource(path, wanted));
}

}  // namespace atrest::cli
