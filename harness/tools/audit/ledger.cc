#include "harness/tools/audit/ledger.h"

#include <algorithm>
#include <iterator>

namespace atrest::audit {
namespace {

// A file has very few distinct causes and keys, and this is called for each message.
template <typename Label>
void AddTo(std::vector<std::pair<Label, Amount>>& amounts, Label label, const Amount& amount) {
  for (auto& [known, sum] : amounts) {
    if (known != label) continue;
    sum += amount;
    return;
  }
  amounts.emplace_back(label, amount);
}

}  // namespace

ByClass& ByClass::operator+=(const ByClass& other) {
  for (const ByteClass which : kByteClasses) (*this)[which] += other[which];
  return *this;
}

Amount ByClass::Sum() const {
  Amount sum;
  for (const Amount& amount : amounts_) sum += amount;
  return sum;
}

void Tally::Add(const Cause& cause, Amount amount) {
  if (amount.bytes == 0 && amount.messages == 0) return;
  classes_[cause.byte_class] += amount;
  AddTo(causes_, &cause, amount);
}

void Tally::AddDecrypted(const Keys& keys, const stores::NamedKey& key, stores::Cipher cipher,
                         Amount amount, const Cause& if_retired) {
  if (amount.bytes == 0 && amount.messages == 0) return;
  AddTo(keys_, &key, amount);
  if (keys.IsRetired(key)) return Add(if_retired, amount);
  if (keys.IsMisread(key)) return Add(kUnderOtherForm, amount);
  classes_[ByteClass::kCurrentKey] += amount;
  AddTo(ciphers_, cipher, amount);
}

void Occurrence::Add(const Occurrence& other) {
  amount += other.amount;
  files += other.files;
  for (const std::string& file : other.examples) {
    if (!examples.insert(file).second) --files;
  }
  while (examples.size() > kExamplesMax) examples.erase(std::prev(examples.end()));
}

// A dump is entered once for each of its channels, but it is one file.
PartAccount& Ledger::AccountFor(const Part& part, const std::string& file) {
  PartAccount& account = parts_[part];
  if (std::exchange(last_file_, file) != file) ++account.files;
  return account;
}

void Ledger::Enter(const Part& part, const std::string& file, uint64_t size, Tally tally,
                   const Cause& rest) {
  if (tally.bytes() > size) return EnterUnread(part, file, size, kUnrecognized);
  tally.Add(rest, {size - tally.bytes()});
  const std::lock_guard lock(mutex_);
  PartAccount& account = AccountFor(part, file);
  account.classes += tally.classes_;
  for (const auto& [cause, amount] : tally.causes_) account.causes[cause].Add({amount, 1, {file}});
  for (const auto& [cipher, amount] : tally.ciphers_)
    account.ciphers[cipher].Add({amount, 1, {file}});
  for (const auto& [key, amount] : tally.keys_) account.keys[key].Add({amount, 1, {file}});
}

void Ledger::EnterUnread(const Part& part, const std::string& file, uint64_t size,
                         const Cause& cause) {
  const std::lock_guard lock(mutex_);
  PartAccount& account = AccountFor(part, file);
  account.classes[cause.byte_class].bytes += size;
  account.causes[&cause].Add({{size}, 1, {file}});
}

void Ledger::NoteReusedNonces(const Part& part, const std::string& file, uint64_t count,
                              const Cause& cause) {
  if (count == 0) return;
  const std::lock_guard lock(mutex_);
  parts_[part].reused_nonces[&cause].Add({{0, count}, 1, {file}});
}

void Ledger::NoteLimit(std::string sentence) {
  const std::lock_guard lock(mutex_);
  limits_.insert(std::move(sentence));
}

void Ledger::Blame(const Part& part, const stores::NamedKey& key, const Cause& cause) {
  PartAccount& account = parts_.at(part);
  const auto found = account.keys.find(&key);
  if (found == account.keys.end()) return;
  account.causes[&cause].Add(found->second);
  if (cause.byte_class != ByteClass::kRetiredKey) return;
  const Amount& moved = found->second.amount;
  account.classes[ByteClass::kRetiredKey] += moved;
  account.classes[ByteClass::kCurrentKey].bytes -= moved.bytes;
  account.classes[ByteClass::kCurrentKey].messages -= moved.messages;
}

Amount Ledger::DecryptedBy(const stores::NamedKey& key) const {
  Amount sum;
  for (const auto& [part, account] : parts_) {
    if (const auto found = account.keys.find(&key); found != account.keys.end())
      sum += found->second.amount;
  }
  return sum;
}

}  // namespace atrest::audit
