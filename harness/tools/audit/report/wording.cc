#include "harness/tools/audit/report/wording.h"

#include <array>

#include "harness/base/text.h"

namespace atrest::audit {

Names NamesOf(Answer answer) {
  constexpr std::array<Names, 3> kNames = {
      {{"pass", "PASS"}, {"unknown", "UNKNOWN"}, {"fail", "FAIL"}}};
  return kNames.at(static_cast<size_t>(answer));
}

Names NamesOf(ByteClass which) {
  constexpr std::array<Names, kByteClasses.size()> kNames = {{
      {"current_key", "Current key"},
      {"retired_key", "Retired key"},
      {"plaintext_payload", "Plaintext payloads"},
      {"plaintext_metadata", "Plaintext metadata"},
      {"structure", "Structure"},
      {"unknown", "Unknown"},
  }};
  return kNames.at(static_cast<size_t>(which));
}

Names NamesOf(Exposure::Kind kind) {
  const std::array<Names, 7> names = {{
      NamesOf(ByteClass::kPlaintextPayload),
      {"known_key", "Known key"},
      NamesOf(ByteClass::kRetiredKey),
      NamesOf(ByteClass::kUnknown),
      NamesOf(ByteClass::kPlaintextMetadata),
      {"other_cipher", "Other cipher"},
      {"reused_nonce", "Reused nonces"},
  }};
  return names.at(static_cast<size_t>(kind));
}

std::string SizeText(uint64_t bytes) {
  constexpr std::array kUnits = {" kB", " MB", " GB", " TB", " PB", " EB"};
  if (bytes < 1000) return std::to_string(bytes) + " B";
  uint64_t tenths = bytes / 100;
  size_t unit = 0;
  for (; tenths >= 10'000; ++unit) tenths /= 1000;
  const std::string fraction = tenths < 1000 ? "." + std::to_string(tenths % 10) : "";
  return std::to_string(tenths / 10) + fraction + kUnits.at(unit);
}

std::string AmountText(const Amount& amount) {
  return SizeText(amount.bytes) +
         (amount.messages > 0 ? ", " + Counted(amount.messages, "message") : "");
}

std::string CiphersText(const std::vector<stores::Cipher>& ciphers) {
  std::vector<std::string> names;
  names.reserve(ciphers.size());
  for (const stores::Cipher cipher : ciphers)
    names.emplace_back(cipher == stores::Cipher::kAes ? "AES-GCM" : "ChaCha20-Poly1305");
  return Join(names, " and ");
}

std::string TitleOf(const Row& row) {
  const Part& part = row.part;
  if (part.kind == Part::Kind::kOther) return "(no stream)";
  if (part.kind == Part::Kind::kStream) return part.name;
  if (!row.replicates.empty()) return "(Raft) " + row.replicates + ", " + part.name;
  return part.name.empty() ? "(Raft log)" : "(Raft) " + part.name;
}

std::vector<std::string> ExcludedLines(const Report& report) {
  std::vector<std::string> lines;
  lines.reserve(report.excluded.size());
  for (const auto& [path, size] : report.excluded)
    lines.push_back(path + " (" + SizeText(size) + ")");
  return lines;
}

std::string HeadlineOf(const Exposure& exposure) {
  const Amount& amount = exposure.occurrence.amount;
  const std::string extent =
      exposure.kind == Exposure::Kind::kReusedNonce ? std::to_string(amount.messages) + " in "
      : amount.messages > 0
          ? Counted(amount.messages, "message") + " (" + SizeText(amount.bytes) + ") in "
      : amount.bytes > 0 ? SizeText(amount.bytes) + " in "
                         : "";
  return NamesOf(exposure.kind).title + (": " + extent) +
         Counted(exposure.occurrence.files, "file") + ".";
}

bool ServerCanEncrypt(const Exposure& exposure) {
  return exposure.kind == Exposure::Kind::kPlaintextMetadata &&
         exposure.cause->remedy == Remedy::kReseal;
}

std::string ExplanationOf(const Exposure& exposure) {
  std::string text(exposure.cause->text);
  if (exposure.kind == Exposure::Kind::kPlaintextMetadata)
    text += ServerCanEncrypt(exposure) ? " The server can encrypt this."
                                       : " The server cannot encrypt this.";
  if (!exposure.cause->defect.empty())
    text +=
        " This is a known defect: docs/server-defects.md#" + std::string(exposure.cause->defect);
  return text;
}

std::vector<std::string> KeySentences(const Report& report) {
  std::vector<std::string> sentences;
  if (report.keys.empty()) sentences.emplace_back("No key was given.");
  for (const KeyResult& key : report.keys) {
    const bool names_ciphers = !key.is_retired && key.decrypted.bytes > 0;
    sentences.push_back((key.is_retired ? "The retired key (" : "The current key (") + key.name +
                        ") decrypts " +
                        (key.decrypted.bytes == 0 ? "nothing" : SizeText(key.decrypted.bytes)) +
                        (names_ciphers ? " with " + CiphersText(report.ciphers) : "") + ".");
  }
  if (report.policy.cipher)
    sentences.push_back("The required cipher is " + CiphersText({*report.policy.cipher}) + ".");
  if (report.policy.is_strict) sentences.emplace_back("The audit is strict.");
  return sentences;
}

}  // namespace atrest::audit
