// What a store holds for clients, in short: the messages of each stream or channel by sequence, and
// how far its consumers are. Made from the files before a rehearsal, and again from what a server
// gives; stream_difference.h compares the two.
// Memory: 40 bytes a message. Errors: those of the store. Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/store.h"

namespace atrest::rehearse {

struct Message {
  uint64_t sequence = 0;
  uint64_t sum = 0;                         // SumOf: equal messages have equal ones
  int64_t ends_ns = stores::kNeverExpires;  // from then on the stream's own rules may remove it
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

struct ContentsOptions {
  stores::ReadMode mode = stores::ReadMode::kServed;
  bool compares_subjects = true;  // Whether the subject is part of Message::sum.
  // Called with every record that is not a deletion.
  std::function<void(const stores::FoundMessage&)> on_message;
};

// Adds the messages, consumers and damage of STORE to CONTENTS, under the names by which a server
// offers the streams. Replicas of a stream are merged.
Status AddContents(stores::Store& store, const ContentsOptions& options, Contents& contents);

// If STREAM has the consumer already, the position that is further ahead is kept.
void AddConsumer(const stores::Consumer& consumer, Stream& stream);

}  // namespace atrest::rehearse
