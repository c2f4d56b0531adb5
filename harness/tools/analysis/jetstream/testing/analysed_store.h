// For tests: a copy in memory of a store from fixtures/jetstream, to change and to analyse.
// It is a base of test fixtures.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "reference/base/check.h"

namespace atrest::analysis::jetstream {

inline constexpr char kOrdersFolder[] = "jetstream/$G/streams/ORDERS/";
using FindingIds = std::set<std::string>;

class AnalysedStore {
 protected:
  // NAME is relative to fixtures/jetstream.
  void Load(const std::string& name) {
    tree_ = {};
    request_ = {};
    keys_.clear();
    stores::PosixTree disk(stores::jetstream::kGolden + name + "/store");
    for (const stores::TreeEntry& entry : disk.List().value()) {
      if (entry.kind != stores::TreeEntry::Kind::kStored) continue;
      tree_.Put(entry.path, disk.Read(entry, 0).value());
    }
    if (!name.starts_with("crashes/")) keys_ = stores::jetstream::KeysOf(name);
  }

  // Moves the files whose paths begin with FROM, or removes them if TO is empty.
  void Move(const std::string& from, const std::string& to) {
    for (const stores::TreeEntry& entry : tree_.List().value()) {
      if (entry.kind != stores::TreeEntry::Kind::kStored || !entry.path.starts_with(from)) continue;
      if (!to.empty()) tree_.Put(to + entry.path.substr(from.size()), tree_.At(entry.path));
      tree_.Remove(entry.path);
    }
  }

  // FILE is in the stream ORDERS.
  void Change(const std::string& file, const std::function<void(Bytes&)>& change) {
    Bytes bytes = tree_.At(kOrdersFolder + file);
    change(bytes);
    tree_.Put(kOrdersFolder + file, std::move(bytes));
  }

  // Edits the plaintext configuration of ORDERS, or of its CONSUMER, and keeps its checksum right.
  void Configure(const nlohmann::json& patch, const std::string& consumer = "") {
    const std::string folder = kOrdersFolder + (consumer.empty() ? "" : "obs/" + consumer + "/");
    auto json = nlohmann::json::parse(AsText(tree_.At(folder + "meta.inf")));
    json.merge_patch(patch);
    const Bytes text = ToBytes(json.dump());
    const uint64_t hash =
        stores::jetstream::NamedHash(consumer.empty() ? "ORDERS" : "ORDERS/" + consumer)(text);
    Bytes sum;
    for (int shift = 0; shift < 64; shift += 8) sum.push_back(static_cast<uint8_t>(hash >> shift));
    tree_.Put(folder + "meta.inf", text);
    tree_.Put(folder + "meta.sum", ToBytes(ToHex(sum)));
  }

  ServerConfig& Config() {
    request_.check_store_dir = false;
    if (!request_.config) request_.config.emplace().has_jetstream = true;
    return *request_.config;
  }

  // Returns the ids of the findings that are not safe. RELEASES may be empty.
  FindingIds Problems(const std::string& releases = "") {
    request_.question.releases.reset();
    if (!releases.empty()) request_.question.releases = ParseReleases(releases).value();
    found_ = Analyze({tree_, tree_.List().value(), "/data", keys_}, request_).value();
    FindingIds ids;
    for (const Finding& finding : found_.findings) {
      ATREST_CHECK(!finding.cause.empty());
      if (!IsSafe(finding.effect)) ids.insert(finding.id);
    }
    return ids;
  }

  // The first finding with ID of the last analysis, or an empty one.
  Finding Found(const std::string& id) const {
    const auto found = std::ranges::find(found_.findings, id, &Finding::id);
    return found == found_.findings.end() ? Finding() : *found;
  }

  stores::MemoryTree tree_;
  stores::NamedKeys keys_;
  Request request_;
  Analysis found_;
};

}  // namespace atrest::analysis::jetstream
