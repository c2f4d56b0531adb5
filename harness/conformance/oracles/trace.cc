#include "harness/conformance/oracles/trace.h"

#include <algorithm>

#include "harness/conformance/oracles/model/finding.h"
#include "reference/base/utf8.h"

namespace atrest::judge {
namespace {

constexpr size_t kDeliveriesShownMax = 8;
constexpr size_t kTextShownMax = 40;

bool IsControl(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }

// Text of any language as text. Findings show it as bytes.
std::string Shown(const std::string& payload) {
  size_t end = std::min(payload.size(), kTextShownMax);
  while (end > 0 && end < payload.size() && (payload[end] & 0xC0) == 0x80) --end;
  const std::string start = payload.substr(0, end);
  if (start.empty() || std::ranges::any_of(start, IsControl) || ReplaceBadUtf8(start) != start) {
    return oracle::Show(payload);
  }
  const bool is_whole = end == payload.size();
  return "\"" + start + "\"" +
         (is_whole ? "" : "... (" + std::to_string(payload.size()) + " bytes)");
}

struct Summariser {
  const char* no_delivery;

  std::string operator()(const verdict::Done&) const { return "done"; }
  std::string operator()(const verdict::Started& s) const {
    return s.ok ? "started" : "refused: " + s.refusal;
  }
  std::string operator()(const verdict::Published& p) const {
    return std::to_string(p.acked) + " acked" + (p.error.empty() ? "" : ", then: " + p.error);
  }
  std::string operator()(const verdict::Read& r) const {
    std::string text = r.error.empty() ? "" : "refused: " + r.error;
    for (size_t i = 0; i < r.deliveries.size() && i < kDeliveriesShownMax; ++i) {
      const verdict::Delivery& delivery = r.deliveries[i];
      text += (text.empty() ? "" : ", ") + std::to_string(delivery.sequence) + " " +
              Shown(delivery.payload) + (delivery.redelivered ? " again" : "");
    }
    if (r.deliveries.size() > kDeliveriesShownMax) {
      text += ", and " + std::to_string(r.deliveries.size() - kDeliveriesShownMax) + " more";
    }
    return text.empty() ? no_delivery : text;
  }
  std::string operator()(const verdict::Disk& d) const {
    return std::to_string(d.messages.size()) + " messages, " + std::to_string(d.damage.size()) +
           " damaged places, " + std::to_string(d.nonce_reuse.size()) + " nonces used twice";
  }
  std::string operator()(const verdict::Replicas& replicas) const {
    std::string text;
    for (size_t i = 0; i < replicas.starts.size(); ++i) {
      text += (i == 0 ? "start " : "; start ") + std::to_string(i + 1);
      for (const verdict::ReplicaReading& each : replicas.starts[i]) text += ", " + Describe(each);
    }
    return text;
  }
  std::string operator()(const verdict::Overlapped& seen) const { return Describe(seen); }
  std::string operator()(const verdict::Crashed& c) const { return "the target ended: " + c.how; }
  std::string operator()(const verdict::Answered& a) const {
    return a.error.empty() ? "accepted" : "refused: " + a.error;
  }
  std::string operator()(const verdict::Reply& r) const {
    const std::string what = r.answered ? "reply " + Shown(r.bytes) : "no reply";
    return what + (r.closed ? ", then closed" : "");
  }
  std::string operator()(const verdict::Undecided& u) const { return "undecided: " + u.why; }
  std::string operator()(const verdict::TimedOut& t) const { return "no answer: " + t.why; }
  std::string operator()(const verdict::Violated& v) const { return "protocol broken: " + v.why; }
  std::string operator()(const verdict::Unimplemented& u) const {
    return "unimplemented: " + u.why;
  }
};

}  // namespace

std::string Summarise(const verdict::Observation& seen) {
  return std::visit(Summariser{"nothing was delivered"}, seen.outcome);
}

std::string SummariseForLists(const verdict::Observation& seen) {
  return std::visit(Summariser{"nothing came"}, seen.outcome);
}

}  // namespace atrest::judge
