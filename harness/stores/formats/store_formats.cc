#include "harness/stores/formats/store_formats.h"

#include <algorithm>
#include <iterator>

#include "harness/stores/jetstream/stream_folders.h"
#include "harness/stores/jetstream/streams.h"

namespace atrest::stores {
namespace {

constexpr Format kFormats[] = {
    {"jetstream", "a JetStream store", jetstream::IsStore, jetstream::ReadStore},
};

}  // namespace

const Format* FormatOf(const std::vector<TreeEntry>& files) {
  const auto found =
      std::ranges::find_if(kFormats, [&](const Format& format) { return format.is_one(files); });
  return found == std::end(kFormats) ? nullptr : found;
}

}  // namespace atrest::stores
