#include <algorithm>

#include "harness/stores/jetstream/surveyed.h"

namespace atrest::stores::jetstream {
namespace {

constexpr int kBlockIndexes = 9;  // the last version that has an index for each block

// The least version by the index of a stream, or what lies beside it.
int MinorOf(const Surveyed& stream) {
  if (stream.folder.Find("sources.db") != nullptr || stream.folder.Find("commit.idx") != nullptr) {
    return 15;
  }
  constexpr int kByIndexVersion[] = {0, 10, 11, 12, 14};
  if (stream.files.index) return kByIndexVersion[stream.files.index->version];
  if (stream.folder.Find("msgs/index.db") != nullptr) return 10;
  const bool has_own = std::ranges::any_of(stream.folder.files, [](const auto& file) {
    return file.first.ends_with(".idx") && file.first.starts_with("msgs/");
  });
  return has_own ? kBlockIndexes : 0;
}

}  // namespace

Writer WriterOf(const SurveyedStore& store) {
  Writer writer;
  bool is_exact = false;
  for (const Surveyed& stream : store) {
    const int minor = MinorOf(stream);
    if (minor < writer.minor) continue;
    is_exact = minor > writer.minor ? stream.files.index.has_value()
                                    : is_exact || stream.files.index.has_value();
    writer.minor = minor;
  }
  if (writer.minor == 0) return writer;
  writer.name = "nats-server 2." + std::to_string(writer.minor);
  if (writer.minor == kBlockIndexes) {
    writer.name += " or older";
  } else if (writer.minor >= 14 || !is_exact) {
    writer.name += " or later";
  }
  return writer;
}

}  // namespace atrest::stores::jetstream
