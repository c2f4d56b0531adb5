// All that a report in HTML says of one verdict: expected and seen beside each other, the steps,
// the bytes that it is about, what the target logged, the command that repeats it. Threads: pure
// functions.
#pragma once

#include <pugixml.hpp>
#include <string>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// An element NAME of class KIND ("" for none) with TEXT, which stays text whatever it holds.
pugi::xml_node AddElement(pugi::xml_node parent, const char* name, const std::string& kind = "",
                          const std::string& text = "");

void AddDetail(pugi::xml_node parent, const verdict::Verdict& verdict,
               const verdict::RunSummary& summary);

// A browser reads it as it is meant: no element is closed by itself.
void Print(pugi::xml_node node, std::ostream& out);

}  // namespace atrest::report
