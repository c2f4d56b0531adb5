// Requests to JetStream, and what its answers say.
// Errors: those of the connection, kNotFound of a server without JetStream among them; that it
// refuses is an Answered.
// Threads: one.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/drivers/client/connection.h"

namespace atrest::moving {

// Persisted numbers of the server's errors.
inline constexpr int kStreamNotFound = 10059;
inline constexpr int kStreamNameInUse = 10058;
inline constexpr int kWrongLastSequence = 10071;

// Members of what the server sent; null, 0 or "" where there is none of that type.
const nlohmann::json& PartOf(const nlohmann::json& object, const char* name);
uint64_t NumberOf(const nlohmann::json& object, const char* name);
std::string TextOf(const nlohmann::json& object, const char* name);

// NOLINTNEXTLINE(bugprone-exception-escape): making an empty JSON value cannot throw
struct Answered {
  nlohmann::json body;
  int error = 0;    // 0: it was done
  std::string why;  // in the server's words

  bool ok() const { return error == 0; }
  // REQUIRES: !ok().
  Status refusal(const std::string& what) const {
    return Status(Code::kInvalid, what + ": " + why);
  }
};
Answered ReadAnswer(const std::string& payload);

// WHAT: the subject behind "$JS.API.".
Result<Answered> AskApi(Connection& connection, const std::string& what,
                        const nlohmann::json& request = {});

struct StreamState {
  uint64_t first = 0;
  uint64_t last = 0;
  uint64_t messages = 0;
  std::vector<uint64_t> deleted;  // where it was asked for
};
Result<StreamState> StateOf(Connection& connection, const std::string& stream,
                            bool with_deleted = false);

// A message of a stream as far as a move needs it. The headers are "" where it has none.
struct StoredThere {
  bool is_there = false;
  uint64_t sequence = 0;
  std::string headers;

  std::string Header(const std::string& name) const;
  uint64_t NumberIn(const std::string& name) const;  // 0 if there is none
};
// WHICH: {"seq": N} or {"last_by_subj": SUBJECT}.
Result<StoredThere> MessageOf(Connection& connection, const std::string& stream,
                              const nlohmann::json& which);

}  // namespace atrest::moving
