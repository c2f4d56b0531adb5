#include "reference/stan/log_text.h"

#include <array>
#include <chrono>
#include <cstdio>
#include <string_view>

#include "reference/base/bytes.h"
#include "reference/base/go_duration.h"

namespace atrest::stan {
namespace {

constexpr int64_t kSecond = 1'000'000'000;

void AppendQuoted(std::string_view value, std::string& to) {
  to += '"';
  for (const char c : value) {
    switch (c) {
      case '\n':
        to += "\\n";
        break;
      case '\r':
        to += "\\r";
        break;
      case '\t':
        to += "\\t";
        break;
      case '"':
        to += "\\\"";
        break;
      case '\\':
        to += "\\\\";
        break;
      default:
        if (c >= 0x20 && c < 0x7f) {
          to += c;
        } else {
          std::array<char, 8> octal{};
          (void)std::snprintf(octal.data(), octal.size(), "\\%03o",
                              static_cast<unsigned>(static_cast<unsigned char>(c)));
          to += octal.data();
        }
    }
  }
  to += '"';
}

void AppendField(std::string_view name, std::string_view value, std::string& to) {
  if (value.empty()) return;
  to += name;
  to += ':';
  AppendQuoted(value, to);
  to += ' ';
}

}  // namespace

std::string PubMsgText(const wire::StanPubMsgView& message) {
  std::string text;
  AppendField("clientID", message.client_id, text);
  AppendField("guid", message.guid, text);
  AppendField("subject", message.subject, text);
  AppendField("reply", message.reply, text);
  if (message.data) AppendField("data", AsText(*message.data), text);
  AppendField("connID", AsText(message.conn_id), text);
  AppendField("sha256", AsText(message.sha256), text);
  return text;
}

std::string TimeText(int64_t ns_since_1970) {
  using std::chrono::floor;
  const std::chrono::sys_time<std::chrono::nanoseconds> time{
      std::chrono::nanoseconds(ns_since_1970)};
  const auto seconds = floor<std::chrono::seconds>(time);
  const auto day = floor<std::chrono::days>(seconds);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss of_day(seconds - day);
  std::array<char, 64> text{};
  (void)std::snprintf(
      text.data(), text.size(), "%04d-%02u-%02u %02d:%02d:", static_cast<int>(date.year()),
      static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
      static_cast<int>(of_day.hours().count()), static_cast<int>(of_day.minutes().count()));
  const auto second = static_cast<uint64_t>(of_day.seconds().count());
  const int64_t rest = (ns_since_1970 % kSecond + kSecond) % kSecond;
  return text.data() + std::string(second < 10 ? "0" : "") +
         GoDecimal(second * kSecond + static_cast<uint64_t>(rest), 9) + " +0000 UTC";
}

std::string OfClient(std::string_view client_id) {
  return "[Client:" + std::string(client_id) + "] ";
}

std::string SubscriptionLine(const std::string& client_id, const std::string& action,
                             const std::string& channel, const store::SubscriptionState& state) {
  const bool is_queue = !state.queue_group.empty();
  std::string text = OfClient(client_id) + action + " ";
  if (state.is_durable) text += "durable ";
  if (is_queue) text += "queue ";
  text += "subscription, subject=" + channel + ", inbox=" + state.inbox + ",";
  if (is_queue) {
    text += " queue=" + state.queue_group + ",";
  } else if (state.is_durable) {
    text += " durable=" + state.durable_name + ",";
  }
  return text + " subid=" + std::to_string(state.id);
}

}  // namespace atrest::stan
