#include "harness/tools/common/dry_run/forecast.h"

#include <algorithm>
#include <utility>

#include "harness/tools/common/dry_run/overlay_file_system.h"
#include "reference/base/assign.h"
#include "reference/base/logger.h"
#include "reference/crypto/envelope.h"
#include "reference/env/fixed_env.h"
#include "reference/options/channel_limits.h"
#include "reference/options/store_setup.h"
#include "reference/stan/streaming_server.h"
#include "reference/wire/nats_subject.h"

namespace atrest::forecast {
namespace {

constexpr size_t kLinesMax = 50;
// A damaged store may say that its next message is 2^62 sequences away.
constexpr uint64_t kGapMax = 100'000;
// Or that it has all of them, and then each fails: more than there are records.
constexpr uint64_t kFailuresBeyondCount = 10'000;
// What is looked up stays in the store's cache until a tick that comes later than a second.
constexpr uint64_t kStretchBytes = 16u << 20;
constexpr uint64_t kSampleBytes = 1u << 20;  // of a channel whose messages are alike
constexpr int64_t kTickNs = 1'500'000'000;
// What a server reads ahead at most. It only decides how much is read again behind each damage.
constexpr int64_t kReadAheadBytes = 1 << 14;

// The warnings and errors of a start.
class Complaints : public Logger {
 public:
  explicit Complaints(std::vector<std::string>& lines) : lines_(lines) {}
  void Log(LogLevel level, const std::string& text) override {
    const bool is_bad = level == LogLevel::kWarning || level == LogLevel::kError;
    if (is_bad && lines_.size() < kLinesMax) lines_.push_back(text);
  }

 private:
  std::vector<std::string>& lines_;
};

// A network with nobody else on it.
class QuietBus : public stan::Bus {
 public:
  Status Publish(std::string_view, std::string_view, ByteView) override { return Status(); }
  Status Subscribe(uint64_t, const std::string& subject) override {
    return wire::IsValidSubscription(subject) ? Status()
                                              : Status(Code::kInvalid, "nats: invalid subject");
  }
  void Unsubscribe(uint64_t) override {}
};

// As a client without the key would see it.
bool LooksSealed(ByteView payload) {
  return payload.size() >= crypto::kOverhead &&
         (payload[0] == static_cast<uint8_t>(crypto::Cipher::kAes) ||
          payload[0] == static_cast<uint8_t>(crypto::Cipher::kChaCha));
}

class Forecaster {
 public:
  Forecaster(OverlayFileSystem& files, const Question& question, const AnswerSink& sink)
      : files_(files),
        question_(question),
        sink_(sink),
        clock_(question.now_ns),
        entropy_(1),
        log_(forecast_.log) {}

  Forecast Run() {
    Choice choice = ChooseServer(question_.directory, question_.settings);
    forecast_.left_out = std::move(choice.left_out);
    int64_t& read_ahead = choice.options.file_read_buffer_bytes;
    read_ahead = std::min(read_ahead, kReadAheadBytes);
    Status started =
        choice.refusal.empty() ? Start(choice.options) : Status(Code::kInvalid, choice.refusal);
    forecast_.starts = started.ok();
    forecast_.refusal = started.message();
    if (started.ok() && question_.reads) ReadAll(choice.options);
    return std::move(forecast_);
  }

 private:
  Status Start(const server::Options& options);
  void ReadAll(const server::Options& options);
  void ReadChannel(store::MessageStore& messages, ChannelForecast& channel);
  void Take(const Answer& answer, ChannelForecast& channel);
  void Forget(uint64_t bytes);

  OverlayFileSystem& files_;
  const Question& question_;
  const AnswerSink& sink_;
  env::FixedClock clock_;
  env::SeededEntropy entropy_;
  Forecast forecast_;
  Complaints log_;
  QuietBus bus_;
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<stan::StreamingServer> server_;
  uint64_t looked_up_bytes_ = 0;
  bool opens_ = false;  // payloads, with a key
};

Status Forecaster::Start(const server::Options& options) {
  ATREST_TRY(server::Validate(options));
  ATREST_ASSIGN(auto limits, server::ResolveLimits(options));
  if (question_.ignores_limits) limits = {0, {0, 0, 0, 0, 0}, {}};
  const std::string key(AsText(question_.settings.key.view()));
  ATREST_ASSIGN(store_,
                server::OpenStoreFor(options, limits, key, {files_, clock_, entropy_}, log_));
  const auto encryption = server::Resolve(options, key);
  opens_ = encryption.ok() && encryption.value();
  forecast_.decrypts = opens_;
  stan::StreamingOptions streaming;
  streaming.cluster_id = options.cluster_id;
  streaming.discover_prefix = options.discover_prefix;
  streaming.replace_durable = options.replace_durable;
  streaming.limits = limits;
  server_ = std::make_unique<stan::StreamingServer>(
      streaming, *store_, bus_, log_, [this](std::span<uint8_t> into) { entropy_.Fill(into); });
  return server_->Start(clock_.NowNs());
}

void Forecaster::ReadAll(const server::Options& options) {
  const auto entries = files_.List(options.directory);
  if (!entries.ok()) return;
  for (const env::DirectoryEntry& entry : entries.value()) {
    store::Channel* channel = entry.is_directory ? store_->FindChannel(entry.name) : nullptr;
    if (channel == nullptr) continue;
    ChannelForecast& seen = forecast_.channels.emplace_back();
    seen.name = entry.name;
    ReadChannel(*channel->messages, seen);
  }
}

void Forecaster::ReadChannel(store::MessageStore& messages, ChannelForecast& channel) {
  channel.first = messages.FirstSequence();
  channel.last = messages.LastSequence();
  uint64_t gap = 0;
  uint64_t failed = 0;
  uint64_t sampled = 0;
  const auto alike = question_.alike.find(channel.name);
  const bool is_alike = alike != question_.alike.end() && alike->second.last == channel.last &&
                        (!opens_ || alike->second.has_one_key);
  for (uint64_t next = std::max<uint64_t>(channel.first, 1); next <= channel.last; ++next) {
    const auto found = messages.Lookup(next);
    if (found.ok() && found.value() == nullptr) {
      if (++gap <= kGapMax) continue;
      channel.is_complete = false;
      return;
    }
    gap = 0;
    if (!found.ok() && ++failed > messages.Counts().count + kFailuresBeyondCount) {
      channel.is_complete = false;
      return;
    }
    Answer answer{next, nullptr, found.status().message()};
    if (found.ok()) answer.message = found.value().get();
    Take(answer, channel);
    const uint64_t bytes = found.ok() ? found.value()->payload().size() + sizeof(wire::Message) : 0;
    Forget(bytes);
    sampled += bytes;
    if (is_alike && failed == 0 && sampled >= kSampleBytes) {
      channel.given += channel.last - next;
      if (channel.given_sealed > 0) channel.given_sealed = channel.given;
      return;
    }
    if (next == channel.last) return;  // which may be the largest number
  }
}

void Forecaster::Take(const Answer& answer, ChannelForecast& channel) {
  if (sink_) sink_(channel.name, answer);
  if (answer.message != nullptr) {
    ++channel.given;
    if (!opens_ && LooksSealed(answer.message->payload())) ++channel.given_sealed;
    return;
  }
  ++channel.failed;
  auto& failures = channel.failures;
  if (!failures.empty() && failures.back().why == answer.why &&
      failures.back().to + 1 == answer.sequence) {
    failures.back().to = answer.sequence;
  } else if (failures.size() < ChannelForecast::kFailuresMax) {
    failures.push_back({answer.sequence, answer.sequence, answer.why});
  }
}

// Time passes, so that the cache is emptied.
void Forecaster::Forget(uint64_t bytes) {
  looked_up_bytes_ += bytes;
  if (looked_up_bytes_ < kStretchBytes) return;
  looked_up_bytes_ = 0;
  clock_.Advance(kTickNs);
  store_->Tick();
}

template <typename Count>
uint64_t Sum(const std::vector<ChannelForecast>& channels, Count count) {
  uint64_t sum = 0;
  for (const ChannelForecast& channel : channels) sum += channel.*count;
  return sum;
}

}  // namespace

uint64_t Forecast::given() const { return Sum(channels, &ChannelForecast::given); }
uint64_t Forecast::given_sealed() const { return Sum(channels, &ChannelForecast::given_sealed); }
uint64_t Forecast::failed() const { return Sum(channels, &ChannelForecast::failed); }

Result<Forecast> Foretell(env::FileSystem& files, const Question& question,
                          const AnswerSink& sink) {
  ATREST_ASSIGN(auto overlay, OverlayFileSystem::Make(files, question.directory));
  for (const std::string& name : question.removed) {
    ATREST_TRY(overlay->RemoveAll(question.directory + "/" + name));
  }
  if (question.is_second_start) {
    Question first = question;
    first.reads = false;
    Forecaster(*overlay, first, sink).Run();
  }
  return Forecaster(*overlay, question, sink).Run();
}

}  // namespace atrest::forecast
