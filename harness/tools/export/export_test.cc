#include "harness/tools/export/export.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "harness/base/text_parts.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/export/sinks.h"
#include "harness/tools/inspect/stan/testing/test_store.h"
#include "reference/env/posix_env.h"

namespace atrest::exporting {
namespace {

using Json = nlohmann::json;

class ExportTest : public testing::Test, protected inspect::TestStore {
 protected:
  void GiveKey(const std::string& key) {
    given_.push_back({stores::Secret(AsBytes(key)), "--key-file k"});
  }
  Result<ExportSummary> ExportFrom(env::FileSystem& files, const std::string& address, Sink& sink) {
    export_.has_keys = !given_.empty();
    const auto store = stores::OpenStore({address}, {files, AllReadings(given_)}).value();
    return Export(*store, export_, sink);
  }
  // The lines that come out of STORE, in memory by default.
  std::vector<Json> Lines(const std::string& golden = "") {
    env::PosixFileSystem disk;
    env::MemFileSystem out;
    env::FileSystem& from = golden.empty() ? static_cast<env::FileSystem&>(files_) : disk;
    const std::string store = golden.empty() ? "d" : "fixtures/" + golden;
    const auto sink = MakeJsonLines(MakeFileOutput(out, "out").value());
    summary_ = ExportFrom(from, store, *sink).value();
    std::vector<Json> lines;
    const Bytes bytes = env::ReadWhole(out, "out", 1u << 28).value();
    std::string_view text = AsText(bytes);
    while (!text.empty()) {
      lines.push_back(Json::parse(text.substr(0, text.find('\n'))));
      text.remove_prefix(text.find('\n') + 1);
    }
    return lines;
  }

  std::vector<keys::GivenKey> given_;
  ExportOptions export_;
  ExportSummary summary_;
};

TEST_F(ExportTest, AStoreWhoseKeyWasChangedHalfWay) {
  GiveKey("first key\n");
  GiveKey("second key");
  const auto lines = Lines("stores/two-keys/store");
  ASSERT_EQ(lines.size(), 4u);
  for (const Json& line : lines) EXPECT_TRUE(line.contains("payload")) << line;
  EXPECT_EQ(summary_.opened_by, (std::map<std::string, uint64_t>{
                                    {"key 1 (--key-file k), without its trailing newline", 2},
                                    {"key 2 (--key-file k)", 2}}));
  EXPECT_EQ(summary_.unreadable, 0u);
}

TEST_F(ExportTest, TextComesBackFromAnotherParser) {
  const std::string text = "\"a\\n\"\t\r\n\xc3\xa4/\\";
  env::MemFileSystem out;
  const auto sink = MakeJsonLines(MakeFileOutput(out, "out").value());
  ExportedMessage message;
  message.payload = AsBytes(text);
  message.doubt = "why";
  ASSERT_TRUE(sink->Write(message).ok());
  ASSERT_TRUE(sink->Finish().ok());
  const Json line = Json::parse(AsText(env::ReadWhole(out, "out", 1'000).value()));
  EXPECT_EQ(line["payload"], text);
  EXPECT_EQ(line["doubt"], "why");
}

TEST_F(ExportTest, EveryByteIsRecognisedAtEveryPlaceOfALongPayload) {
  constexpr size_t kSize = 70;
  for (int value = 0; value < 256; ++value) {
    const bool is_text =
        (value >= ' ' && value <= '~') || value == '\t' || value == '\n' || value == '\r';
    for (const size_t place : {0u, 1u, 31u, 32u, 63u, 64u, 69u}) {
      std::string text(kSize, 'x');
      text[place] = static_cast<char>(value);
      env::MemFileSystem out;
      const auto sink = MakeJsonLines(MakeFileOutput(out, "out").value());
      ExportedMessage message;
      message.payload = AsBytes(text);
      ASSERT_TRUE(sink->Write(message).ok() && sink->Finish().ok());
      const Json line = Json::parse(env::ReadWhole(out, "out", 1000).value());
      ASSERT_EQ(line.value("payload", ""), is_text ? text : "") << value << " at " << place;
      ASSERT_EQ(line.contains("payload_base64"), !is_text);
    }
  }
}

TEST_F(ExportTest, TimesHaveAllTheirDigits) {
  EXPECT_EQ(inspect::Utc(0), "1970-01-01T00:00:00.000000000Z");
  EXPECT_EQ(inspect::Utc(-1), "1969-12-31T23:59:59.999999999Z");
  EXPECT_EQ(inspect::Utc(INT64_MIN), "1677-09-21T00:12:43.145224192Z");
  EXPECT_EQ(inspect::Utc(INT64_MAX), "2262-04-11T23:47:16.854775807Z");
}

TEST_F(ExportTest, AClusteredNodesStore) {
  env::PosixFileSystem disk;
  const std::string set = "fixtures/cluster/three-nodes-own-keys";
  const Json expected =
      Json::parse(AsText(env::ReadWhole(disk, set + "/expect.json", 1u << 24).value()));
  for (const auto& [node, key] : expected["keys"].items()) {
    given_.clear();
    GiveKey(key.get<std::string>());
    EXPECT_FALSE(Lines("cluster/three-nodes-own-keys/" + node + "/store").empty());
    EXPECT_EQ(summary_.unreadable + summary_.damaged, 0u) << node;
  }
}

TEST_F(ExportTest, WhatNoKeyOpensIsNamed) {
  GiveKey("first key");
  const auto lines = Lines("stores/two-keys/store");
  ASSERT_EQ(lines.size(), 4u);
  EXPECT_EQ(lines[3]["error"], "it is sealed, and no given key opens it");
  EXPECT_EQ(lines[3]["sequence"], 4);
  EXPECT_EQ(summary_.unreadable, 2u);
  export_.as_stored = true;
  const auto as_stored = Lines("stores/two-keys/store");
  EXPECT_TRUE(as_stored[3].contains("payload_base64"));
  EXPECT_EQ(as_stored[3].value("sealed", false), true);
  EXPECT_FALSE(as_stored[0].contains("sealed"));
  EXPECT_EQ(summary_.sealed, 2u);
}

TEST_F(ExportTest, TextStaysTextAndBytesAreBase64) {
  Put("foo/msgs.1.dat",
      Join({Header(), MessageRecord(1, ToBytes("gr\u00fc\u00dfe\n\"x\"")),
            MessageRecord(2, {0, 1, 2}), MessageRecord(3, {0xFF}), MessageRecord(4, {})}));
  const auto lines = Lines();
  ASSERT_EQ(lines.size(), 4u);
  EXPECT_EQ(lines[0]["payload"], "gr\u00fc\u00dfe\n\"x\"");
  EXPECT_EQ(lines[0]["time"], "1970-01-01T00:00:01.073741824Z");
  EXPECT_EQ(lines[1]["payload_base64"], "AAEC");
  EXPECT_EQ(lines[2]["payload_base64"], "/w==");
  EXPECT_EQ(lines[3]["payload"], "");
}

TEST_F(ExportTest, DamageIsPassedOverAndNamed) {
  PutSlice(5);
  Flip("foo/msgs.1.dat", OffsetOf(2) + 8 + 9);  // the payload
  Cut("foo/msgs.1.dat", OffsetOf(5) + 10);
  const auto lines = Lines();
  ASSERT_EQ(lines.size(), 6u) << Json(lines);
  EXPECT_EQ(lines[1]["doubt"], "the record's checksum is wrong");
  EXPECT_EQ(lines[4]["sequence"], 5);
  EXPECT_TRUE(lines[4].contains("error"));
  EXPECT_EQ(lines[5]["offset"], OffsetOf(5));
  EXPECT_EQ(summary_.written, 4u);
  EXPECT_EQ(summary_.doubtful, 1u);
  EXPECT_EQ(summary_.unreadable, 1u);
  EXPECT_EQ(summary_.damaged, 1u);
}

TEST_F(ExportTest, AnIndexWithoutItsData) {
  PutSlice(2);
  ASSERT_TRUE(files_.Remove("d/foo/msgs.1.dat").ok());
  const auto lines = Lines();
  ASSERT_EQ(lines.size(), 2u);
  EXPECT_EQ(lines[1]["error"], "its data file is missing");
}

// A killed server leaves a record that its index never knew, and gives the sequence again.
TEST_F(ExportTest, OfASequenceThatWasStoredTwiceTheIndexedOneComes) {
  Put("foo/msgs.1.dat",
      Join({Header(), MessageRecord(1), MessageRecord(2, {'a'}), MessageRecord(2, {'b'})}));
  Put("foo/msgs.1.idx",
      Join({Header(), IndexRecordOf(1, OffsetOf(1)), IndexRecordOf(2, OffsetOf(3))}));
  const auto lines = Lines();
  ASSERT_EQ(lines.size(), 2u);
  EXPECT_EQ(lines[1]["payload"], "b");
  EXPECT_EQ(summary_.replaced, 1u);
}

// A damaged sequence may be that of another message.
TEST_F(ExportTest, ADamagedRecordTakesNoOthersPlace) {
  PutSlice(3);
  Flip("foo/msgs.1.dat", OffsetOf(3) + 8 + 1);  // sequence 3 reads as 2
  auto lines = Lines();
  ASSERT_EQ(lines.size(), 3u) << Json(lines);
  EXPECT_EQ(lines[1]["sequence"], 2);
  EXPECT_FALSE(lines[1].contains("doubt"));
  EXPECT_EQ(lines[2]["sequence"], 2);
  EXPECT_TRUE(lines[2].contains("doubt"));
  EXPECT_EQ(summary_.replaced, 0u);

  env::MemFileSystem out;
  const auto sink = MakePayloadFiles(out, "out", {"foo"}).value();
  ASSERT_TRUE(ExportFrom(files_, "d", *sink).ok());
  EXPECT_TRUE(out.Exists("out/foo/2"));
  EXPECT_TRUE(out.Exists("out/foo/2~1~" + std::to_string(OffsetOf(3))));
}

// As where a disk has a bad block.
class FilesWithABadOne : public env::MemFileSystem {
 public:
  Result<std::unique_ptr<env::File>> Open(const std::string& path, Mode mode) override {
    if (path == bad) return Status(Code::kIo, "input/output error");
    return env::MemFileSystem::Open(path, mode);
  }
  std::string bad;
};

TEST_F(ExportTest, AFileThatCannotBeReadCostsNoOther) {
  FilesWithABadOne files;
  ASSERT_TRUE(files.MakeDirectories("d/foo").ok());
  for (const char* name : {"d/foo/msgs.1.dat", "d/foo/msgs.2.dat"}) {
    ASSERT_TRUE(env::WriteWhole(files, name, Join({Header(), MessageRecord(1)})).ok());
  }
  ASSERT_TRUE(env::WriteWhole(files, "d/foo/msgs.2.idx", Header()).ok());
  for (const char* bad : {"d/foo/msgs.1.dat", "d/foo/msgs.2.idx"}) {
    files.bad = bad;
    env::MemFileSystem out;
    const auto sink = MakeJsonLines(MakeFileOutput(out, "out").value());
    const ExportSummary summary = ExportFrom(files, "d", *sink).value();
    EXPECT_EQ(summary.damaged, 1u) << bad;
    EXPECT_EQ(summary.written, std::string(bad).ends_with(".idx") ? 2u : 1u);
    const std::string lines(AsText(env::ReadWhole(out, "out", 1 << 20).value()));
    EXPECT_NE(lines.find("the file cannot be read: input/output error"), std::string::npos);
  }
}

TEST_F(ExportTest, UnknownFieldsArePassedOver) {
  Bytes payload = Encoded(MakeMessage(1, ToBytes("hello")));
  Append(payload, Bytes{0xA2, 0x06, 3, 'n', 'e', 'w'});  // field 100
  Put("foo/msgs.1.dat", Join({Header(), Untyped(payload)}));
  EXPECT_EQ(Lines().at(0)["payload"], "hello");
}

TEST_F(ExportTest, NothingHalfWrittenLooksWhole) {
  PutSlice(3);
  env::MemFileSystem out;
  ASSERT_TRUE(out.MakeDirectories("x").ok());
  for (const bool as_files : {false, true}) {
    out.SetFaultHook([](const env::Mutation& mutation) {
      const bool is_write = mutation.kind == env::Mutation::Kind::kWrite;
      return is_write ? env::Fault::Fail(Status(Code::kIo, "no space left on device"), 5)
                      : env::Fault();
    });
    auto sink = as_files ? MakePayloadFiles(out, "x/out", {"foo"}).value()
                         : MakeJsonLines(MakeFileOutput(out, "x/out").value());
    EXPECT_EQ(ExportFrom(files_, "d", *sink).status().message(), "no space left on device");
    sink.reset();
    EXPECT_TRUE(out.List("x").value().empty());
  }
}

TEST_F(ExportTest, NothingIsOverwritten) {
  env::MemFileSystem out;
  ASSERT_TRUE(env::WriteWhole(out, "a", {}).ok());
  ASSERT_TRUE(out.MakeDirectories("b.partial/kept").ok());
  EXPECT_EQ(MakeFileOutput(out, "a").status().message(),
            "a already exists and will not be overwritten");
  EXPECT_FALSE(MakePayloadFiles(out, "a", {}).ok());
  EXPECT_FALSE(MakePayloadFiles(out, "b", {}).ok());
  EXPECT_TRUE(out.Exists("b.partial/kept"));
}

TEST_F(ExportTest, ANameThatSomebodyTakesMeanwhileIsLeftToThem) {
  PutSlice(2);
  env::MemFileSystem out;
  for (const bool as_files : {false, true}) {
    const std::string path = as_files ? "b" : "a";
    auto sink = as_files ? MakePayloadFiles(out, path, {"foo"}).value()
                         : MakeJsonLines(MakeFileOutput(out, path).value());
    ASSERT_TRUE(env::WriteWhole(out, path, AsBytes("theirs")).ok());
    EXPECT_EQ(
        ExportFrom(files_, "d", *sink).status().message(),
        path + " was created during the export; the complete export is in " + path + ".partial");
    sink.reset();
    EXPECT_EQ(AsText(env::ReadWhole(out, path, 100).value()), "theirs");
    EXPECT_TRUE(out.Exists(path + ".partial"));
  }
}

TEST_F(ExportTest, AFileForEachPayload) {
  PutSlice(2);
  env::MemFileSystem out;
  const auto sink = MakePayloadFiles(out, "out/", {"foo"}).value();
  ASSERT_TRUE(ExportFrom(files_, "d", *sink).ok());
  EXPECT_EQ(env::ReadWhole(out, "out/foo/2", 10).value(), Bytes{'x'});
  const std::string lines(AsText(env::ReadWhole(out, "out/messages.jsonl", 1 << 20).value()));
  EXPECT_NE(lines.find("\"payload_file\":\"foo/2\""), std::string::npos);
}

}  // namespace
}  // namespace atrest::exporting
