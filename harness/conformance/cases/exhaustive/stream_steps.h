// The steps of a JetStream stream in the exhaustive tests. Their sequences are positions
// (rounds/arguments.h).
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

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
    Traits uses = 0;
    Traits forbids = 0;
    int minor = 9;  // The first series that has it.
    // Gives the stream what it needs from the beginning.
    void (*prepare)(scenario::MakeStream&) = nullptr;
    bool is_timed = false;  // See ShortStep.
  };
  // Take has an index into these. The first kEnumeratedForms occur in every order.
  static std::span<const Form> Forms();
  static constexpr size_t kEnumeratedForms = 18;

  // `consumer` has the settings of each consumer that a step creates. The step `fill` stores more
  // than `block_bytes`.
  StreamScript(std::string name, scenario::MakeStream config, scenario::MakeConsumer consumer,
               uint64_t block_bytes);

  std::unique_ptr<HistoryScript> Clone() const override {
    return std::make_unique<StreamScript>(*this);
  }
  void BeginPayloadsWith(const std::string& text) override { text_ = text; }
  Actions Begin() override { return {config_}; }
  Actions Take(size_t step) override { return StepsOf(Forms()[step].write); }
  Actions Gauge() override { return {scenario::ListStream{config_.stream}}; }
  Actions BeforeEnd() override { return {}; }
  Actions AfterStart() override { return StepsOf(&StreamScript::Restarted); }
  Actions Read() override { return StepsOf(&StreamScript::ReadAll); }
  Actions Write() override { return StepsOf(&StreamScript::PublishOne); }
  Actions Consume() override { return has_consumer_ ? StepsOf(&StreamScript::AckOne) : Actions(); }

 private:
  Actions StepsOf(void (StreamScript::*write)());
  void Add(scenario::Action action) { actions_.push_back(std::move(action)); }
  void Update() { Add(scenario::UpdateStream{config_}); }
  void ReadAll();
  void Restarted();

  // These store messages.
  scenario::Publish MessagesTo(const char* subject, uint64_t size, uint64_t count = 1);
  void Send(scenario::Publish publish);
  void PublishTo(const char* subject, uint64_t size) { Send(MessagesTo(subject, size)); }
  void PublishWith(const char* subject, std::map<std::string, std::string> headers);
  void PublishBatch(scenario::Publish::Batch batch);
  void PublishOne();
  void PublishFew();
  void PublishMany();
  void FillBlock();
  void RollUp();
  void PublishTwice();
  void PublishWithTtl();
  void Schedule();
  void CommitBatch() { PublishBatch(scenario::Publish::Batch::kCommit); }
  void LeaveBatchOpen() { PublishBatch(scenario::Publish::Batch::kOpen); }
  void PublishFast() { PublishBatch(scenario::Publish::Batch::kFast); }

  // These remove messages.
  void DeleteAt(uint64_t position, bool erases);
  void DeleteFirst();
  void DeleteLast();
  void DeleteMiddle();
  void EraseMiddle();
  void PurgeAll();
  void KeepOne();
  void PurgeSubject();
  void LimitCount();
  void PublishThreeAndOne(uint64_t size);
  void Compact();
  void Trim();
  void LimitAge(int64_t age_ms);
  void Expire();
  void Lapse();
  void EndExpiry();  // Waits for the end of Lapse, and lifts the limit.

  // These act on the consumer.
  void AddConsumer();
  void ReplaceConsumer();
  void RemoveConsumer();
  void EditConsumer();
  void Pause();
  void Reset();
  void FetchOne();
  void Reply(scenario::AckFetched::Reply reply);
  void AckOne() { Reply(scenario::AckFetched::Reply::kAck); }
  void NakOne() { Reply(scenario::AckFetched::Reply::kNak); }
  void TerminateOne() { Reply(scenario::AckFetched::Reply::kTerm); }
  void ReportProgress() { Reply(scenario::AckFetched::Reply::kProgress); }

  // These act on the whole stream, or add another.
  void CreateAgain() { Add(config_); }
  void Recreate();
  void BackUp();
  void Restore();
  void Seal();
  void Compress();
  void LookUp();
  void AddMirror() { AddCopy(/*is_mirror=*/true); }
  void AddSource() { AddCopy(/*is_mirror=*/false); }
  void AddCopy(bool is_mirror);
  void PutObject();
  void RemoveObject();
  void StepDown() { Add(scenario::StepDown{config_.stream}); }

  std::string name_;      // Of the history.
  std::string subjects_;  // All subjects begin with it.
  scenario::MakeStream config_;
  scenario::MakeConsumer consumer_;
  uint64_t block_bytes_;
  std::string text_;  // Payloads begin with it.
  uint64_t published_ = 0;
  uint64_t edits_ = 0;
  bool has_consumer_ = false;
  bool is_paused_ = false;
  bool is_expiring_ = false;
  std::vector<std::string> copies_;   // The mirrors and the streams with sources.
  std::vector<std::string> objects_;  // They are in an object store beside the stream.
  Actions actions_;
};

}  // namespace atrest::enumeration
