// Fuzzes the parsers of what other servers send: the route protocol and the Raft transport.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>

#include "reference/base/check.h"
#include "reference/broker/route_parser.h"
#include "reference/transport/rpc.h"

namespace atrest {
namespace {

// Returns the subjects and payloads that the parser finds if it gets BYTES in pieces.
std::string ParseRoute(ByteView bytes, size_t piece_size) {
  broker::RouteParser parser;
  std::string found;
  for (size_t at = 0; at < bytes.size(); at += piece_size) {
    parser.Add(bytes.subspan(at, std::min(piece_size, bytes.size() - at)));
    while (const auto line = parser.Next()) {
      ATREST_CHECK(line->header_size <= line->body.size());
      found += line->subject + " " + std::string(AsText(line->body)) + "\n";
    }
  }
  return found;
}

void DecodeRaftMessages(ByteView bytes) {
  const auto request = transport::DecodeRequest(bytes);
  if (request.ok() && request.value()) ATREST_CHECK(request.value()->size <= bytes.size());
  for (size_t type = 0; type < std::variant_size_v<transport::RequestBody>; ++type) {
    const auto response = transport::DecodeResponse(bytes, type);
    if (response.ok() && response.value()) ATREST_CHECK(response.value()->size <= bytes.size());
  }
}

}  // namespace
}  // namespace atrest

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  ATREST_CHECK(atrest::ParseRoute({data, size}, size) == atrest::ParseRoute({data, size}, 3));
  atrest::DecodeRaftMessages({data, size});
  return 0;
}
