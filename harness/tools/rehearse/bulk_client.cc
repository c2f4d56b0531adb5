#include "harness/tools/rehearse/bulk_client.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <nlohmann/json.hpp>

#include "harness/base/print_json.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

constexpr uint64_t kFrameBytesMax = uint64_t{2} << 30;
constexpr size_t kLineEndBytes = 2;

// The words of "MSG subject sid [reply] size" or "HMSG subject sid [reply] header-size size".
struct FrameLine {
  std::array<std::string_view, 6> words;
  size_t count = 0;
};

FrameLine SplitFrameLine(std::string_view line) {
  FrameLine split;
  while (!line.empty() && split.count < split.words.size()) {
    const size_t end = std::min(line.find(' '), line.size());
    if (end > 0) split.words[split.count++] = line.substr(0, end);
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  return split;
}

// Returns the decimal number that TEXT begins with, or 0.
uint64_t LeadingNumber(std::string_view text) {
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

Result<BulkClient> BulkClient::Open(uint16_t port, const Login& login) {
  auto socket = driver::RawNats::Open({port});
  if (!socket.ok()) return Status(Code::kIo, socket.status().message());
  BulkClient client(std::move(socket).value());
  nlohmann::json options = {{"verbose", false}, {"protocol", 1}, {"headers", true}};
  if (!login.user.empty()) options.update({{"user", login.user}, {"pass", login.password}});
  if (!login.credentials.jwt.empty()) options["jwt"] = login.credentials.jwt;
  client.output_ = "CONNECT " + JsonText(options) + "\r\n";
  return client;
}

uint64_t BulkClient::Subscribe(std::string_view subject, std::string_view queue) {
  output_.append("SUB ").append(subject).append(" ");
  if (!queue.empty()) output_.append(queue).append(" ");
  output_ += std::to_string(++subscriptions_) + "\r\n";
  return subscriptions_;
}

void BulkClient::Unsubscribe(uint64_t subscription) {
  output_ += "UNSUB " + std::to_string(subscription) + "\r\n";
}

void BulkClient::Publish(std::string_view subject, std::string_view reply,
                         std::string_view payload) {
  output_.append("PUB ").append(subject).append(" ");
  if (!reply.empty()) output_.append(reply).append(" ");
  output_.append(std::to_string(payload.size())).append("\r\n").append(payload).append("\r\n");
}

Result<std::optional<Frame>> BulkClient::TakeFrame() {
  for (;;) {
    const std::string_view rest = std::string_view(input_).substr(taken_);
    const size_t line_end = rest.find("\r\n");
    if (line_end == std::string_view::npos) return std::optional<Frame>();
    const std::string_view line = rest.substr(0, line_end);
    const size_t body = line_end + kLineEndBytes;
    const bool has_header = line.starts_with("HMSG ");
    if (!has_header && !line.starts_with("MSG ")) {
      if (line == "PING") output_ += "PONG\r\n";
      if (line.starts_with("-ERR"))
        return Status(Code::kIo, "the server said " + std::string(line));
      taken_ += body;
      continue;
    }
    const auto [words, count] = SplitFrameLine(line);
    const size_t words_min = has_header ? 5 : 4;
    const uint64_t size = LeadingNumber(words[count - 1]);
    const uint64_t header = has_header && count > 1 ? LeadingNumber(words[count - 2]) : 0;
    if (count < words_min || size > kFrameBytesMax || header > size)
      return Status(Code::kIo, "the server sent a malformed message");
    if (rest.size() < body + size + kLineEndBytes) return std::optional<Frame>();
    taken_ += body + size + kLineEndBytes;
    return std::optional(
        Frame{words[1], LeadingNumber(words[2]), count > words_min ? words[3] : std::string_view(),
              rest.substr(body, header), rest.substr(body + header, size - header)});
  }
}

Result<std::optional<Frame>> BulkClient::Next(Duration limit) {
  for (;;) {
    auto frame = TakeFrame();
    if (!frame.ok() || frame.value()) return frame;
    if (!output_.empty()) ATREST_TRY(socket_->Send(std::exchange(output_, {})));
    input_.erase(0, std::exchange(taken_, 0));
    const driver::RawNats::Received received = socket_->ReadSome(limit);
    if (received.closed) return Status(Code::kIo, "the server closed the connection");
    if (received.timed_out) return std::optional<Frame>();
    input_ += received.bytes;
  }
}

}  // namespace atrest::rehearse
