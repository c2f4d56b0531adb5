// Diagnoses against what the real server did: of every opening of fixtures/stores with nothing but
// the key, and of every case of fixtures/damage with the options of its server.
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/tools/analysis/stan/diagnosis.h"
#include "harness/tools/common/dry_run/testing/measured_stores.h"
#include "harness/tools/inspect/diagnosis/diagnosis_text.h"

namespace atrest::diagnosis {
namespace {

using forecast::Json;

void AddKey(const Json& key, Request& request) {
  const std::string& text = key.get_ref<const std::string&>();
  request.keys.push_back({stores::Secret(AsBytes(text)), "--key-env K"});
}

forecast::ChannelForecast ChannelNamed(const std::string& name,
                                       const forecast::Forecast& forecast) {
  const auto found = std::ranges::find(forecast.channels, name, &forecast::ChannelForecast::name);
  return found == forecast.channels.end() ? forecast::ChannelForecast() : *found;
}

bool IsGiven(const forecast::ChannelForecast& channel, uint64_t sequence) {
  const auto has_it = [&](const auto& range) {
    return range.from <= sequence && sequence <= range.to;
  };
  return channel.first <= sequence && sequence <= channel.last &&
         std::ranges::none_of(channel.failures, has_it);
}

// READS: what the real server gave to subscriptions that asked for a sequence; a number of another
// message where it had none.
void ExpectGiven(const Json& reads, const Diagnosis& diagnosis, const std::string& where) {
  for (const auto& [name, sequences] : reads.items()) {
    const forecast::ChannelForecast channel = ChannelNamed(name, diagnosis.forecast);
    for (const auto& [sequence, read] : sequences.items()) {
      if (read.is_object()) continue;
      EXPECT_EQ(IsGiven(channel, std::stoull(sequence)), read.is_string())
          << where << ", " << name << ":" << sequence;
    }
  }
}

TEST(DiagnosisMeasuredTest, KeysAreEnoughToForetellEveryOpening) {
  env::PosixFileSystem disk;
  forecast::ForEachOpening(
      [&](const Json& opening, const std::string& store, const std::string& where) {
        Request request;
        request.directory = store;
        request.now_ns = forecast::kMeasuredNowNs;
        if (opening["encrypt"].get<bool>()) AddKey(opening["key"], request);
        const auto diagnosis = Diagnose(disk, request);
        ASSERT_TRUE(diagnosis.ok()) << where;
        EXPECT_TRUE(diagnosis.value().forecast.starts) << where;
        ExpectGiven(opening["read"], diagnosis.value(), where);
      });
}

TEST(DiagnosisMeasuredTest, EveryCaseOfDamageIsForetoldAndWhatIsAdvisedWorks) {
  size_t advised = 0;
  const auto check = [&](const Json& test, const std::string& name, env::FileSystem& files) {
    Request request;
    request.directory = "store";
    request.now_ns = forecast::kMeasuredNowNs;
    request.server = forecast::SettingsOf(test);
    if (test.contains("env")) AddKey(test["env"], request);
    const auto found = Diagnose(files, request);
    ASSERT_TRUE(found.ok()) << name;
    const Diagnosis& diagnosis = found.value();
    EXPECT_EQ(diagnosis.forecast.starts, test["started"].get<bool>()) << name;
    if (diagnosis.forecast.starts) ExpectGiven(test.value("read", Json::object()), diagnosis, name);
    EXPECT_FALSE(PrintDiagnosis(diagnosis).empty());
    if (!diagnosis.remedy) return;
    ++advised;
    // Tried on the files themselves, which a server may change.
    for (const std::string& file : diagnosis.remedy->removed) {
      ASSERT_TRUE(files.RemoveAll("store/" + file).ok());
    }
    request.server.arguments = diagnosis.arguments;
    request.server.arguments.insert(request.server.arguments.end(),
                                    diagnosis.remedy->options.begin(),
                                    diagnosis.remedy->options.end());
    const auto after = Diagnose(files, request);
    EXPECT_TRUE(after.value().forecast.starts) << name;
    EXPECT_EQ(after.value().forecast.given(), diagnosis.remedy->given) << name;
    const bool is_more =
        !diagnosis.forecast.starts || diagnosis.remedy->given > diagnosis.forecast.given();
    EXPECT_TRUE(is_more) << name;
  };
  forecast::ForEachDamage(check);
  EXPECT_GE(advised, 15u);
}

}  // namespace
}  // namespace atrest::diagnosis
