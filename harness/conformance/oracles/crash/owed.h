// What a server owes its clients at one moment: the streams, messages and consumers that it must
// still have after a crash. A "stream" is a JetStream stream or a NATS Streaming channel.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/run/served.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::crash {

struct OwedStream {
  std::string account = {};  // Empty for NATS Streaming.
  std::string name = {};
  std::map<uint64_t, uint64_t> messages = {};  // The digest of each payload, by sequence.
  std::set<std::string> subjects = {};         // Keys that must have an old or a new value.
  uint64_t last_sequence = 0;                  // A new message must get a higher one.
  // What each consumer has acknowledged. A durable of NATS Streaming is named CLIENT/DURABLE.
  std::map<std::string, std::set<uint64_t>> consumers = {};

  // The stream must accept a message on this subject. It is empty if the stream need not.
  std::string open_subject = {};
  // The limits by which that message may displace others; 0 means no limit.
  uint64_t max_messages = 0;
  uint64_t max_bytes = 0;
  uint64_t max_per_subject = 0;
  bool may_drop_new = false;  // The new message itself may be removed, by age for example.

  // The digests that a message with each sequence may have. If `is_closed` is false, the server
  // also writes messages of its own.
  std::map<uint64_t, std::set<uint64_t>> published = {};
  bool is_closed = true;

  // The settings that the stream, under the name "", and each consumer may have.
  std::map<std::string, std::set<verdict::ReportedSettings>> settings = {};
};

// By the name under which the store offers the stream: the channel, or ACCOUNT/STREAM.
using Owed = std::map<std::string, OwedStream>;

using runner::PayloadDigest;

// What is owed if the server may be in either state.
Owed OwedInBoth(const Owed& a, const Owed& b);

// Adds the streams and consumers of MORE to ALL, which then says what is worth looking for.
void AddCandidates(const Owed& more, Owed& all);

// "1-4, 7".
std::string SequenceRanges(const std::vector<uint64_t>& sequences);

// A line for each stream.
std::vector<std::string> DescribeOwed(const Owed& owed);

}  // namespace atrest::crash
