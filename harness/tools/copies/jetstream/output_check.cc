#include "harness/tools/copies/jetstream/output_check.h"

#include <algorithm>
#include <filesystem>
#include <memory>

#include "harness/stores/caching_tree.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/copies/jetstream/sealer.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

class MemorySink : public FileSink {
 public:
  explicit MemorySink(stores::MemoryTree& tree) : tree_(tree) {}

  Status Put(const std::string& path, ByteView bytes) override {
    tree_.Put(path, Bytes(bytes.begin(), bytes.end()));
    return {};
  }

 private:
  stores::MemoryTree& tree_;
};

analysis::jetstream::Request RequestFor(const stores::StoreToRead& output,
                                        const analysis::Question& question) {
  analysis::jetstream::Request request{question};
  if (!question.output_config || UnappliedConfiguration(question)) return request;
  analysis::ServerConfig& config = request.config.emplace(*question.output_config);
  request.check_store_dir = false;
  request.applies_only_limits = true;
  config.encryption = {};
  config.server_name.clear();  // The file may be that of another node.
  // The file may have been given only for its key.
  config.has_cluster_port = std::ranges::any_of(stores::jetstream::FoldersOf(output),
                                                &stores::jetstream::StreamFolder::is_raft);
  // A cluster spreads the streams of a merge over its nodes.
  if (!config.has_cluster_port && !question.output_config->ClusteredBy().empty())
    config.max_file_store.reset();
  config.has_gateway_port = false;
  config.extends_domain = false;
  return request;
}

}  // namespace

Result<ExaminedStore> ExamineOutput(const OutFolder& out, const stores::NamedKey* key,
                                    const stores::Workers& workers,
                                    const analysis::Question& question) {
  stores::CachingTree tree(std::make_unique<stores::PosixTree>(out.path()));
  // Whether a server finds the streams depends on the name that the output is going to have.
  std::error_code error;
  const auto place =
      std::filesystem::weakly_canonical(std::filesystem::absolute(out.directory(), error), error);
  stores::StoreToRead store{tree, {}, error ? out.directory() : place.string()};
  ATREST_ASSIGN(store.files, tree.List());
  if (key != nullptr) store.keys = {*key};
  store.workers = workers;
  ATREST_ASSIGN(ExaminedStore examined,
                ExamineStore(store, out.path(), RequestFor(store, question)));
  for (StreamCopy& copy : examined.copies) copy.store = nullptr;
  return examined;
}

std::optional<std::string> UnappliedConfiguration(const analysis::Question& question) {
  const analysis::ServerConfig* config = question.output_config.get();
  if (config == nullptr || (config->IsComplete() && config->refusal.empty())) return std::nullopt;
  return "The output was not checked against the accounts and limits in " + config->file +
         (config->refusal.empty() ? ", because a part of that configuration is not available here."
                                  : ", because a server refuses it: " + config->refusal + ".") +
         " Run `atrest inspect` on it with --config, in the server's environment.";
}

Result<analysis::Findings> RefusedSettings(
    const std::map<std::pair<std::string, std::string>, std::string>& settings,
    const analysis::Question& question) {
  stores::MemoryTree tree;
  MemorySink sink(tree);
  for (const auto& [stream, json] : settings) {
    const auto& [account, name] = stream;
    ATREST_TRY(
        PutMetafile(sink, "jetstream/" + account + "/streams/" + name + "/", name, AsBytes(json)));
  }
  stores::StoreToRead store{tree, {}};
  ATREST_ASSIGN(store.files, tree.List());
  ATREST_ASSIGN(analysis::Analysis found,
                analysis::jetstream::Analyze(store, RequestFor(store, question)));
  std::erase_if(found.findings, [](const analysis::Finding& it) {
    return it.id != analysis::ids::kOverConfiguredLimit;
  });
  return std::move(found.findings);
}

}  // namespace atrest::rescue
