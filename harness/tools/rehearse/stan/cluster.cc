#include "harness/tools/rehearse/stan/cluster.h"

#include <algorithm>
#include <memory>
#include <set>

#include "harness/drivers/client/access.h"
#include "harness/drivers/client/timeout_now.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

// Each times the patience.
constexpr std::chrono::milliseconds kElectionMax(15'000);
constexpr std::chrono::milliseconds kTakeOverMax(1'000);
// A node that is behind loses its election, until it has caught up.
constexpr int kTakeOversMax = 10;

bool Leads(NodeGroup& running, size_t node) {
  bool leads = false;
  for (const verdict::LogLine& line : running.LogOf(node)) {
    if (line.text.contains("finished leader promotion actions")) leads = true;
    if (line.text.contains("server lost leadership")) leads = false;
  }
  return leads;
}

}  // namespace

Result<std::vector<std::string>> StanCluster::ArgumentsOf(size_t node, const std::string& log,
                                                          uint16_t nats_port) const {
  env::PosixFileSystem files;
  const std::string copied = log + "/" + kCopiedLog;
  if (id.find_first_of("./") != std::string::npos)
    return Status(Code::kInvalid, "the cluster ID is not a valid directory name");
  if (files.Exists(copied)) ATREST_TRY(files.Rename(copied, log + "/" + id));
  return std::vector<std::string>{"-ns=nats://127.0.0.1:" + std::to_string(nats_port), "-clustered",
                                  "-cluster_node_id=" + nodes[node], "-cluster_log_path=" + log};
}

Status StanCluster::Elect(NodeGroup& running, size_t node, uint16_t nats_port, const Login& login,
                          int patience) const {
  const client::Endpoint hub{.port = nats_port,
                             .access = std::make_shared<client::Access>(client::Access{
                                 .user = {login.user, login.password}, .is_users_server = true})};
  const auto has_one_leader = [&] {
    size_t leaders = 0;
    for (size_t i = 0; i < nodes.size(); ++i) leaders += Leads(running, i) ? 1 : 0;
    return leaders == 1;
  };
  for (int i = 0; i < kTakeOversMax; ++i) {
    if (!running.Await(kElectionMax * patience, has_one_leader))
      return {Code::kIo, "the nodes did not elect a leader; did you list the store of every node?"};
    if (Leads(running, node)) return {};
    driver::SendTimeoutNow(hub, id, nodes[node], kTakeOverMax * patience);
    running.Await(kTakeOverMax * patience, [&] { return Leads(running, node); });
  }
  return {Code::kIo, "node " + nodes[node] + " did not become the leader"};
}

Status CheckStanNodes(const std::vector<std::string>& nodes, size_t logs) {
  if (std::ranges::any_of(nodes, &std::string::empty)) {
    if (nodes.size() == 1 && logs == 0) return {};
    return {Code::kInvalid,
            "one of the stores does not belong to a cluster node; rehearse it separately"};
  }
  if (std::set(nodes.begin(), nodes.end()).size() != nodes.size())
    return {Code::kInvalid, "two stores belong to the same node"};
  if (logs == nodes.size()) return {};
  return {Code::kInvalid,
          "this store belongs to a cluster; list the store of every node and, in the same order, "
          "pass each node's Raft log directory with --raft-log"};
}

}  // namespace atrest::rehearse
