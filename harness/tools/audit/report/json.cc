#include <nlohmann/json.hpp>

#include "harness/base/print_json.h"
#include "harness/base/text_parts.h"
#include "harness/tools/audit/report/formats.h"
#include "harness/tools/audit/report/wording.h"

namespace atrest::audit {
namespace {

using Json = nlohmann::ordered_json;

Json ClassesJson(const ByClass& classes) {
  Json json;
  for (const ByteClass which : kByteClasses)
    json[NamesOf(which).id] = {{"bytes", classes[which].bytes},
                               {"messages", classes[which].messages}};
  return json;
}

Json RowJson(const Row& row) {
  const Part::Kind kind = row.part.kind;
  return {{"store", row.part.store},
          {"kind", kind == Part::Kind::kStream  ? "stream"
                   : kind == Part::Kind::kOther ? "other"
                                                : "raft"},
          {"name", row.part.name},
          {"replicates", row.replicates.empty() ? Json() : Json(row.replicates)},
          {"bytes", row.classes.Sum().bytes},
          {"classes", ClassesJson(row.classes)}};
}

Json ExposureJson(const Exposure& exposure) {
  const Cause& cause = *exposure.cause;
  const bool is_metadata = exposure.kind == Exposure::Kind::kPlaintextMetadata;
  return {{"id", cause.id},
          {"kind", NamesOf(exposure.kind).id},
          {"answer", NamesOf(exposure.answer).id},
          {"bytes", exposure.occurrence.amount.bytes},
          {"messages", exposure.occurrence.amount.messages},
          {"files", exposure.occurrence.files},
          {"examples", exposure.occurrence.examples},
          {"cause", cause.text},
          {"defect", cause.defect.empty() ? Json() : Json(cause.defect)},
          {"server_can_encrypt", is_metadata ? Json(ServerCanEncrypt(exposure)) : Json()},
          {"commands", exposure.commands}};
}

Json CoverageJson(const Report& report) {
  Json json = {
      {"complete", report.gaps.empty()},
      {"required", !report.policy.is_of_one_node},
      {"nodes_seen", report.nodes_seen},
      {"nodes_expected", report.nodes_expected == 0 ? Json() : Json(report.nodes_expected)},
      {"gaps", Json::array()},
      {"excluded", Json::array()}};
  for (const Gap& gap : report.gaps)
    json["gaps"].push_back({{"id", gap.kind.id}, {"text", gap.text}});
  for (const auto& [path, size] : report.excluded)
    json["excluded"].push_back({{"path", path}, {"bytes", size}});
  return json;
}

}  // namespace

std::string AsJson(const Report& report) {
  const std::optional<stores::Cipher> required = report.policy.cipher;
  Json json = {{"format", "atrest-audit-1"},
               {"answer", NamesOf(report.answer).id},
               {"summary", report.summary},
               {"sources", report.sources},
               {"time", inspect::Utc(report.time_ns)},
               {"strict", report.policy.is_strict},
               {"required_cipher", required ? Json(stores::NameOf(*required)) : Json()},
               {"coverage", CoverageJson(report)},
               {"files", report.files},
               {"bytes", report.total.Sum().bytes},
               {"classes", ClassesJson(report.total)}};
  for (const char* list : {"ciphers", "keys", "streams", "exposures", "next_steps"})
    json[list] = Json::array();
  for (const stores::Cipher cipher : report.ciphers)
    json["ciphers"].push_back(stores::NameOf(cipher));
  for (const KeyResult& key : report.keys) {
    json["keys"].push_back({{"source", key.name},
                            {"retired", key.is_retired},
                            {"bytes", key.decrypted.bytes},
                            {"messages", key.decrypted.messages}});
  }
  for (const Row& row : report.rows) json["streams"].push_back(RowJson(row));
  for (const Exposure& exposure : report.exposures)
    json["exposures"].push_back(ExposureJson(exposure));
  for (const Step& step : report.steps)
    json["next_steps"].push_back({{"advice", step.advice}, {"commands", step.commands}});
  json["not_seen"] = report.limits;
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::audit
