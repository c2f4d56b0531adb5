#include "harness/tools/move/durables.h"

#include <algorithm>

namespace atrest::moving {

namespace {

// JetStream allows 255 bytes. This leaves room for the number that makes a name unique.
constexpr size_t kNameBytesMax = 250;

}  // namespace

std::string Describe(const Durable& durable) {
  return "durable " + durable.name +
         (durable.group.empty() ? " of client " + durable.client
                                : " of queue group " + durable.group);
}

std::string PlainName(const std::string& name) {
  size_t size = std::min(name.size(), kNameBytesMax);
  // The name is not cut within a UTF-8 character.
  while (size > 0 && (static_cast<unsigned char>(name[size]) & 0xC0) == 0x80) --size;
  std::string plain = name.substr(0, size);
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
  return PlainName(durable.name + "_" + durable.client + durable.group);
}

}  // namespace atrest::moving
