#include "harness/conformance/oracles/random_bytes.h"

#include <algorithm>
#include <string_view>
#include <variant>

#include "harness/stores/sealing.h"

namespace atrest::judge {

void RandomBytes::Follow(const scenario::Action& action) {
  if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
    for (const std::string& payload : publish->payloads) {
      published_.insert(payload);
      envelope_sizes_.insert(payload.size() + stores::kOverheadBytes);
    }
  } else if (const auto* tamper = std::get_if<scenario::Tamper>(&action)) {
    is_tampered_ = true;
    for (const scenario::TamperOperation& operation : tamper->operations) {
      const auto* fill = std::get_if<scenario::FillData>(&operation);
      if (fill != nullptr && !fill->bytes.empty()) forged_.push_back(fill->bytes);
    }
  }
}

// Tampering may have changed the code byte, and then only the size shows an envelope.
bool RandomBytes::MayBeEnvelope(const std::string& payload) const {
  const auto fills = [&](const std::string& pattern) {
    for (size_t i = 0; i < payload.size(); ++i) {
      if (payload[i] != pattern[i % pattern.size()]) return false;
    }
    return true;
  };
  if (published_.contains(payload) || std::ranges::any_of(forged_, fills)) return false;
  return stores::SealedWith(AsBytes(payload)) ||
         (is_tampered_ && envelope_sizes_.contains(payload.size()));
}

bool RandomBytes::IsSamePayload(const std::string& of_reference,
                                const std::string& of_target) const {
  if (of_reference == of_target) return true;
  return of_reference.size() == of_target.size() && of_reference.front() == of_target.front() &&
         MayBeEnvelope(of_reference) && MayBeEnvelope(of_target);
}

std::string WithoutChecksums(std::string text) {
  for (const std::string_view before : {"expected crc to be 0x", ", got 0x"}) {
    for (size_t at = text.find(before); at != std::string::npos; at = text.find(before, at)) {
      at += before.size();
      text.erase(at, text.find_first_not_of("0123456789abcdef", at) - at);
    }
  }
  return text;
}

}  // namespace atrest::judge
