#include "harness/nats/filter_index.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "harness/nats/subjects.h"

namespace atrest::nats {
namespace {

// Returns every subject of one to three of these tokens.
std::vector<std::string> SubjectsOfTokens(const std::vector<std::string>& tokens) {
  std::vector<std::string> subjects = tokens;
  for (size_t i = 0; i < tokens.size() * (1 + tokens.size()); ++i) {
    for (const std::string& token : tokens) subjects.push_back(subjects[i] + "." + token);
  }
  return subjects;
}

TEST(FilterIndexTest, ItFindsExactlyTheFiltersThatMatch) {
  std::vector<std::string> filters = SubjectsOfTokens({"a", "b", "*", ">"});
  filters.emplace_back("");
  FilterIndex index;
  for (size_t id = 0; id < filters.size(); ++id) index.Add(filters[id], id);
  for (const std::string& subject : SubjectsOfTokens({"a", "b", "c", "*"})) {
    std::multiset<size_t> expected;
    for (size_t id = 0; id < filters.size(); ++id) {
      if (FilterMatches(filters[id], subject)) expected.insert(id);
    }
    std::multiset<size_t> found;
    index.AnyMatch(subject, [&](size_t id) {
      found.insert(id);
      return false;
    });
    EXPECT_EQ(found, expected) << subject;
  }
}

TEST(FilterIndexTest, TheSearchEndsAtTheFirstAcceptedFilter) {
  FilterIndex index;
  for (size_t id = 0; id < 3; ++id) index.Add("a.>", id);
  std::vector<size_t> visited;
  EXPECT_TRUE(index.AnyMatch("a.b", [&](size_t id) { return visited.emplace_back(id) == 1; }));
  EXPECT_EQ(visited, (std::vector<size_t>{0, 1}));
}

}  // namespace
}  // namespace atrest::nats
