// The steps of a JetStream stream in the exhaustive tests. Their sequences are positions
// (rounds/arguments.h).
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>

#include "harness/conformance/cases/exhaustive/histories.h"

namespace atrest::enumeration {

inline constexpr uint64_t kLimitForTinyBlocks = 127'000;

class StreamScript : public HistoryScript {
 public:
  struct Form {
    const char* name;
    StepRole role;
    StepEffect effect;
    void (StreamScript::*write)();
    uint64_t max_bytes = kLimitForTinyBlocks;  // Its stream needs this from the beginning.
    bool is_timed = false;                     // See ShortStep.
  };
  // Take has an index into these.
  static std::span<const Form> Forms();

  explicit StreamScript(scenario::MakeStream config) : config_(std::move(config)) {}

  void BeginPayloadsWith(const std::string& text) override { text_ = text; }
  Actions Begin() override { return {config_}; }
  Actions Take(size_t step) override { return StepsOf(Forms()[step].write); }
  Actions Gauge() override { return {scenario::ListStream{config_.stream}}; }
  Actions BeforeEnd() override { return {}; }
  Actions AfterStart() override { return StepsOf(&StreamScript::EndExpiry); }
  Actions Read() override { return {scenario::Read{config_.stream}}; }
  Actions Write() override { return StepsOf(&StreamScript::PublishOne); }
  Actions Consume() override { return has_consumer_ ? StepsOf(&StreamScript::AckOne) : Actions(); }

 private:
  Actions StepsOf(void (StreamScript::*write)());
  void Add(scenario::Action action) { actions_.push_back(std::move(action)); }
  void Update() { Add(scenario::UpdateStream{config_}); }

  void PublishTo(const char* subject, uint64_t size);
  void PublishOne();
  void PublishMany();
  void RollUp();
  void DeleteAt(uint64_t position, bool erases);
  void DeleteFirst();
  void DeleteLast();
  void DeleteMiddle();
  void EraseMiddle();
  void PurgeAll();
  void KeepOne();
  void PurgeSubject();
  void AddConsumer();
  void FetchOne();
  void AckOne();
  void LimitCount();
  void PublishThreeAndOne(uint64_t size);
  void Compact();
  void Trim();
  void Expire();
  void Lapse();
  void EndExpiry();  // Waits for the end of Lapse, and lifts the limit.

  scenario::MakeStream config_;
  std::string text_;  // Payloads begin with it.
  uint64_t published_ = 0;
  bool has_consumer_ = false;
  Actions actions_;
};

}  // namespace atrest::enumeration
