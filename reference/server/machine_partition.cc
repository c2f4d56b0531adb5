// The part of Machine that runs the check for conflicts between partitions.
#include <utility>

#include "reference/server/machine.h"
#include "reference/server/part_options.h"

namespace atrest::server {

// CheckPhases continues the start when the check has passed.
Status Machine::StartPartition(PartitionCheck::Handles handles) {
  PartitionCheck::Member member{options_.cluster_id, server_id_,
                                StreamingOptionsOf(options_).partition};
  member.knows_all_subscribers = broker_ != nullptr && broker_->routes() == nullptr;
  stan::Bus& bus = *this;
  partition_ = std::make_unique<PartitionCheck>(std::move(member), handles, bus, log_);
  work_left_ = true;
  return partition_->Start(now_ns_, DiscoveredServers());
}

void Machine::TickPartition() {
  partition_->Tick(now_ns_, DiscoveredServers());
  if (partition_->failure().ok()) return;
  failure_ = partition_->failure();
  exit_code_ = 1;
}

uint64_t Machine::DiscoveredServers() const {
  if (external_) return external_->discovered_servers();
  return broker_->routes() != nullptr ? broker_->routes()->discovered_servers() : 0;
}

}  // namespace atrest::server
