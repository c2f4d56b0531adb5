#include "harness/tools/common/opener.h"

#include "harness/stores/keys/key_readings.h"

namespace atrest::exporting {

std::vector<NamedKey> AllReadings(const std::vector<keys::GivenKey>& keys) {
  std::vector<NamedKey> all;
  std::vector<NamedKey> others;
  for (size_t i = 0; i < keys.size(); ++i) {
    const std::string name = "key " + std::to_string(i + 1) + " (" + keys[i].source + ")";
    all.push_back({name, keys[i].key, true});
    for (const keys::KeyReading& reading : keys::OtherReadings(keys[i].key)) {
      others.push_back({name + ", " + reading.how, reading.key, false});
    }
  }
  all.insert(all.end(), others.begin(), others.end());
  return all;
}

}  // namespace atrest::exporting
