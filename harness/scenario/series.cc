#include "harness/scenario/series.h"

#include <algorithm>
#include <charconv>
#include <cstddef>

#include "reference/base/random.h"

namespace atrest::scenario {
namespace {

constexpr size_t kSeriesDigits = 6;

void AppendNoise(uint64_t seed, uint64_t size, std::string& payload) {
  constexpr char kLetters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  constexpr std::ptrdiff_t kLettersPerDraw = 10;
  Random random(seed);
  const size_t begin = payload.size();
  payload.resize(size);
  char* const end = payload.data() + size;
  for (char* at = payload.data() + begin; at != end;) {
    uint64_t bits = random.Next();
    for (char* const next = at + std::min(kLettersPerDraw, end - at); at != next; bits >>= 6)
      *at++ = kLetters[bits & 63];
  }
}

std::string SeriesPayload(const Series& series, uint64_t index) {
  std::string number = std::to_string(series.first + index);
  number.insert(0, kSeriesDigits - std::min(kSeriesDigits, number.size()), '0');
  std::string payload = series.text + "#" + number;
  if (series.noise && payload.size() < series.size)
    AppendNoise(series.first + index, series.size, payload += ' ');
  RepeatToSize(series.size, payload);
  return payload;
}

}  // namespace

void RepeatToSize(uint64_t size, std::string& payload) {
  if (size <= payload.size()) return;
  payload.reserve(size);
  payload += ' ';
  while (payload.size() < size) payload.append(payload, 0, size - payload.size());
}

std::vector<std::string> PayloadsOf(const Series& series) {
  std::vector<std::string> payloads;
  payloads.reserve(series.count);
  for (uint64_t i = 0; i < series.count; ++i) payloads.push_back(SeriesPayload(series, i));
  return payloads;
}

Series SeriesAt(const std::vector<std::string>& payloads, size_t at) {
  const std::string& payload = payloads.at(at);
  const size_t mark = payload.find('#');
  if (mark == std::string::npos) return {"", 0};
  Series series{payload.substr(0, mark), 0};
  const char* const end = payload.data() + payload.size();
  if (std::from_chars(payload.data() + mark + 1, end, series.first).ptr != end)
    series.size = payload.size();
  series.noise = payload != SeriesPayload(series, 0);
  while (at + series.count < payloads.size() &&
         payloads[at + series.count] == SeriesPayload(series, series.count))
    ++series.count;
  return series;
}

}  // namespace atrest::scenario
