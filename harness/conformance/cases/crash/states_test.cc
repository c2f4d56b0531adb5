#include "harness/conformance/cases/crash/states.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cerrno>
#include <set>
#include <string>
#include <vector>

namespace atrest::crash {
namespace {

using verdict::FileCall;
using CallKind = FileCall::Kind;
using StateTexts = std::set<std::string>;

FileCall Call(CallKind kind, uint64_t file, const std::string& path) {
  return {.kind = kind, .file = file, .path = path};
}
FileCall WriteCall(uint64_t file, const std::string& path, uint64_t offset, std::string data) {
  return {.file = file, .path = path, .offset = offset, .data = std::move(data)};
}
FileCall RenameCall(uint64_t file, const std::string& path, const std::string& to) {
  return {.kind = CallKind::kRename, .file = file, .path = path, .to = to};
}

// "a=old b=" with the sizes of long files, and with "0" for a zero byte.
std::string TextOfImage(const Image& image) {
  std::string text;
  for (auto [path, bytes] : image.files) {
    std::ranges::replace(bytes, '\0', '0');
    text += (text.empty() ? "" : " ") + path + "=" +
            (bytes.size() > 20 ? std::to_string(bytes.size()) : bytes);
  }
  return text;
}

// The states that need exactly MODEL.
StateTexts StatesFirstUnder(CrashModel model, const Trace& trace) {
  StateTexts texts;
  for (const State& state : ListStates(trace, {}).value().states) {
    if (state.front().model == model)
      texts.insert(TextOfImage(BuildState(trace, state.front()).image));
  }
  return texts;
}

Trace Replacement(bool is_synced, const std::string& to) {
  Trace trace{{{{"a", "old"}}}, {Call(CallKind::kCreate, 2, "n"), WriteCall(2, "n", 0, "new")}};
  if (is_synced) trace.calls.push_back(Call(CallKind::kSync, 2, "n"));
  trace.calls.push_back(RenameCall(2, "n", to));
  return trace;
}

TEST(CrashStatesTest, AKillLeavesEveryPrefix) {
  EXPECT_EQ(StatesFirstUnder(CrashModel::kKill, Replacement(false, "a")),
            (StateTexts{"a=old", "a=old n=", "a=old n=new", "a=new"}));
}

TEST(CrashStatesTest, OnlyXfsEmptiesAFileThatWasRenamedOverAnother) {
  EXPECT_EQ(StatesFirstUnder(CrashModel::kExt4, Replacement(false, "a")), StateTexts{});
  EXPECT_EQ(StatesFirstUnder(CrashModel::kXfs, Replacement(false, "a")), StateTexts{"a="});
  EXPECT_EQ(StatesFirstUnder(CrashModel::kXfs, Replacement(true, "a")), StateTexts{});
}

TEST(CrashStatesTest, Ext4EmptiesAFileThatWasRenamedToANewName) {
  EXPECT_EQ(StatesFirstUnder(CrashModel::kExt4, Replacement(false, "b")), StateTexts{"a=old b="});
}

TEST(CrashStatesTest, AWriteIsTornAtItsFirstAndLastPageBoundary) {
  const Trace trace{{{{"a", "old"}}}, {WriteCall(1, "a", 3, std::string(13'000, 'x'))}};
  EXPECT_EQ(StatesFirstUnder(CrashModel::kTorn, trace), (StateTexts{"a=4096", "a=12288"}));
  EXPECT_EQ(ListStates(trace, {.model = CrashModel::kKill}).value().states.size(), 2u);
}

TEST(CrashStatesTest, ASyncSavesOneFileAndALostAppendMayLeaveZeros) {
  const Trace trace{{{{"a", "a"}, {"b", "b"}}},
                    {WriteCall(1, "a", 1, "A"), WriteCall(2, "b", 1, "B"),
                     Call(CallKind::kSync, 2, "b"), Call(CallKind::kCreate, 3, "c")}};
  const StateTexts states = StatesFirstUnder(CrashModel::kExt4, trace);
  EXPECT_TRUE(states.contains("a=a b=bB c="));
  EXPECT_TRUE(states.contains("a=a0 b=bB c="));
  EXPECT_FALSE(states.contains("a=aA b=b c="));
}

TEST(CrashStatesTest, TruncatingWritingAndClosingSavesTheData) {
  Trace trace{{{{"a", "old"}}},
              {Call(CallKind::kTruncate, 1, "a"), WriteCall(1, "a", 0, "new"),
               Call(CallKind::kClose, 1, "a"), Call(CallKind::kCreate, 2, "b")}};
  EXPECT_EQ(StatesFirstUnder(CrashModel::kExt4, trace), StateTexts{});
  trace.calls.erase(trace.calls.begin() + 2);
  EXPECT_EQ(StatesFirstUnder(CrashModel::kExt4, trace), StateTexts{"a= b="});
}

TEST(CrashStatesTest, TheDiskLagsBehindTheProgramOnlyUpToTheNextSync) {
  FileCall synced = WriteCall(1, "a", 3, "!");
  synced.is_synced = true;
  const Trace trace{{{{"a", "old"}}},
                    {Call(CallKind::kCreate, 2, "b"), Call(CallKind::kSend, 0, ""), synced,
                     Call(CallKind::kSend, 0, "")}};
  const State untouched = ListStates(trace, {}).value().states.front();
  EXPECT_EQ(untouched.front().latest, 0u);
  EXPECT_EQ(untouched.back().model, CrashModel::kXfs);
  EXPECT_EQ(untouched.back().latest, 2u);
}

TEST(CrashStatesTest, LosesNoFileOneFileAllButOneOrAll) {
  Trace trace;
  for (const std::string name : {"a", "b", "c", "d"}) {
    trace.base.files[name] = "";
    trace.calls.push_back(WriteCall(trace.calls.size() + 1, name, 0, "x"));
  }
  EXPECT_EQ(ListStates(trace, {.first_prefix = 4}).value().states.size(), 1u + 4 + 4 + 1);
}

TEST(CrashStatesTest, TemporaryFilesAreBuiltButDoNotTellStatesApart) {
  const Trace trace{{},
                    {Call(CallKind::kCreate, 1, "a.tmp"), WriteCall(1, "a.tmp", 0, "x"),
                     Call(CallKind::kCreate, 2, "b")}};
  EXPECT_EQ(StatesFirstUnder(CrashModel::kKill, trace), (StateTexts{"", "a.tmp=x b="}));
}

TEST(CrashStatesTest, SaysWhatTheBoundsLeaveOut) {
  Trace trace;
  for (uint64_t i = 1; i <= 20; ++i)
    trace.calls.push_back(Call(CallKind::kCreate, i, std::to_string(i)));
  const StateList list = ListStates(trace, {.calls_max = 15, .states_max = 4}).value();
  EXPECT_EQ(list.calls_left_out, 5u);
  EXPECT_EQ(list.states_left_out, 12u);
  ASSERT_EQ(list.states.size(), 4u);
  EXPECT_EQ(list.states.back().front().prefix, 12u);
}

TEST(CrashStatesTest, TheReplayFollowsFilesThroughRenamedDirectories) {
  Trace trace{{{{"d/a", "old"}}, {"d"}},
              {WriteCall(1, "d/a", 3, "1"), RenameCall(2, "d", "e"), WriteCall(1, "e/a", 4, "2"),
               Call(CallKind::kCreate, 3, "/outside"), WriteCall(3, "/outside", 0, "in"),
               RenameCall(3, "/outside", "e/b")}};
  EXPECT_TRUE(CheckReplay(trace, {{{"e/a", "old12"}, {"e/b", "in"}}, {"e"}}).ok());
  const Status differs = CheckReplay(trace, {{{"e/a", "old13"}, {"e/b", "in"}}, {"e"}});
  EXPECT_NE(differs.message().find("e/a differs"), std::string::npos) << differs.message();
}

TEST(CrashStatesTest, ACallThatAKillCutOffMayHaveHadNoEffect) {
  Trace trace{{{{"a", "old"}}}, {WriteCall(1, "a", 3, "er")}};
  trace.calls.back().is_cut_off = true;
  EXPECT_TRUE(CheckReplay(trace, {{{"a", "older"}}}).ok());
  EXPECT_TRUE(CheckReplay(trace, {{{"a", "old"}}}).ok());
  EXPECT_EQ(trace.calls.back().error, EINTR);
}

TEST(CrashStatesTest, RefusesCallsThatItCannotModel) {
  for (const FileCall& call : {Call(CallKind::kSymlink, 1, "a"), RenameCall(1, "/unknown", "a")})
    EXPECT_EQ(ListStates({{}, {call}}, {}).status().code(), Code::kUnsupported);
}

}  // namespace
}  // namespace atrest::crash
