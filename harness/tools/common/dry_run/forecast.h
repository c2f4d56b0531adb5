// What a server would do with a store: whether it starts, and which messages it gives to clients.
// The store is opened by the reference (reference/store), whose answers are held to the real
// server's, on an overlay in memory: nothing of the original is changed or locked.
// Not for saying what is in the files: harness/tools/inspect reads them by rules of its own, and
// goes on where a server would not.
// Memory: the index records that a recovery makes anew, and the messages of one stretch of reading;
// not the store.
// Errors: a folder that cannot be read is a Status; a server that would not start is data.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/common/dry_run/server_choice.h"
#include "reference/env/env.h"
#include "reference/wire/msg_proto.h"

namespace atrest::forecast {

// What a subscription gets that asks for one sequence.
struct Answer {
  uint64_t sequence = 0;
  const wire::Message* message = nullptr;  // null: nothing came
  std::string why;                         // of nothing, the server's words; "" where there is none
};

// Neighbouring sequences that fail alike.
struct Failures {
  uint64_t from = 0;
  uint64_t to = 0;
  std::string why;
};

struct ChannelForecast {
  static constexpr size_t kFailuresMax = 100;

  std::string name;
  uint64_t first = 0;  // as the server counts; 0: it has no message
  uint64_t last = 0;
  uint64_t given = 0;
  uint64_t given_sealed = 0;  // of those: as they are stored, unreadable for a client
  uint64_t failed = 0;
  std::vector<Failures> failures;  // the first ones
  bool is_complete = true;         // false: sequences are so far apart that not all were asked for
};

struct Forecast {
  bool starts = false;
  std::string refusal;                // why it does not, in the server's words
  std::vector<std::string> left_out;  // see Choice
  std::vector<std::string> log;       // warnings and errors of the start, the first ones
  std::vector<ChannelForecast> channels;
  bool decrypts = false;  // The server has encryption enabled.

  uint64_t given() const;
  uint64_t given_sealed() const;
  uint64_t failed() const;
};

// Called for each sequence from a channel's first to its last, gaps left out.
using AnswerSink = std::function<void(const std::string& channel, const Answer& answer)>;

// Of a channel that somebody has read: it has no damage and no gap, and all of its messages are
// sealed, or none. Where a server gives the first megabyte of it, it gives the rest.
struct Alike {
  uint64_t last = 0;
  bool has_one_key = false;  // else that holds only of a server that opens nothing
};

struct Question {
  std::string directory;
  Settings settings;
  // Files and directories that are taken away first, relative to the directory: what a repair on a
  // copy would do.
  std::vector<std::string> removed;
  // False: the forecast ends with the start, and CHANNELS is empty.
  bool reads = true;
  int64_t now_ns = 0;                       // for messages that are too old
  std::map<std::string, Alike> alike = {};  // by channel; no sink hears of their rest
  bool ignores_limits = false;   // The server keeps every message, whatever its options say.
  bool is_second_start = false;  // The server has started and stopped once before.
};

Result<Forecast> Foretell(env::FileSystem& files, const Question& question,
                          const AnswerSink& sink = {});

}  // namespace atrest::forecast
