// The settings that a server has confirmed for one stream and its consumers. No recovery may change
// them, or take away their owner. The name of the stream itself is "" here.
// Threads: values.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/scenario/verdict/server_state.h"

namespace atrest::oracle {

// The symptom of the model's note that a server has not reported a state.
inline constexpr char kUnreadStateSymptom[] = "the state could not be read";

struct SettingChange {
  std::string name;
  std::string from;  // These two are empty for a setting that is unset.
  std::string to;
};

// The first change that a server may not make by itself. There is none if either side is unknown.
std::optional<SettingChange> ChangeBetween(const std::string& owner,
                                           const verdict::ReportedSettings& before,
                                           const verdict::ReportedSettings& after);

class Definitions {
 public:
  const verdict::SettingsByOwner& settings() const { return settings_; }

  // Takes the owner to exist with these settings, and returns how they differ from the last ones.
  std::optional<SettingChange> Adopt(const std::string& owner,
                                     const verdict::ReportedSettings& seen);
  void ForgetSettings(const std::string& owner) { settings_.erase(owner); }
  // Returns false if the owner has not been seen since the last such call.
  bool NoteMissing(const std::string& owner) { return missing_.insert(owner).second; }

 private:
  verdict::SettingsByOwner settings_;
  std::set<std::string> missing_;
};

}  // namespace atrest::oracle
