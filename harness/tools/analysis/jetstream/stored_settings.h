// The members of a stream's or a consumer's meta.inf that decide whether a server loads it.
// Errors: a member that is missing or has another type reads as absent. Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/analysis/releases.h"

namespace atrest::analysis::jetstream {

// A limit that is not positive is no limit.
struct StoredSettings {
  std::string name = {};
  bool has_api_level = false;
  int64_t api_level = 0;             // That a server must have to load it.
  std::string newest_member = {};    // The member that was introduced last,
  Release newest_member_since = {};  // and the first release that knows it.
  std::map<std::string, Release> used_members =
      {};                           // Those since 2.11 that are set, with their first releases.
  std::string unknown_member = {};  // One that no release knows.
  bool is_in_memory = false;
  // For a stream, these two are the limits on its consumers.
  int64_t max_ack_pending = 0;
  int64_t inactive_threshold_ns = 0;

  // Of a stream.
  std::vector<std::string> subjects = {};
  bool has_template = false;
  int64_t replicas = 1;
  int64_t max_bytes = 0;
  int64_t max_consumers = 0;
  int64_t duplicate_window_ns = 0;

  // Of a consumer.
  bool is_internal = false;  // The server made it for a mirror or a source.
  bool is_filtered = false;
  bool acknowledges_each = false;
  bool acknowledges_by_flow_control = false;
  bool is_prioritized = false;
  bool delivers_all = false;
  bool delivers_last = false;
  int64_t start_sequence = 0;
  int64_t max_batch = 0;
};

// A member of a configuration that a release after 2.10 introduced.
struct RecentMember {
  std::string name;
  Release since;
};
std::vector<RecentMember> RecentStreamMembers();
std::vector<RecentMember> RecentConsumerMembers();

StoredSettings StreamSettingsOf(const std::string& json);
StoredSettings ConsumerSettingsOf(const std::string& json);

}  // namespace atrest::analysis::jetstream
