#include "harness/tools/copies/jetstream/accounting.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::Doubt;
using stores::jetstream::Sequences;

// Tells the versions of contested sequences apart. The copies must come in the order of their
// preference, because the first held version is the one that was written.
class Versions {
 public:
  explicit Versions(Sequences contested) : contested_(std::move(contested)) {}

  void BeginCopy() { unheld_.clear(); }

  // Whether the record is neither the written message nor a duplicate of an earlier record.
  bool IsOther(const StreamCopy& copy, const CopyCursor& cursor) {
    const stores::FoundMessage& message = cursor.message();
    if (!contested_.Contains(message.sequence)) return false;
    const stores::Digest32 digest = stores::jetstream::ContentDigest(message);
    if (!cursor.is_repeat() && !copy.contents.held.Contains(message.sequence)) {
      unheld_.insert(digest);
      return false;
    }
    const bool is_written = !cursor.is_repeat() && written_.insert(message.sequence).second;
    return !unheld_.contains(digest) && known_.insert(digest).second && !is_written;
  }

 private:
  const Sequences contested_;
  std::set<uint64_t> written_;
  std::set<stores::Digest32> known_;
  std::set<stores::Digest32> unheld_;  // Those of the current copy that are removed or set aside.
};

// Shows VISIT the other versions, and with WITH_DOUBTFUL also StreamContents::set_aside.
Status VisitRecords(const std::vector<const StreamCopy*>& copies, const Sequences& differing,
                    bool with_doubtful, const SetAsideVisitor& visit) {
  Sequences contested = differing;
  for (const StreamCopy* copy : copies) contested = contested.With(copy->contents.repeated);
  Versions versions(contested);
  const stores::Workers alone;
  for (const StreamCopy* copy : copies) {
    const StreamContents& contents = copy->contents;
    if (contested.empty() && (!with_doubtful || contents.set_aside.empty())) continue;
    versions.BeginCopy();
    uint64_t read = 0;
    for (CopyCursor cursor(*copy, alone); cursor.NextRecord(); ++read) {
      auto doubt = with_doubtful && !cursor.is_repeat()
                       ? DoubtAbout(cursor.message().sequence, contents.set_aside)
                       : std::nullopt;
      if (versions.IsOther(*copy, cursor)) doubt = Doubt::kOtherVersion;
      if (doubt) ATREST_TRY(visit(*copy, cursor.message(), *doubt));
    }
    if (read < contents.recorded.size() + contents.repeats) return ChangedMeanwhile(*copy);
  }
  return {};
}

// Counts the records that are in WRITTEN, and all repeats, as duplicates.
RecordAccount AccountOfCopy(const StreamContents& contents, const Sequences& written) {
  Sequences rest = contents.recorded;
  const auto take = [&](const Sequences& part) {
    const uint64_t before = rest.size();
    rest = rest.Without(part);
    return before - rest.size();
  };
  RecordAccount account;
  account.read = contents.recorded.size() + contents.repeats;
  account.duplicates = take(contents.held.SharedWith(written)) + contents.repeats;
  account.set_aside = take(AllIn(contents.set_aside));
  account.dropped = take(contents.unselected);
  for (const auto& [proof, messages] : contents.proofs) account.Remove(proof, take(messages));
  return account;
}

}  // namespace

Result<StreamAccount> AccountFor(const std::vector<const StreamCopy*>& copies,
                                 const std::vector<const StreamCopy*>& unused,
                                 const WrittenStream& written) {
  std::vector<uint64_t> contested;
  const auto note = [&](const StreamCopy&, const stores::FoundMessage& message, Doubt) {
    contested.push_back(message.sequence);
    return Status();
  };
  ATREST_TRY(VisitRecords(copies, written.differing, false, note));
  StreamAccount account{{}, contested.size(), Sequences::Of(contested)};
  RecordAccount& records = account.records;
  for (const StreamCopy* copy : copies) records += AccountOfCopy(copy->contents, written.messages);
  for (const StreamCopy* copy : unused) {
    records += AccountOfCopy(copy->contents, {});
    ATREST_TRY(VisitRecords({copy}, {}, false, note));
  }
  records.written = written.messages.size();
  records.set_aside += contested.size();
  records.duplicates -= std::min(records.duplicates, records.written + contested.size());
  ATREST_TRY(records.Check((copies.empty() ? unused : copies).front()->folder.shown));
  return account;
}

Status ForEachSetAside(const std::vector<const StreamCopy*>& copies, const Sequences& differing,
                       const SetAsideVisitor& visit) {
  return VisitRecords(copies, differing, true, visit);
}

}  // namespace atrest::rescue
