#include "harness/stores/sql/dump_rows.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/message_record.h"
#include "harness/stores/sql/schema.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::stores::sql {
namespace {

std::string DumpFixture(const std::string& path) {
  env::PosixFileSystem disk;
  return std::string(AsText(env::ReadWhole(disk, "fixtures/sql/" + path, 1 << 20).value()));
}

std::string WithReplaced(std::string text, const std::string& from, const std::string& to) {
  for (size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

class SqlDumpTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(files_.MakeDirectories("spool").ok()); }

  Result<std::unique_ptr<Rows>> Read(const std::string& text, const std::string& schema = "") {
    return ReadDump(files_, FromText(text), {schema, "spool", 4096});
  }

  // Describes the channels and messages, or returns the error.
  std::string Summary(const std::string& text, const std::string& schema = "") {
    const auto rows = Read(text, schema);
    if (!rows.ok()) return rows.status().message();
    std::string summary = std::to_string(rows.value()->tables().pending.size()) + " pending";
    for (const ChannelRow& channel : rows.value()->tables().channels) {
      summary += "\n" + channel.name;
      const Status read = rows.value()->ReadMessages(channel.id, 0, [&](const MessageRow& row) {
        summary +=
            " " + std::to_string(row.sequence) + "=" + (row.data ? ToHex(*row.data) : "NULL");
        return Status();
      });
      if (!read.ok()) return read.message();
    }
    return summary;
  }

  static std::string Script(const std::string& statements) {
    return "-- PostgreSQL database dump\n"
           "INSERT INTO public.channels VALUES (1, 'c', 0, 0, 0, 0, false);\n" +
           statements + "\n-- PostgreSQL database dump complete\n";
  }

  env::MemFileSystem files_;
};

TEST_F(SqlDumpTest, ACutDumpIsRefused) {
  for (const char* path : {"pg-clear-copy/dump.sql", "pg-subscriptions-inserts/dump.sql",
                           "pg-chacha-custom/dump.dump", "pg-deleted-custom/dump.dump",
                           "mariadb-clear-raw/dump.sql", "mysql-deleted-raw/dump.sql"}) {
    const std::string dump = DumpFixture(path);
    ASSERT_TRUE(Read(dump).ok()) << path;
    for (size_t part = 0; part < 23; ++part)
      EXPECT_FALSE(Read(dump.substr(0, dump.size() * part / 23)).ok()) << path << " " << part;
  }
}

TEST_F(SqlDumpTest, LineEndsAndByteOrderMarksChangeNothing) {
  for (const char* path : {"pg-mixed-copy/dump.sql", "pg-escape-data-only/dump.sql",
                           "mariadb-mixed-raw/dump.sql", "mariadb-aes-hex/dump.sql"}) {
    const std::string dump = DumpFixture(path);
    EXPECT_EQ(Summary("\xEF\xBB\xBF" + WithReplaced(dump, "\n", "\r\n")), Summary(dump)) << path;
  }
  const std::string dump = DumpFixture("pg-aes-inserts/dump.sql");
  std::string wide = "\xFF\xFE";
  for (const char character : dump) wide += {character, '\0'};
  EXPECT_EQ(Summary(wide), Summary(dump));
}

TEST_F(SqlDumpTest, NamesInLatin1AreConverted) {
  const std::string dump = DumpFixture("mariadb-mixed-raw/dump.sql");
  const std::string latin1 = WithReplaced(dump, "'été'", "'\xE9t\xE9'");
  ASSERT_NE(latin1, dump);
  EXPECT_EQ(Summary(latin1), Summary(dump));
  EXPECT_EQ(Summary(WithReplaced(latin1, "NAMES utf8mb4", "NAMES latin1")), Summary(dump));
  EXPECT_NE(Summary(WithReplaced(latin1, "NAMES utf8mb4", "NAMES koi8r")).find("character set"),
            std::string::npos);
}

TEST_F(SqlDumpTest, AnUnknownArchiveVersionIsNamed) {
  std::string archive = DumpFixture("pg-chacha-custom/dump.dump");
  archive[6] = 17;
  EXPECT_NE(Summary(archive).find("unknown version 1.17"), std::string::npos);
}

TEST_F(SqlDumpTest, RowsInAnyOrderAreSortedThroughAFileWithoutAName) {
  constexpr uint64_t kCount = 3000;
  std::string copy = "COPY public.messages (id, seq, \"timestamp\", size, data) FROM stdin;\n";
  for (uint64_t i = 0; i < kCount; ++i)
    copy +=
        std::to_string(1 + i % 2) + "\t" + std::to_string(1 + i * 1237 % kCount) + "\t1\t1\ta\n";
  const auto rows = Read(Script(copy + "\\.\n")).value();
  EXPECT_TRUE(files_.List("spool").value().empty());
  std::vector<uint64_t> ascending;
  std::vector<uint64_t> descending;
  const auto add = [&](const MessageRow& row) {
    ascending.push_back(row.sequence);
    return Status();
  };
  ASSERT_TRUE(rows->ReadMessages(1, 0, add).ok());
  const auto list = [&](const MessageRow& row, uint64_t) { descending.push_back(row.sequence); };
  ASSERT_TRUE(rows->ListMessages(1, list).ok());
  EXPECT_EQ(ascending.size(), kCount / 2);
  EXPECT_TRUE(std::ranges::is_sorted(ascending));
  EXPECT_EQ(descending, std::vector(ascending.rbegin(), ascending.rend()));
}

TEST_F(SqlDumpTest, StatementsInRoutinesStringsAndOtherSchemasAreNotData) {
  const std::string insert = "INSERT INTO public.messages VALUES (1, 2, 1, 1, '\\x02');";
  EXPECT_EQ(Summary(Script("INSERT INTO public.messages VALUES (1, 1, 1, 1, '\\x01');\n"
                           "CREATE FUNCTION f() RETURNS void AS $_$ SELECT 1; " +
                           insert + " $_$;\n/* /* nested */ " + insert +
                           " */\nCOPY public.notes (a) FROM stdin;\n" + insert +
                           "\n\\.\nCREATE TABLE chat.messages (id integer, body text);\n"
                           "INSERT INTO chat.messages VALUES (1, 'hello');")),
            "0 pending\nc 1=01");
}

TEST_F(SqlDumpTest, WhatCannotBeUnderstoodIsRefused) {
  const std::string insert = "INSERT INTO public.messages VALUES (1, 1, 1, 1, '\\x01');\n";
  for (const auto& [statement, error] : std::vector<std::pair<std::string, std::string>>{
           {insert, "two rows for message 1"},
           {"DELETE FROM public.messages WHERE seq = 1;", "changes the rows of messages"},
           {"COPY public.messages FROM PROGRAM 'true';", "a form that pg_dump does not write"},
           {"INSERT INTO public.messages VALUES (1, 2, 1, 1, pg_read_file('a'));", "malformed"},
           {"INSERT INTO public.messages VALUES (1, 2, 1, 1, '\\x0');", "not valid bytea"},
           {"INSERT INTO public.messages VALUES (1, -2, 1, 1, '');", "Messages.seq"},
           {"INSERT INTO public.messages VALUES (1, 2);", "2 values instead of 5"}}) {
    const std::string summary = Summary(Script(insert + statement));
    EXPECT_NE(summary.find(error), std::string::npos) << summary;
  }
}

TEST_F(SqlDumpTest, OneOfSeveralStoresMustBeChosen) {
  const std::string first = DumpFixture("pg-clear-copy/dump.sql");
  const std::string second = DumpFixture("pg-escape-data-only/dump.sql");
  EXPECT_NE(Summary(first + second).find("in public, stan; choose one"), std::string::npos);
  EXPECT_EQ(Summary(first + second, "stan"), Summary(second));
  EXPECT_NE(Summary(first + first).find("several dumps"), std::string::npos);
}

TEST_F(SqlDumpTest, ADumpWithoutAnEndMarkerMayBeIncomplete) {
  const std::string messages = "INSERT INTO `Messages` VALUES (1,1,1,1,0x01);\n";
  EXPECT_TRUE(Read(messages).value()->tables().may_lack_messages);
  const auto rows = Read(messages + "INSERT INTO `ServerInfo` VALUES (1,'c','',1);\n").value();
  EXPECT_FALSE(rows->tables().may_lack_messages);
  EXPECT_TRUE(rows->tables().may_lack_other_rows);
}

TEST_F(SqlDumpTest, TheWidthOfAColumnIsRead) {
  const std::string dump = DumpFixture("mariadb-aes-hex/dump.sql");
  EXPECT_EQ(BlobCapacity(Read(dump).value()->tables(), Table::kMessages), kMysqlBlobBytes);
  const auto wide = Read(WithReplaced(dump, "`data` blob", "`data` longblob")).value();
  EXPECT_EQ(BlobCapacity(wide->tables(), Table::kMessages), kMysqlLongBlobBytes);
}

TEST_F(SqlDumpTest, AChannelHasItsTrueNameAndAUniqueOne) {
  const auto rows = Read(WithReplaced(DumpFixture("mariadb-truncated-raw/dump.sql"), "(1,'foo',",
                                      "(7,'x',0,0,0,0,0),(8,'x',"))
                        .value();
  std::string names;
  for (const Channel& channel : ListChannels(*rows).value())
    names += channel.name + (channel.is_recovered() ? " " : "! ");
  EXPECT_EQ(names, "a😀 foo! x x#7! ");
}

TEST(SqlRecordTest, ACutBlobKeepsItsPayloadOnlyIfTheTimestampAloneIsCut) {
  constexpr int64_t kTimestampNs = 1'798'284'932'658'108'448;
  const Bytes blob =
      EncodeRecord(7, {RecordState::kIntact, "foo", "", AsBytes("payload"), kTimestampNs});
  for (size_t cut = 0; cut <= blob.size(); ++cut) {
    const MessageRecord record = DecodeRecord(
        {1, 7, kTimestampNs, std::ssize(blob), ByteView(blob).first(blob.size() - cut)});
    EXPECT_EQ(record.is_whole(), cut <= 10) << cut;
    EXPECT_EQ(AsText(record.stored), cut <= 10 ? "payload" : "");
    EXPECT_EQ(record.timestamp_ns, kTimestampNs);
  }
  EXPECT_EQ(DecodeRecord({1, 8, kTimestampNs, std::ssize(blob), blob}).state,
            RecordState::kOtherSequence);
}

}  // namespace
}  // namespace atrest::stores::sql
