#include "harness/stores/raftlog/node_store.h"

#include <utility>

#include "harness/stores/raftlog/node_durables.h"
#include "harness/stores/stan/consumers.h"

namespace atrest::stores {
namespace {

class ClusterNodeStore : public Store {
 public:
  ClusterNodeStore(std::unique_ptr<Store> messages, std::string directory,
                   const OpenOptions& options)
      : messages_(std::move(messages)),
        directory_(std::move(directory)),
        files_(options.files),
        secrets_(SecretsOf(options.keys)) {}

  Result<std::vector<StreamInfo>> ListStreams() override { return messages_->ListStreams(); }
  Status ReadMessages(const ReadRequest& request, MessageVisitor& visitor) override {
    return messages_->ReadMessages(request, visitor);
  }
  Status ListMessages(const std::string& stream, const EntryVisitor& visit) override {
    return messages_->ListMessages(stream, visit);
  }
  std::string ClusterNodeId() override { return messages_->ClusterNodeId(); }

  Result<ConsumerList> ListConsumers() override {
    const auto durables = inspect::ReadNodeDurables(files_, directory_, secrets_);
    ATREST_TRY(durables.status());
    ConsumerList list;
    for (const auto& [channel, subscriptions] : durables.value())
      AppendDurables(channel, subscriptions, list.consumers);
    return list;
  }

 private:
  const std::unique_ptr<Store> messages_;
  const std::string directory_;
  env::FileSystem& files_;
  const std::vector<Secret> secrets_;
};

}  // namespace

std::unique_ptr<Store> WithRaftLog(std::unique_ptr<Store> messages, const std::string& directory,
                                   const OpenOptions& options) {
  return std::make_unique<ClusterNodeStore>(std::move(messages), directory, options);
}

}  // namespace atrest::stores
