#include "harness/tools/copies/jetstream/output_check.h"

#include <algorithm>
#include <filesystem>
#include <memory>

#include "harness/stores/caching_tree.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/config/operator_config.h"
#include "harness/tools/analysis/jetstream/store_findings.h"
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

// Returns a clause, or "" if the accounts and their limits are known.
std::string WhyLimitsAreUnknown(const analysis::ServerConfig& config) {
  if (!config.refusal.empty()) return "a server refuses that file: " + config.refusal;
  for (const analysis::UnsetVariable& variable : config.unset_variables) {
    if (variable.affects_limits) return "the variable " + variable.name + " is not set here";
  }
  const analysis::OperatorConfig* operators = config.operators.get();
  if (operators != nullptr && (!operators->knows_operators || !operators->doubt.empty()))
    return "the JWTs of the operator or of its accounts are not available here";
  return "";
}

// The parts that WhyLimitsAreUnknown passes over do not matter, so they count as present.
analysis::ServerConfig Completed(analysis::ServerConfig config) {
  config.has_cluster_port = config.has_cluster_port || config.may_have_port;
  config.has_tpm_key = false;
  config.unset_variables.clear();
  return config;
}

analysis::jetstream::Request RequestFor(const stores::StoreToRead& output,
                                        const analysis::Question& question) {
  analysis::jetstream::Request request{question};
  if (!question.output_config || !WhyLimitsAreUnknown(*question.output_config).empty())
    return request;
  analysis::ServerConfig& config = request.config.emplace(Completed(*question.output_config));
  request.check_store_dir = false;
  request.applies_only_limits = true;
  config.encryption = {};
  config.server_name.clear();  // The file may be that of another node.
  // The file may have been given only for its key.
  config.has_cluster_port = std::ranges::any_of(stores::jetstream::FoldersOf(output),
                                                &stores::jetstream::StreamFolder::is_raft);
  // A cluster spreads the streams of a merge over its nodes.
  if (!config.has_cluster_port && IsForCluster(question)) config.max_file_store.reset();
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

bool IsForCluster(const analysis::Question& question) {
  return question.output_config && !Completed(*question.output_config).ClusteredBy().empty();
}

std::optional<ConfigurationDoubt> DoubtAboutConfiguration(const analysis::Question& question) {
  if (!question.output_config) return std::nullopt;
  const analysis::ServerConfig& given = *question.output_config;
  if (const std::string why = WhyLimitsAreUnknown(given); !why.empty()) {
    return ConfigurationDoubt{
        "The output was not checked against the accounts and limits in " + given.file +
            ", because " + why +
            ". Run `atrest inspect` on it with --config, in the server's environment.",
        !given.refusal.empty()};
  }
  analysis::ServerConfig config = Completed(given);
  config.refusal = analysis::RefusalAtStart(config);
  const analysis::Findings refused = analysis::jetstream::StartFindings(
      config, question.releases.value_or(analysis::Releases()).last);
  if (refused.empty()) return std::nullopt;
  return ConfigurationDoubt{given.file + ": " + refused.front().cause, true};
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
    // `restore --replicas` chooses the tier.
    const bool is_of_account =
        it.id == analysis::ids::kJetstreamOff ||
        (it.id.starts_with("account-") && it.id != analysis::ids::kAccountTierMissing);
    return IsSafe(it.effect) || !(is_of_account || it.id == analysis::ids::kOverConfiguredLimit);
  });
  return std::move(found.findings);
}

}  // namespace atrest::rescue
