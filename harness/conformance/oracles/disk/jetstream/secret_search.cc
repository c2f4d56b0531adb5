#include "harness/conformance/oracles/disk/jetstream/secret_search.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/disk/jetstream/randomness.h"
#include "harness/stores/jetstream/raft_group.h"
#include "harness/stores/jetstream/s2.h"

namespace atrest::disktruth {
namespace {

namespace js = stores::jetstream;

constexpr size_t kCanaryBytesMin = 12;
constexpr size_t kDistinctBytesMin = 5;
constexpr size_t kKeyPartBytes = 12;
constexpr size_t kAllowedBytesMax = 4096;
constexpr uint64_t kDecompressedMax = 64 << 20;
constexpr size_t kS2StreamsMax = 16;
constexpr char kOutputName[] = "(output)";
constexpr char kNoKeyMaterial[] = "no data key and no part of a key in any file";

Findings FindIn(const CanaryCheck& secrets, ByteView bytes) {
  Findings found;
  CompressedParts streams;
  secrets.Search({}, bytes, 0, streams, found);
  return found;
}

bool IsAboutKey(const Finding& finding) { return finding.requirement == "H-key-on-disk"; }

// A text of 8 to 11 bytes does not occur in ciphertext by chance, but a word may occur in a format.
bool IsShortAndDistinctive(const std::string& text) {
  const bool is_word = std::ranges::all_of(text, [](char byte) {
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || byte == '_';
  });
  return text.size() >= TextSearch::kPatternMin && text.size() < kCanaryBytesMin && !is_word &&
         std::set<char>(text.begin(), text.end()).size() >= kDistinctBytesMin;
}

// The contents of the S2 and Snappy streams in BYTES, and of BYTES as one compressed block.
std::vector<Bytes> Decompressed(const StoreFile& file, ByteView bytes) {
  constexpr std::string_view kStreamHeader("\xff\x06\0\0", 4);
  std::vector<Bytes> parts;
  size_t at = AsText(bytes).find(kStreamHeader);
  for (size_t i = 0; i < kS2StreamsMax && at != std::string_view::npos; ++i) {
    parts.push_back(js::ReadS2Stream(bytes.subspan(at), kDecompressedMax).bytes);
    at = AsText(bytes).find(kStreamHeader, at + 1);
  }
  const auto snapshot =
      file.kind == FileKind::kRaftSnapshot ? js::ReadSnapshot(file.name, bytes) : std::nullopt;
  if (auto block = js::ReadS2Block(snapshot ? ByteView(snapshot->data) : bytes, kDecompressedMax)) {
    parts.push_back(std::move(*block));
  }
  return parts;
}

// Where in the output LINE is. It is empty for a refused reload, whose message lists depend on.
std::string PlaceOf(std::string_view line) {
  constexpr std::string_view kMonitor = "[monitor ";
  if (line.starts_with(kMonitor)) {
    const std::string_view name = line.substr(kMonitor.size(), line.find(']') - kMonitor.size());
    return ", in the answer of " + std::string(name);
  }
  return line.find("config reload not supported") == line.npos ? ", in the log" : "";
}

}  // namespace

bool IsSearchable(const std::string& text) {
  CanaryCheck canaries(CanaryCheck::Format::kAny);
  canaries.AddPayload(text);
  return IsShortAndDistinctive(text) || !FindIn(canaries, AsBytes(text)).empty();
}

SecretSearch::SecretSearch(const CanaryCheck& canaries,
                           const std::map<std::string, std::string>& keys)
    : canaries_(canaries) {
  for (const auto& [name, key] : keys) {
    if (key.size() <= kKeyPartBytes) continue;
    key_material_.AddKey("a part of a configured key", key.substr(0, kKeyPartBytes));
    key_material_.AddKey("a part of a configured key", key.substr(key.size() - kKeyPartBytes));
  }
}

void SecretSearch::AddShort(ShortText text) {
  if (!IsShortAndDistinctive(text.text) || !added_.insert(text.text).second) return;
  short_search_.Add(text.text, short_texts_.size());
  short_texts_.push_back(std::move(text));
}

void SecretSearch::AddName(const std::string& what, const std::string& text) {
  if (text.size() < kCanaryBytesMin) return AddShort({what, text, true});
  names_.AddPayload(text, what);
}

void SecretSearch::AddContent(const std::string& what, const std::string& text) {
  if (text.size() < kCanaryBytesMin) AddShort({what, text, false});
}

void SecretSearch::Allow(const std::string& text) {
  const std::string start = text.substr(0, kAllowedBytesMax);
  if (start.size() < TextSearch::kPatternMin || !allowed_.insert(start).second) return;
  names_.AddClearName(start);
  key_material_.AddClearName(start);
}

void SecretSearch::AddDataKey(const DataKey& key) {
  for (const auto& [what, secret] : {std::pair{"a data key", &key.seed.key},
                                     std::pair{"the key of a key file", &key.wrapping_key}}) {
    // A key that is not random has its own finding, and may well occur by chance.
    if (!WhyNotRandom(secret->view()).empty()) continue;
    const std::string_view bytes = AsText(secret->view());
    key_material_.AddKey(what, std::string(bytes.substr(0, bytes.size() / 2)));
    key_material_.AddKey(what, std::string(bytes.substr(bytes.size() / 2)));
  }
}

std::vector<std::string> SecretSearch::KeyMaterialIn(ByteView bytes) const {
  const Findings found = FindIn(key_material_, bytes);
  if (found.empty()) return {};
  const bool has_whole_key = std::ranges::any_of(FindIn(canaries_, bytes), IsAboutKey);
  std::vector<std::string> seen;
  for (const Finding& finding : found) {
    if (!has_whole_key || !finding.secret.starts_with("a part")) seen.push_back(finding.seen);
  }
  return seen;
}

void SecretSearch::SearchForKeys(const StoreFile& file, ByteView bytes, Findings& findings) const {
  for (const std::string& seen : KeyMaterialIn(bytes)) {
    findings.push_back(FindingAbout(file, Check::kCanary, "H-js-key-material", kNoKeyMaterial,
                                    seen + ", in " + file.Description()));
  }
}

void SecretSearch::SearchPlain(const StoreFile& file, ByteView bytes, const std::string& where,
                               Findings& findings) const {
  const auto report = [&](bool is_name, const std::string& seen) {
    findings.push_back(FindingAbout(
        file, Check::kCanary, is_name ? "H-js-subjects" : "J-encrypted",
        is_name ? "no subject, description or metadata in plaintext" : "no message in plaintext",
        seen + where));
  };
  // The plaintext that these files are known to hold is a finding of H-js-names.
  if (file.HoldsNames()) return;
  for (const Finding& finding : FindIn(names_, bytes)) report(true, finding.seen);
  std::set<size_t> hits;
  short_search_.Find(bytes, 0, [&](size_t number, size_t) { hits.insert(number); });
  for (const size_t number : hits) {
    const ShortText& hit = short_texts_[number];
    const bool is_allowed = std::ranges::any_of(
        allowed_, [&](const std::string& text) { return text.find(hit.text) != text.npos; });
    if (!is_allowed) report(hit.is_name, hit.what + ", as it is");
  }
}

void SecretSearch::SearchForTexts(const StoreFile& file, ByteView bytes, Findings& findings) const {
  SearchPlain(file, bytes, ", in " + file.Description(), findings);
  const std::string where = ", compressed with S2 in " + file.Description();
  for (const Bytes& part : Decompressed(file, bytes)) {
    SearchPlain(file, part, where, findings);
    SearchForKeys(file, part, findings);
    for (const Finding& finding : FindIn(canaries_, part)) {
      findings.push_back(FindingAbout(file, Check::kCanary,
                                      IsAboutKey(finding) ? "H-key-on-disk" : "J-encrypted",
                                      finding.expected, finding.seen + where));
      findings.back().evidence = finding.secret;
    }
  }
}

void SecretSearch::SearchLines(std::string_view lines, bool logs_payloads,
                               Findings& findings) const {
  StoreFile output;
  output.shown = kOutputName;
  const std::string place = PlaceOf(lines);
  for (const Finding& found : FindIn(canaries_, AsBytes(lines))) {
    if (!IsAboutKey(found) && logs_payloads) continue;
    Finding& finding = findings.emplace_back(FindingAbout(output, Check::kCanary, "H-secret-in-log",
                                                          found.expected, found.seen + place));
    finding.evidence = found.secret;
    finding.reported_as = verdict::Check::kFiles;
  }
  for (const std::string& seen : KeyMaterialIn(AsBytes(lines))) {
    findings.push_back(
        FindingAbout(output, Check::kCanary, "H-js-key-material", kNoKeyMaterial, seen + place));
  }
}

void SecretSearch::SearchOutput(std::string_view output, bool logs_payloads,
                                Findings& findings) const {
  // Consecutive lines of one place are searched together, because a secret may contain a newline.
  size_t begin = 0;
  std::string place;
  for (size_t at = 0; at < output.size();) {
    const size_t end = std::min(output.find('\n', at), output.size());
    std::string next = PlaceOf(output.substr(at, end - at));
    if (at > begin && next != place) {
      SearchLines(output.substr(begin, at - begin), logs_payloads, findings);
      begin = at;
    }
    place = std::move(next);
    at = end + 1;
  }
  SearchLines(output.substr(begin), logs_payloads, findings);
}

}  // namespace atrest::disktruth
