#include "harness/base/options/options_json.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace atrest::options {
namespace {

using Json = nlohmann::json;

struct Values {
  uint64_t port = 4222;
  std::string suite;
  std::string hidden;
  std::vector<std::string> files;
  bool quiet = false;
};

void AddOptions(CLI::App& app, Values& values) {
  app.add_option("-p,--port", values.port, "Where it listens")->capture_default_str();
  app.add_option("--suite", values.suite, "Which")
      ->check(CLI::IsMember({"one", "two"}))
      ->required();
  app.add_option("--hidden", values.hidden)->group("");
  app.add_flag("--quiet", values.quiet, "Say nothing");
  app.add_option("file", values.files, "What is read");
}

TEST(OptionsJsonTest, HasWhatTheParserKnows) {
  CLI::App app("Does things", "thing");
  app.footer("That is all.");
  Values values;
  AddOptions(*app.add_subcommand("do", "Do one"), values);
  const Json json = Json::parse(OptionsJson(app));
  EXPECT_EQ(json["name"], "thing");
  EXPECT_EQ(json["about"], "Does things");
  EXPECT_EQ(json["footer"], "That is all.");
  ASSERT_EQ(json["verbs"].size(), 1u);
  const Json& options = json["verbs"][0]["options"];
  ASSERT_EQ(options.size(), 5u) << "help and the four that are not hidden: " << options;
  EXPECT_EQ(options[1]["names"], (Json{"-p", "--port"}));
  EXPECT_EQ(options[1]["default"], "4222");
  EXPECT_EQ(options[1]["takes"], 1);
  EXPECT_EQ(options[2]["choices"], (Json{"one", "two"}));
  EXPECT_EQ(options[2]["required"], true);
  EXPECT_EQ(options[3]["takes"], 0);
  EXPECT_EQ(options[4]["names"], Json{"file"});
  EXPECT_GT(options[4]["takes"], 1);
}

TEST(OptionsJsonTest, TheFlagEndsTheProgramWell) {
  CLI::App app("Does things", "thing");
  app.require_subcommand(1);
  app.add_subcommand("do");
  AddOptionsJson(app);
  testing::internal::CaptureStdout();
  int code = -1;
  try {
    app.parse("--options-json");
  } catch (const CLI::ParseError& end) {
    code = app.exit(end);
  }
  EXPECT_EQ(testing::internal::GetCapturedStdout(), OptionsJson(app));
  EXPECT_EQ(code, 0);
}

}  // namespace
}  // namespace atrest::options
