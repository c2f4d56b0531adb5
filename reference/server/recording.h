// Entropy that is written down as it is drawn, and entropy that comes from such a record.
// The answers of broker::Secrets are recorded and replayed in the same way.
// Ownership: all borrow what they are made of. Threads: one.
#pragma once

#include <span>
#include <string>

#include "reference/broker/secrets.h"
#include "reference/env/env.h"
#include "reference/server/event_log.h"

namespace atrest::server {

class RecordingEntropy : public env::Entropy {
 public:
  // WRITER may be null: nothing is recorded then.
  RecordingEntropy(env::Entropy& source, EventWriter* writer) : source_(source), writer_(writer) {}
  void Fill(std::span<uint8_t> into) override {
    source_.Fill(into);
    if (writer_ != nullptr) {
      writer_->Write({.kind = Event::Kind::kEntropy, .bytes = ByteView(into.data(), into.size())});
    }
  }

 private:
  env::Entropy& source_;
  EventWriter* writer_;
};

// Takes entropy from the record where it stands; zeros where the record has something else or
// another size, which is noted, and where it ends: the recorded process was killed before it wrote
// down what it drew.
class ReplayedEntropy : public env::Entropy {
 public:
  explicit ReplayedEntropy(EventReader& reader) : reader_(reader) {}
  void Fill(std::span<uint8_t> into) override {
    const auto next = reader_.Peek();
    const bool fits =
        next && next->kind == Event::Kind::kEntropy && next->bytes.size() == into.size();
    for (size_t i = 0; i < into.size(); ++i) into[i] = fits ? next->bytes[i] : 0;
    if (fits) {
      reader_.Take();
    } else {
      missing_ = missing_ || next.has_value();
    }
  }
  // Whether what was asked for was not what the record has.
  bool missing() const { return missing_; }

 private:
  EventReader& reader_;
  bool missing_ = false;
};

class RecordingSecrets : public broker::Secrets {
 public:
  // Nothing is recorded if WRITER is null.
  RecordingSecrets(broker::Secrets& source, EventWriter* writer)
      : source_(source), writer_(writer) {}
  std::string NewNonce() override { return Recorded(source_.NewNonce()).value(); }
  Result<std::string> PrepareClient() override { return Recorded(source_.PrepareClient()); }
  Result<std::string> ProveKey(const std::string& nonce) override {
    return Recorded(source_.ProveKey(nonce));
  }

 private:
  Result<std::string> Recorded(Result<std::string> answer) {
    if (writer_ != nullptr) {
      writer_->Write({.kind = Event::Kind::kSecretsAnswer,
                      .number = answer.ok() ? 0U : 1U,
                      .bytes = AsBytes(answer.ok() ? answer.value() : answer.status().message())});
    }
    return answer;
  }

  broker::Secrets& source_;
  EventWriter* writer_;
};

class ReplayedSecrets : public broker::Secrets {
 public:
  explicit ReplayedSecrets(EventReader& reader) : reader_(reader) {}
  std::string NewNonce() override {
    const Result<std::string> nonce = Next();
    return nonce.ok() ? nonce.value() : "missing";  // INFO then differs from the recording.
  }
  Result<std::string> PrepareClient() override { return Next(); }
  Result<std::string> ProveKey(const std::string&) override { return Next(); }

 private:
  Result<std::string> Next() {
    const auto next = reader_.Peek();
    if (!next || next->kind != Event::Kind::kSecretsAnswer) {
      return Status(Code::kInvalid, "the session was recorded with other security settings");
    }
    reader_.Take();
    const std::string text(AsText(next->bytes));
    if (next->number != 0) return Status(Code::kInvalid, text);
    return text;
  }

  EventReader& reader_;
};

}  // namespace atrest::server
