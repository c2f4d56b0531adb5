#include "harness/tools/analysis/stan/assumptions.h"

#include "harness/base/text.h"

namespace atrest::analysis {
namespace {

std::string StanKeyText(const StanPremises& premises) {
  if (!premises.encrypts) return "The server runs without -encrypt.";
  return premises.key.empty() ? "The server runs with -encrypt, and its key was not given."
                              : "The server runs with -encrypt and has " + premises.key + ".";
}

std::string StanNodesText(const StanPremises& premises) {
  if (premises.node_id.empty() && premises.raft_logs == 0)
    return "The store belongs to a single server.";
  const std::string node = premises.node_id.empty() ? "one node" : "node " + premises.node_id;
  if (premises.raft_logs > 1) {
    return "The store of " + node + " was compared with the Raft logs of " +
           Counted(premises.raft_logs, "node") + ", and no further node is ahead of these.";
  }
  return "Only " + node + " of the cluster was seen" +
         (premises.raft_logs == 0 ? ", without its Raft log" : "") +
         ", and no other node is ahead of it.";
}

std::string StanSettingsText(const StanPremises& premises) {
  if (!premises.has_options) {
    return std::string("The server has the cluster ID of the store and ") +
           premises.default_limits + ", because its options were not given.";
  }
  return "The server runs with the given options." +
         (premises.left_out.empty() ? ""
                                    : " This prediction ignores the following settings: " +
                                          Join(premises.left_out) + ".");
}

}  // namespace

Assumptions StanAssumptions(const StanPremises& premises) {
  return {StanKeyText(premises), "The server behaves like 0.25.6, the last release.",
          StanNodesText(premises), StanSettingsText(premises)};
}

}  // namespace atrest::analysis
