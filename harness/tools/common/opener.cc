#include "harness/tools/common/opener.h"

#include "harness/stores/keys/key_readings.h"

namespace atrest::exporting {

std::vector<NamedKey> ReadingsOf(const std::vector<keys::GivenKey>& keys, size_t index) {
  const keys::GivenKey& given = keys.at(index);
  const std::string name = "key " + std::to_string(index + 1) + " (" + given.source + ")";
  std::vector<NamedKey> readings = {{name, given.key, true}};
  for (const keys::KeyReading& reading : keys::OtherReadings(given.key))
    readings.push_back({name + ", " + reading.how, reading.key, false});
  return readings;
}

std::vector<NamedKey> AllReadings(const std::vector<keys::GivenKey>& keys) {
  std::vector<NamedKey> all;
  std::vector<NamedKey> others;
  for (size_t i = 0; i < keys.size(); ++i) {
    for (NamedKey& key : ReadingsOf(keys, i))
      (key.is_exact ? all : others).push_back(std::move(key));
  }
  all.insert(all.end(), others.begin(), others.end());
  return all;
}

}  // namespace atrest::exporting
