// The client of the JetStream API: it sends requests and decodes the answers.
// Errors: those of the connection, including kNotFound if the server has no JetStream. An error
// that the server returns, or a malformed answer, is part of an Answered.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/client/connection.h"
#include "harness/nats/json_members.h"

namespace atrest::client {

// Error codes of the server, which are stable across its versions.
inline constexpr int kMessageNotFound = 10037;
inline constexpr int kStreamNameInUse = 10058;
inline constexpr int kStreamNotFound = 10059;
inline constexpr int kWrongLastSequence = 10071;

// Whether the error with this code passes by itself, as during an election.
bool IsTemporary(int error);

// The members of an answer are read with these.
using nats::NumberOf;
using nats::PartOf;
using nats::TextOf;

// The answer to an API request or to a publish.
// NOLINTNEXTLINE(bugprone-exception-escape): making an empty JSON value cannot throw
struct Answered {
  nlohmann::json body;  // A discarded value if the answer is not JSON.
  int error = 0;        // 0 for success, the server's error code, or -1 if there is no code.
  std::string why;      // The server's description of the error.

  bool ok() const { return error == 0; }
  bool is_malformed() const { return !body.is_object(); }
  // It requires !ok(). An example is "stream not found (10059)".
  std::string error_text() const { return why + " (" + std::to_string(error) + ")"; }
  // Returns ok, or kInvalid with the error_text() and the error as its peer_code().
  Status status() const { return ok() ? Status() : Status(Code::kInvalid, error_text(), error); }
  // Returns kIo if the error is temporary, and otherwise kInvalid. It requires !ok().
  Status refusal(const std::string& what) const;
};
Answered ReadAnswer(const std::string& payload);

// Returns the subject of an API endpoint such as "STREAM.INFO.orders".
std::string ApiSubject(const std::string& endpoint, const std::string& domain = "");

// A null request is sent as an empty payload.
Result<Answered> AskApi(Connection& connection, const std::string& endpoint,
                        const nlohmann::json& request = {});

// Reads all pages of a listing. In the result, `member`, "missing" and "offline" hold the entries
// of all pages. If a page is an error, that page is returned instead.
Result<Answered> ListAll(Connection& connection, const std::string& endpoint, const char* member);

struct StreamState {
  uint64_t first = 0;
  uint64_t last = 0;
  uint64_t messages = 0;
  std::vector<uint64_t> deleted;  // Filled only on request.
};
// Decodes the body of an answer to STREAM.INFO.
StreamState StateIn(const nlohmann::json& info);
// Asks for the state. An error of the server is returned as its refusal().
Result<StreamState> StateOf(Connection& connection, const std::string& stream,
                            bool with_deleted = false);

// A message as the server stores it.
struct StreamMessage {
  bool is_there = false;
  uint64_t sequence = 0;
  std::string subject;
  std::string headers;  // In wire format; empty if there are none.
  std::string payload;

  std::map<std::string, std::string> Headers() const;  // Repeated values are joined by ", ".
  std::string Header(const std::string& name) const;   // Empty if there is no such header.
  uint64_t NumberIn(const std::string& name) const;    // 0 if there is no such header.
};
// Decodes the body of an answer to STREAM.MSG.GET. Returns nullopt if its base64 is invalid.
std::optional<StreamMessage> MessageIn(const nlohmann::json& body);
// Asks for the message that `which` selects: {"seq": N} or {"last_by_subj": SUBJECT}. A missing
// message is not an error. Other errors of the server are returned as their refusal().
Result<StreamMessage> MessageOf(Connection& connection, const std::string& stream,
                                const nlohmann::json& which);

}  // namespace atrest::client
