#include "harness/tools/rehearse/store_contents.h"

#include <algorithm>
#include <functional>

namespace atrest::rehearse {

uint64_t SumOf(std::string_view subject, std::string_view header, std::string_view payload) {
  constexpr uint64_t kFactor = 0x9e3779b97f4a7c15;
  const std::hash<std::string_view> hash;
  uint64_t sum = payload.size();
  for (const std::string_view part : {subject, header, payload})
    sum = (sum ^ hash(part)) * kFactor + (sum >> 29);
  return sum;
}

void Sort(std::vector<Message>& messages) {
  std::ranges::stable_sort(messages, {}, &Message::sequence);
  size_t kept = 0;
  for (size_t i = 0; i < messages.size(); ++i) {
    const bool is_last =
        i + 1 == messages.size() || messages[i + 1].sequence != messages[i].sequence;
    if (is_last) messages[kept++] = messages[i];
  }
  messages.resize(kept);
}

}  // namespace atrest::rehearse
