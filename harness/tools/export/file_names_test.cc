#include "harness/tools/export/file_names.h"

#include <gtest/gtest.h>

#include <set>

namespace atrest::exporting {
namespace {

std::string NameOf(const std::string& channel) { return FolderNames({channel}).at(channel); }

TEST(FileNamesTest, UsualNamesStay) { EXPECT_EQ(NameOf("orders.eu-west_1"), "orders.eu-west_1"); }

TEST(FileNamesTest, NothingLeadsOutOfTheFolder) {
  EXPECT_EQ(NameOf(".."), "%2e%2e");
  EXPECT_EQ(NameOf("../../etc"), "%2e.%2f..%2fetc");
  EXPECT_EQ(NameOf("a\\b:c"), "a%5cb%3ac");
  EXPECT_EQ(NameOf("\u00e9t\u00e9 *"), "%c3%a9t%c3%a9%20%2a");
  EXPECT_EQ(NameOf("nul"), "%6eul");
  EXPECT_EQ(NameOf("COM1.x"), "%43OM1.x");
  EXPECT_EQ(NameOf(std::string("a\0b", 3)), "a%00b");
}

TEST(FileNamesTest, NoTwoChannelsShareAFolderWhereverCaseIsIgnored) {
  const std::string long_name(300, 'x');
  const std::vector<std::string> channels = {
      "A", "A~2", "a", "a%2f", "a/", "messages.jsonl", long_name + "1", long_name + "2"};
  std::set<std::string> folded;
  for (const auto& [channel, name] : FolderNames(channels)) {
    std::string lower = name;
    for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
    EXPECT_TRUE(folded.insert(lower).second) << channel << " is " << name;
    EXPECT_LE(name.size(), 255u);
  }
  EXPECT_FALSE(folded.contains("messages.jsonl"));
}

}  // namespace
}  // namespace atrest::exporting
