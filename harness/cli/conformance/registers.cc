#include "harness/cli/conformance/registers.h"

#include <functional>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/base/parse_json.h"

namespace atrest::cli {
namespace {

using Json = nlohmann::json;

std::string Joined(const Json& words) {
  std::string joined;
  for (const Json& word : words) joined += (joined.empty() ? "" : ", ") + word.get<std::string>();
  return joined;
}

void PrintMember(const Json& row, const char* name, const std::string& title, std::ostream& out) {
  if (row.contains(name)) out << "    " << title << row[name].get<std::string>() << '\n';
}

// What answers a row: scenarios and properties, each on a line of its own.
void PrintAnswer(const Json& row, std::ostream& out) {
  PrintMember(row, "without", "", out);
  PrintMember(row, "not_here", "not checked: ", out);
  for (const Json& id : row.at("by")) out << "    " << id.get<std::string>() << '\n';
  PrintMember(row, "note", "", out);
}

void PrintCell(const char* title, const Json& cell, std::ostream& out) {
  out << "    " << title << ": ";
  if (cell.contains("why_not")) {
    out << "not applicable, " << cell["why_not"].get<std::string>() << '\n';
  } else {
    out << cell.at("outcome").get<std::string>() << "  (" << cell.at("scenario").get<std::string>()
        << ")\n";
  }
}

std::string PrintedChecks(const Json& register_) {
  std::ostringstream out;
  out << "PUBLISHED BUGS, and the scenarios that would detect them\n";
  for (const Json& row : register_.at("shipped")) {
    out << "\n  " << row.at("bug").get<std::string>() << "  ("
        << row.at("source").get<std::string>() << ")\n";
    PrintAnswer(row, out);
  }
  out << "\nRANKED CHECKS\n";
  for (const Json& row : register_.at("ranked")) {
    out << "\n  " << row.at("rank") << ". " << row.at("check").get<std::string>() << '\n';
    PrintAnswer(row, out);
  }
  out << "\nWEAKNESSES OF NATS STREAMING 0.25.6\n";
  for (const Json& row : register_.at("catalogue")) {
    out << "\n  " << row.at("id").get<std::string>() << ": " << row.at("finding").get<std::string>()
        << '\n';
    PrintAnswer(row, out);
  }
  out << "\nTAMPERING: how 0.25.6 reacts to files that were changed while it was stopped, both "
         "with the\nrecord's checksum repaired (an attack) and with the checksum left wrong (an "
         "accident)\n";
  for (const Json& row : register_.at("matrix")) {
    out << "\n  " << row.at("kind").get<std::string>() << "  ["
        << row.at("requirement").get<std::string>() << "]\n";
    PrintCell("checksum repaired", row.at("repaired"), out);
    PrintCell("checksum wrong", row.at("wrong"), out);
  }
  return out.str();
}

void PrintKilled(const Json& fault, std::ostream& out) {
  out << '\n'
      << fault.at("name").get<std::string>() << "  [" << fault.at("kind").get<std::string>() << "] "
      << fault.at("outcome").get<std::string>() << '\n';
  if (fault.at("first").get<std::string>().empty()) return;
  out << "    by " << fault.at("scenarios") << " scenarios and " << fault.at("properties")
      << " properties, first " << fault.at("first").get<std::string>()
      << "\n    oracles: " << Joined(fault.at("oracles"))
      << "; requirements: " << Joined(fault.at("requirements")) << '\n';
}

std::string PrintedKills(const Json& matrix) {
  std::ostringstream out;
  const Json& figures = matrix.at("figures");
  out << "Results of `atrest prove` " << matrix.at("version").get<std::string>() << " on "
      << matrix.at("date").get<std::string>()
      << ". `atrest list --faults` describes each fault.\n\n"
      << figures.at("killed") << " of " << figures.at("faults")
      << " faults were detected for the expected reason, " << figures.at("quick")
      << " of them by scenarios of --quick\n"
      << figures.at("lawful") << " of " << figures.at("variants")
      << " conforming variants were accepted\n"
      << figures.at("solid")
      << " faults were detected by two independent checks or for two requirements, "
      << figures.at("thin") << " by one check only\n"
      << figures.at("unseen_by_clients") << " faults are invisible to clients\n";
  for (const Json& fault : matrix.at("faults")) PrintKilled(fault, out);
  out << "\nChecks that detected no fault:\n";
  for (const Json& check : matrix.at("toothless"))
    out << "    " << check.get<std::string>() << '\n';
  return out.str();
}

Result<std::string> Print(std::string_view json,
                          const std::function<std::string(const Json&)>& print) {
  const auto document = ParseJsonMessage(json);
  if (!document.ok()) return document.status();
  try {
    return print(document.value());
  } catch (const Json::exception& error) {
    return Status(Code::kInvalid, error.what());
  }
}

}  // namespace

Result<std::string> ChecksText(std::string_view json) { return Print(json, PrintedChecks); }
Result<std::string> KillsText(std::string_view json) { return Print(json, PrintedKills); }

}  // namespace atrest::cli
