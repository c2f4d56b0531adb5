// Texts with places that are filled in: of target files, and with keys of scenarios.
// Threads: pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace atrest::driver {

// TEXT with each WHAT replaced, which is not empty.
std::string Replaced(std::string text, const std::string& what, const std::string& by);

// TEMPLATES with each {NAME} of VALUES replaced; other braces stay.
std::vector<std::string> FillIn(const std::vector<std::string>& templates,
                                const std::map<std::string, std::string>& values);

// TEXT with each {key:NAME} replaced by the bytes of that key.
std::string WithKeys(std::string text, const std::map<std::string, std::string>& keys);

}  // namespace atrest::driver
