#include "harness/tools/audit/stan/records.h"

#include <utility>

#include "harness/stores/field_walk.h"
#include "harness/tools/audit/stan/plaintext.h"

namespace atrest::audit::stan {
namespace {

constexpr size_t kCachedChannelsMax = 64;

std::string_view SubjectIn(ByteView message) {
  constexpr uint64_t kSubjectField = 2;
  stores::FieldWalk walk(message);
  while (const auto field = walk.Next()) {
    if (field->number == kSubjectField) return AsText(field->In(message));
  }
  return {};
}

// Whether BEFORE ends with the size and the checksum of RECORD.
bool EndsWithHeaderOf(ByteView before, ByteView record, const stores::Checksum& checksum) {
  if (before.size() < stores::kFrameHeaderBytes) return false;
  const uint8_t* header = before.last(stores::kFrameHeaderBytes).data();
  return LoadLe32(header) == record.size() && LoadLe32(header + 4) == checksum(record);
}

}  // namespace

RecordAudit::RecordAudit(const Settings& settings, std::string channel, const PlaceCauses& causes,
                         NonceLog& nonces)
    : settings_(settings),
      checksum_(settings.crc_polynomial),
      channel_(std::move(channel)),
      causes_(&causes),
      nonces_(nonces) {}

const stores::NamedKey* RecordAudit::TryKeys(std::string_view channel, ByteView envelope) {
  const stores::NamedKeys& keys = settings_.keys.all();
  auto found = openers_.find(channel);
  if (found == openers_.end()) {
    if (openers_.size() == kCachedChannelsMax) openers_.clear();
    found = openers_.try_emplace(std::string(channel)).first;
    const auto how = channel.empty() ? stores::Derivation::kPlain : stores::Derivation::kChannel;
    for (const stores::NamedKey& key : keys)
      found->second.emplace_back(stores::Derive(how, AsText(key.key.view()), channel));
  }
  for (size_t tried = 0; tried < keys.size(); ++tried) {
    if (found->second[last_key_].OpenInto(envelope, plaintext_)) return &keys[last_key_];
    last_key_ = (last_key_ + 1) % keys.size();
  }
  return nullptr;
}

const stores::NamedKey* RecordAudit::Decrypt(std::string_view channel, ByteView envelope) {
  if (nonces_.TakeWithoutDecrypting(envelope)) return nullptr;
  const stores::NamedKey* key = TryKeys(channel, envelope);
  nonces_.Add(std::hash<std::string_view>()(channel), key, envelope);
  return key;
}

void RecordAudit::AddDecrypted(const stores::NamedKey& key, stores::Cipher cipher, Amount amount) {
  tally_.AddDecrypted(settings_.keys, key, cipher, amount, *causes_->retired);
}

void RecordAudit::AddPayload(ByteView payload, ByteView message) {
  if (payload.empty()) return;
  const Amount amount{payload.size(), 1};
  const std::optional<stores::Cipher> cipher = stores::SealedWith(payload);
  if (!cipher) return tally_.Add(*causes_->plaintext, amount);
  // In a copy of a channel, the key still derives from the original name, which is the subject.
  if (!likely_channel_) {
    const std::string_view subject = SubjectIn(message);
    const bool is_copy = subject != channel_ && TryKeys(subject, payload) != nullptr;
    likely_channel_ = is_copy ? subject : std::string_view(channel_);
  }
  std::string_view name = *likely_channel_;
  const stores::NamedKey* key = Decrypt(name, payload);
  if (key == nullptr) {
    name = SubjectIn(message);
    if (name != *likely_channel_) key = Decrypt(name, payload);
  }
  if (is_rereading()) return;
  if (key == nullptr)
    return tally_.Add(CannotBeCiphertext(payload) ? *causes_->lookalike : kLocked, amount);
  const bool is_undeliverable = causes_ == &kInChannel && name != channel_;
  tally_.AddDecrypted(settings_.keys, *key, *cipher, amount,
                      is_undeliverable ? kRetiredLeftover : *causes_->retired);
}

void RecordAudit::AddRecord(ByteView record, const stores::RecordSchema& schema) {
  stores::SplitRecord(record, schema, parts_);
  // The payload of a message that was cut short is found only together with the fields before it.
  if (&schema == &stores::kMessageSchema && parts_.payloads.empty() && !parts_.foreign.empty())
    return AddUnframed(record, *causes_->foreign);
  const bool is_operation = &schema == &stores::kOperationSchema;
  tally_.AddStructure(parts_.structure);
  tally_.Add(is_operation ? kPlaintextOperation : kNames, {parts_.text});
  for (const ByteView payload : parts_.payloads) {
    // An operation is encrypted as a whole, so its payloads are exactly as they were published.
    if (is_operation && !payload.empty()) {
      tally_.Add(*causes_->plaintext, {payload.size(), 1});
    } else {
      AddPayload(payload, record);
    }
  }
  for (const ByteView bytes : parts_.foreign) AddUnframed(bytes, *causes_->foreign);
}

void RecordAudit::AddGap(ByteView bytes, const Cause& cause) {
  if (IsAllZero(bytes)) return tally_.AddStructure(bytes.size());
  const std::string_view text = AsText(bytes);
  const size_t unknown = text.find_last_not_of('\0') + 1 - text.find_first_not_of('\0');
  tally_.Add(cause, {unknown});
  tally_.AddStructure(bytes.size() - unknown);
}

void RecordAudit::AddUnframed(ByteView bytes, const Cause& rest) {
  size_t done = 0;
  size_t from = 0;
  while (const auto message = FindMessage(bytes, from, channel_)) {
    const ByteView before = bytes.first(message->begin).subspan(done);
    const ByteView record = bytes.first(message->end).subspan(message->begin);
    const ByteView payload = message->payload;
    const size_t around = record.size() - payload.size();
    if (EndsWithHeaderOf(before, record, checksum_) && !message->is_cut) {
      AddGap(before.first(before.size() - stores::kFrameHeaderBytes), rest);
      tally_.AddStructure(stores::kFrameHeaderBytes);
      tally_.Add(kNames, {around});
    } else {
      // Ciphertext that is damaged or cut must not be reported as plaintext or as a missing key.
      const bool may_be_ciphertext =
          *stores::CipherOf(payload[0]) != '\0' || HasServerNonce(payload);
      from = message->is_cut ? message->begin + 1 : message->end;
      if (may_be_ciphertext && (message->is_cut || TryKeys(message->subject, payload) == nullptr))
        continue;
      AddGap(before, rest);
      tally_.Add(rest, {around});
    }
    AddPayload(payload, record);
    from = done = message->end;
  }
  AddGap(bytes.subspan(done), rest);
}

}  // namespace atrest::audit::stan
