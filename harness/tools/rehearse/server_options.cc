#include "harness/tools/rehearse/server_options.h"

#include <algorithm>
#include <string_view>

namespace atrest::rehearse {
namespace {

const server::OptionRow* RowOf(const std::string& argument) {
  const size_t dashes = std::min<size_t>(argument.find_first_not_of('-'), 2);
  if (!argument.starts_with('-') || dashes >= argument.size()) return nullptr;
  return server::FindFlag(std::string_view(argument).substr(dashes, argument.find('=') - dashes));
}

}  // namespace

std::vector<ServerOption> SplitOptions(const std::vector<std::string>& arguments) {
  std::vector<ServerOption> options;
  for (size_t i = 0; i < arguments.size(); ++i) {
    ServerOption& option = options.emplace_back();
    option.row = RowOf(arguments[i]);
    option.words = {arguments[i]};
    if (option.row == nullptr) continue;
    if (const size_t equals = arguments[i].find('='); equals != std::string::npos) {
      option.value = arguments[i].substr(equals + 1);
    } else if (option.row->kind == server::OptionKind::kBool) {
      option.value = "true";
    } else if (i + 1 < arguments.size()) {
      option.value = arguments[++i];
      option.words.push_back(option.value);
    }
  }
  return options;
}

}  // namespace atrest::rehearse
