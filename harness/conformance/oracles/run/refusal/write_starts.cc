#include "harness/conformance/oracles/run/refusal/write_starts.h"

#include <utility>

#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/oracles/run/opaque/store_image.h"
#include "harness/scenario/verdict/recording.h"

namespace atrest::runner {

void NoteWriteStarts(const verdict::Observation& seen, driver::Driver& driver,
                     WriteStarts& starts) {
  using CallKind = verdict::FileCall::Kind;
  if (seen.recording) {
    for (const verdict::FileCall& call : seen.recording->calls) {
      if (call.error != 0) continue;
      if (call.kind == CallKind::kWrite) starts[call.path].insert(call.offset);
      if (call.kind == CallKind::kRename) starts[call.to] = std::exchange(starts[call.path], {});
      if (call.kind == CallKind::kRemove) starts.erase(call.path);
    }
  }
  const auto image = ReadStoreImage(driver.files(), driver.directory());
  if (!image.ok()) return;
  for (const auto& [path, bytes] : image.value().files)
    starts[path].insert(judge::FileOffsetOf(bytes, judge::SizeWithoutPadding(bytes)));
}

}  // namespace atrest::runner
