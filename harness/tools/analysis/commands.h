// Builds the commands that findings suggest, quoted for a shell. A key itself never appears.
// Threads: values.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/keys/given_key.h"

namespace atrest::analysis {

class Commands {
 public:
  Commands() = default;
  // STORE is the path as the user gave it, and KEYS are the keys that were given.
  Commands(const std::string& store, const std::vector<keys::GivenKey>& keys);

  // "atrest VERB STORE KEY-OPTIONS MORE". MORE must be quoted already.
  std::string Of(std::string_view verb, std::string_view more = {}) const;
  // `rescue` into a new directory beside the store, and `export` into a file beside it.
  std::string Rescue(std::string_view more = {}) const;
  std::string Export() const;
  std::string Reseal(std::string_view more) const;
  // `rescue` of all nodes into one store.
  std::string RescueForSingleServer() const;

  // Returns commands whose Rescue and Reseal take only the node in DIRECTORY, which is empty for
  // the whole store. They prefer its CONFIG file, and drop all others if KEY_NAME is its key.
  Commands OfNode(const std::string& directory, const std::string& key_name,
                  const std::string& config) const;
  // Makes Rescue and Reseal write their store for RELEASE instead of the one that wrote the input.
  void SetTargetRelease(const std::string& release) { target_ = " --server-version " + release; }
  // Several keys decrypt the store, so a rescue without a configuration has to name the new one.
  void DemandNewKey() { new_key_ = " --new-key-file KEY_FILE"; }
  bool is_of_node() const { return !node_.empty(); }
  // The quoted path of FILE, which is relative to the store.
  std::string Path(const std::string& file) const;

 private:
  std::string OfOneNode(std::string_view verb, std::string_view more) const;
  std::string Beside(std::string_view suffix) const;

  std::string store_ = "STORE";
  std::vector<std::string> key_sources_;
  std::string node_;
  std::string target_;
  std::string new_key_;
  std::vector<std::string> key_sources_of_node_;
};

// `reseal` refuses a JetStream store that lacks data. `rescue` accepts it, with the same options.
std::string WithRescueForReseal(std::string command);

}  // namespace atrest::analysis
