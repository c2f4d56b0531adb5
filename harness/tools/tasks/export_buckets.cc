#include "harness/tools/tasks/export_buckets.h"

#include <algorithm>

#include "harness/base/text.h"

namespace atrest::tasks {
namespace {

std::string StreamPrefixOf(const BucketArguments& arguments) {
  return arguments.values.empty() ? "OBJ_" : "KV_";
}

std::string LastComponent(const std::string& path) { return path.substr(path.rfind('/') + 1); }

}  // namespace

Result<std::string> StreamOfBucket(const BucketArguments& arguments,
                                   const std::vector<std::string>& streams) {
  constexpr size_t kBucketsShownMax = 20;
  const std::string given = arguments.values + arguments.objects;
  const std::string prefix = StreamPrefixOf(arguments);
  const std::string bare = LastComponent(given);
  const std::string account = given.substr(0, given.size() - bare.size());
  std::vector<std::string> buckets;
  // The name of the bucket's stream is accepted too.
  for (const std::string& name : {prefix + bare, bare}) {
    const auto is_it = [&](const std::string& stream) {
      return name.starts_with(prefix) &&
             (account.empty() ? LastComponent(stream) : stream) == account + name;
    };
    if (std::ranges::any_of(streams, is_it)) return account + name;
  }
  for (const std::string& stream : streams) {
    const std::string name = LastComponent(stream);
    if (name.starts_with(prefix) && buckets.size() < kBucketsShownMax)
      buckets.push_back(stream.substr(0, stream.size() - name.size()) + name.substr(prefix.size()));
  }
  return Status(Code::kInvalid,
                std::string("the store has no ") +
                    (arguments.values.empty() ? "object store" : "key-value bucket") + " named " +
                    given + (buckets.empty() ? "" : "; it has " + Join(buckets)));
}

const char* BucketLinesName(const BucketArguments& arguments) {
  return arguments.values.empty() ? "objects.jsonl" : "values.jsonl";
}

Result<exporting::BucketSummary> ExportBucket(const BucketArguments& arguments,
                                              stores::Store& store,
                                              const exporting::ExportOptions& options,
                                              exporting::BucketOutput& output) {
  const std::string bucket =
      LastComponent(options.channels.front()).substr(StreamPrefixOf(arguments).size());
  return arguments.values.empty() ? exporting::ExportObjects(store, options, bucket, output)
                                  : exporting::ExportValues(store, options, bucket, output);
}

std::vector<std::string> BucketSentences(const BucketArguments& arguments,
                                         const exporting::BucketSummary& summary,
                                         const std::string& where) {
  const bool has_objects = arguments.values.empty();
  const char* const thing = has_objects ? "object" : "key";
  std::string text = (has_objects ? "Checked the digests of " : "Exported the values of ") +
                     Counted(summary.written, thing) +
                     (where.empty() ? "." : "; the output is in " + where + ".");
  std::vector<std::string> sentences = {text};
  const auto add = [&](uint64_t count, const char* before, const char* noun, const char* after) {
    if (count > 0) sentences.push_back(before + Counted(count, noun) + after);
  };
  add(summary.deleted, "Left out ", thing, " that had been deleted.");
  add(summary.expired, "Left out ", thing, " that had expired.");
  add(summary.links, "Listed ", "link", ", without a file; see the member \"link\".");
  add(summary.renamed, "Escaped the name of ", "file", "; see the member \"file\".");
  add(summary.doubtful, "Marked ", thing, " with \"doubt\".");
  add(summary.failed, "DAMAGED: The check failed for ", thing, "; see the member \"error\".");
  return sentences;
}

}  // namespace atrest::tasks
