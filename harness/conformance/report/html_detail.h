// All that a report in HTML says of one verdict: expected and seen beside each other, the steps,
// the bytes that it is about, what the target logged, the command that repeats it. Threads: pure
// functions.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// An element NAME of class KIND ("" for none) with TEXT, which stays text whatever it holds.
pugi::xml_node AddElement(pugi::xml_node parent, const char* name, const std::string& kind = "",
                          const std::string& text = "");

inline constexpr char kKeptInLinks[] = "/.-_";  // What a link does not percent-encode.

pugi::xml_node AddLink(pugi::xml_node parent, const std::string& text, const std::string& url);

// A link that searches the list of scenarios for TEXT.
void AddSearch(pugi::xml_node parent, const std::string& text);

// A paragraph with such links to the first of SCENARIOS, if there are any.
void AddSearches(pugi::xml_node parent, const std::string& label,
                 const std::vector<std::string>& scenarios);

void AddDetail(pugi::xml_node parent, const policy::Failure& failure,
               const verdict::RunSummary& summary);

// A browser reads it as it is meant: no element is closed by itself.
void Print(pugi::xml_node node, std::ostream& out);

}  // namespace atrest::report
