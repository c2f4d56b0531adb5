// What a store holds for clients, in short: the messages of each stream or channel by sequence, and
// how far its consumers are. Made from the files before a rehearsal, and again from what a server
// gives; stream_difference.h compares the two.
// Memory: 40 bytes a message. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::rehearse {

inline constexpr int64_t kNever = std::numeric_limits<int64_t>::max();

struct Message {
  uint64_t sequence = 0;
  uint64_t sum = 0;          // SumOf: equal messages have equal ones
  int64_t ends_ns = kNever;  // from then on the stream's own rules may remove it
  // The same of the bytes on the disk, where they are sealed and their server opens them; else 0.
  uint64_t sealed_sum = 0;
  bool is_known = true;  // else no key opened it, and SUM says nothing
};
uint64_t SumOf(std::string_view subject, std::string_view header, std::string_view payload);

struct Consumer {
  bool is_known = false;      // how far it is
  uint64_t acknowledged = 0;  // all up to this sequence
  uint64_t delivered = 0;
  uint64_t pending = 0;     // delivered and not acknowledged
  bool is_passing = false;  // servers remove it when nobody uses it
};

struct Stream {
  std::vector<Message> messages;  // by sequence
  std::map<std::string, Consumer> consumers;
  uint64_t unread = 0;  // places in the files that could not be read
  std::string unread_why;
  std::string trouble;     // why a server does not give it all, in its words
  uint64_t more = 0;       // messages that a server counts besides, too far away to be asked for
  uint64_t stalls_at = 0;  // who reads from the beginning gets nothing from this sequence on
};
using Contents = std::map<std::string, Stream>;  // by the name that people use

// By sequence, each once: the last one that was added stands.
void Sort(std::vector<Message>& messages);

}  // namespace atrest::rehearse
