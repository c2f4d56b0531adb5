#include "harness/cli/tools/analysis_options.h"

#include "harness/cli/command.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {

void AddServerVersionOption(options::Verb verb, std::optional<analysis::Releases>& releases) {
  const auto take = [&releases](const std::string& text) {
    const auto parsed = analysis::ParseReleases(text);
    Must(parsed.status().WithPrefix("--server-version: "));
    releases = parsed.value();
  };
  verb.Each("--server-version", take,
            "The release of the server that will open the store, such as 2.10.29, 2.12 or "
            "2.10.27..2.12. The default is every release that could have written the store")
      .Called("VERSION");
}

analysis::Question QuestionAbout(const std::string& directory,
                                 const std::vector<keys::GivenKey>& keys,
                                 const std::optional<analysis::Releases>& releases) {
  return {releases, env::SystemClock().NowNs(), analysis::Commands(directory, keys)};
}

}  // namespace atrest::cli
