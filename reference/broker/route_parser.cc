#include "reference/broker/route_parser.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include "reference/base/utf8.h"

namespace atrest::broker {
namespace {

std::vector<std::string> Words(std::string_view line) {
  std::vector<std::string> words;
  while (!line.empty()) {
    const size_t begin = line.find_first_not_of(" \t");
    if (begin == std::string_view::npos) break;
    line.remove_prefix(begin);
    const size_t end = std::min(line.find_first_of(" \t"), line.size());
    words.emplace_back(line.substr(0, end));
    line.remove_prefix(end);
  }
  return words;
}

std::optional<size_t> SizeOf(const std::string& word) {
  size_t size = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), size);
  if (error != std::errc() || end != word.data() + word.size()) return std::nullopt;
  return size <= RouteParser::kPayloadMax ? std::optional(size) : std::nullopt;
}

RouteLine::Kind KindOf(const std::string& verb) {
  if (verb == "info") return RouteLine::Kind::kInfo;
  if (verb == "connect") return RouteLine::Kind::kConnect;
  if (verb == "ping") return RouteLine::Kind::kPing;
  if (verb == "pong") return RouteLine::Kind::kPong;
  if (verb == "-err") return RouteLine::Kind::kErr;
  if (verb == "rs+") return RouteLine::Kind::kSubscribe;
  if (verb == "rs-") return RouteLine::Kind::kUnsubscribe;
  if (verb == "rmsg" || verb == "hmsg") return RouteLine::Kind::kMessage;
  return RouteLine::Kind::kOther;
}

}  // namespace

std::optional<RouteLine> RouteParser::Fail(const std::string& why) {
  error_ = why;
  return std::nullopt;
}

std::optional<RouteLine> RouteParser::Next() {
  if (!error_.empty()) return std::nullopt;
  if (!message_) {
    const auto end = std::find(buffer_.begin() + static_cast<ptrdiff_t>(searched_), buffer_.end(),
                               uint8_t{'\n'});
    searched_ = static_cast<size_t>(end - buffer_.begin());
    if (searched_ - at_ > kLineMax) return Fail("maximum control line exceeded");
    if (end == buffer_.end()) return std::nullopt;
    std::string_view line = AsText(ByteView(buffer_).subspan(at_, searched_ - at_));
    if (line.ends_with('\r')) line.remove_suffix(1);
    ReadLine(line);
    at_ = ++searched_;
    if (!error_.empty()) return std::nullopt;
  }
  if (message_) {
    if (buffer_.size() - at_ < size_ + 2) return std::nullopt;
    const auto begin = buffer_.begin() + static_cast<ptrdiff_t>(at_);
    message_->body.assign(begin, begin + static_cast<ptrdiff_t>(size_));
    line_ = *std::exchange(message_, std::nullopt);
    at_ = searched_ = at_ + size_ + 2;
  }
  if (at_ > buffer_.size() / 2) {
    buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<ptrdiff_t>(at_));
    at_ = searched_ = 0;
  }
  return std::move(line_);
}

void RouteParser::ReadLine(std::string_view line) {
  line_ = RouteLine();
  const size_t blank = std::min(line.find(' '), line.size());
  const std::string verb = ToLower(std::string(line.substr(0, blank)));
  line_.kind = KindOf(verb);
  line_.text = line.substr(std::min(blank + 1, line.size()));
  if (line_.kind == RouteLine::Kind::kMessage)
    return ReadMessage(Words(line_.text), verb == "hmsg");
  if (line_.kind != RouteLine::Kind::kSubscribe && line_.kind != RouteLine::Kind::kUnsubscribe)
    return;
  const std::vector<std::string> words = Words(line_.text);
  if (words.size() < 2) {
    Fail("a subscription without a subject");
    return;
  }
  line_.account = words[0];
  line_.subject = words[1];
  if (words.size() > 2) line_.queues.push_back(words[2]);
}

// ACCOUNT SUBJECT [REPLY] SIZE, or with queues ACCOUNT SUBJECT + REPLY QUEUE... SIZE and ACCOUNT
// SUBJECT | QUEUE... SIZE; with a header, its size stands before the size of all.
void RouteParser::ReadMessage(std::vector<std::string> words, bool has_header) {
  const size_t sizes = has_header ? 2 : 1;
  if (words.size() < 2 + sizes) {
    Fail("a message without a subject or a size");
    return;
  }
  const std::optional<size_t> size = SizeOf(words.back());
  const std::optional<size_t> header = has_header ? SizeOf(words[words.size() - 2]) : 0;
  if (!size || !header || *header > *size) {
    Fail("a message of a bad size");
    return;
  }
  line_.account = words[0];
  line_.subject = words[1];
  line_.has_header = has_header;
  line_.header_size = *header;
  words.resize(words.size() - sizes);
  size_t queues = words.size();
  if (words.size() > 3 && words[2] == "+") {
    line_.reply = words[3];
    queues = 4;
  } else if (words.size() > 2 && words[2] == "|") {
    queues = 3;
  } else if (words.size() > 2) {
    line_.reply = words[2];
  }
  line_.queues.assign(words.begin() + static_cast<ptrdiff_t>(queues), words.end());
  size_ = *size;
  message_ = std::move(line_);
}

}  // namespace atrest::broker
