// Forecasts against what the real server did: every case of fixtures/damage and every opening of
// fixtures/stores.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "harness/tools/common/dry_run/forecast.h"
#include "harness/tools/common/dry_run/testing/measured_stores.h"
#include "reference/base/crc32.h"

namespace atrest::forecast {
namespace {

constexpr char kStore[] = "store";

// Which message, if any, a subscription gets first that starts at a sequence: from the answers of a
// forecast, in the form of the fixtures.
class FirstReads {
 public:
  AnswerSink Sink() {
    return [this](const std::string& channel, const Answer& answer) {
      Json& shown = answers_[channel][answer.sequence];
      if (answer.message != nullptr) shown = ToHex(answer.message->payload());
    };
  }

  Json At(const std::string& channel, uint64_t sequence) const {
    const auto found = answers_.find(channel);
    if (found == answers_.end()) return nullptr;
    const auto next = found->second.lower_bound(sequence);
    if (next == found->second.end() || next->second.is_null()) return nullptr;
    return next->first == sequence ? next->second : Json{{"instead", next->first}};
  }

  void Expect(const Json& reads, const std::string& where) const {
    for (const auto& [channel, sequences] : reads.items()) {
      for (const auto& [sequence, expected] : sequences.items()) {
        EXPECT_EQ(At(channel, std::stoull(sequence)), expected)
            << where << ", " << channel << ":" << sequence;
      }
    }
  }

 private:
  std::map<std::string, std::map<uint64_t, Json>> answers_;
};

std::string Replaced(std::string text, const std::string& from, const std::string& to) {
  for (size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size()) {
    text.replace(at, from.size(), to);
  }
  return text;
}

Question QuestionOf(const Json& test) {
  Question question;
  question.directory = kStore;
  question.now_ns = kMeasuredNowNs;
  question.settings = SettingsOf(test);
  if (test.contains("env")) {
    question.settings.key = crypto::Secret(AsBytes(test["env"].get_ref<const std::string&>()));
  }
  return question;
}

// The last line that the real server printed, as the forecast words it.
std::string RefusalOf(const Json& test) {
  constexpr std::string_view kFatal = "[FTL] STREAM: Failed to start: ";
  std::string last = test["stderr"].back().get<std::string>();
  if (last.starts_with(kFatal)) last = last.substr(kFatal.size());
  return Replaced(last, "<root>/store", kStore);
}

TEST(ForecastMeasuredTest, ForetellsEveryCaseOfDamage) {
  ForEachDamage([](const Json& test, const std::string& name, env::FileSystem& files) {
    FirstReads reads;
    const auto forecast = Foretell(files, QuestionOf(test), reads.Sink());
    ASSERT_TRUE(forecast.ok()) << name << ": " << forecast.status().message();
    EXPECT_EQ(forecast.value().starts, test["started"].get<bool>())
        << name << ": " << forecast.value().refusal;
    if (test["started"].get<bool>()) {
      reads.Expect(test.value("read", Json::object()), name);
    } else {
      EXPECT_EQ(forecast.value().refusal, RefusalOf(test)) << name;
    }
  });
}

TEST(ForecastMeasuredTest, ForetellsEveryOpeningOfEveryGoldenStore) {
  env::PosixFileSystem disk;
  ForEachOpening([&](const Json& opening, const std::string& store, const std::string& where) {
    Question question;
    question.directory = store;
    question.now_ns = kMeasuredNowNs;
    if (opening["encrypt"].get<bool>()) {
      question.settings.arguments = {"-encrypt", "-encryption_cipher",
                                     opening["cipher"].get<std::string>()};
      question.settings.key = crypto::Secret(AsBytes(opening["key"].get_ref<const std::string&>()));
    }
    FirstReads reads;
    const auto forecast = Foretell(disk, question, reads.Sink());
    ASSERT_TRUE(forecast.ok()) << where;
    EXPECT_TRUE(forecast.value().starts) << where << ": " << forecast.value().refusal;
    reads.Expect(opening["read"], where);
  });
}

// A whole record, as damage can leave one, whose sequence is 2^63 and more.
TEST(ForecastMeasuredTest, ASequenceFarAwayIsNotWalkedTo) {
  env::MemFileSystem files;
  CopyFromDisk("fixtures/stores/plaintext-lookalike/store", files, kStore);
  const std::string path = std::string(kStore) + "/tagless-chacha/msgs.1.dat";
  Bytes file = env::ReadWhole(files, path, 1 << 20).value();
  Bytes payload = FromHex("08d2cbfb8bb9e0c0cead01").value();
  Bytes header(8);
  StoreLe32(header.data(), static_cast<uint32_t>(payload.size()));
  StoreLe32(header.data() + 4, Crc32(Crc32::kIeee).Of(payload));
  Append(file, header);
  Append(file, payload);
  ASSERT_TRUE(env::WriteWhole(files, path, file).ok());
  Question question;
  question.directory = kStore;
  question.now_ns = kMeasuredNowNs;
  question.removed = {"tagless-chacha/msgs.1.idx"};  // by which the server would not see it
  const auto forecast = Foretell(files, question);
  ASSERT_TRUE(forecast.ok());
  const auto channel =
      std::ranges::find(forecast.value().channels, "tagless-chacha", &ChannelForecast::name);
  ASSERT_NE(channel, forecast.value().channels.end());
  EXPECT_GT(channel->last, uint64_t{1} << 63);
  EXPECT_FALSE(channel->is_complete);
}

}  // namespace
}  // namespace atrest::forecast
