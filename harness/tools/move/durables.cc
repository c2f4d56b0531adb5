#include "harness/tools/move/durables.h"

#include <algorithm>

namespace atrest::moving {

std::string Describe(const Durable& durable) {
  return "durable " + durable.name +
         (durable.group.empty() ? " of client " + durable.client
                                : " of queue group " + durable.group);
}

std::string PlainName(const std::string& name) {
  std::string plain = name;
  for (char& letter : plain) {
    const bool is_plain = (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
                          (letter >= '0' && letter <= '9') || letter == '-' ||
                          static_cast<unsigned char>(letter) >= 0x80;
    if (!is_plain) letter = '_';
  }
  return plain;
}

std::string ConsumerName(const Durable& durable, const std::vector<Durable>& all) {
  const auto is_alike = [&](const Durable& other) {
    return PlainName(other.name) == PlainName(durable.name);
  };
  if (std::ranges::count_if(all, is_alike) == 1) return PlainName(durable.name);
  return PlainName(durable.name) + "_" + PlainName(durable.client + durable.group);
}

}  // namespace atrest::moving
