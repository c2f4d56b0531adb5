#include "harness/tools/reseal/jetstream/reseal.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/stores/jetstream/streams.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/copies/jetstream/accounting.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/output_check.h"
#include "harness/tools/copies/jetstream/stream_output.h"
#include "harness/tools/reseal/jetstream/refusal.h"
#include "reference/base/assign.h"

namespace atrest::reseal {
namespace {

namespace jetstream = stores::jetstream;
using rescue::StreamCopy;
using stores::Cipher;

class EntryCounter : public stores::MessageVisitor {
 public:
  Status See(const stores::FoundMessage& message) override {
    if (message.is_right && !message.is_deleted && message.kind == stores::FoundKind::kMessage)
      ++entries;
    return {};
  }
  Status See(const stores::Unread&) override { return {}; }

  uint64_t entries = 0;
};

Result<uint64_t> CountLogEntries(const StreamCopy& group, stores::Tree& tree,
                                 const stores::Workers& workers) {
  const stores::StoreToRead store{tree, {}, {}, {}, workers};
  EntryCounter counter;
  ATREST_TRY(jetstream::ReadFolder(store, group.folder, group.files, counter));
  return counter.entries;
}

Cipher CipherOfStreams(const std::vector<StreamCopy>& copies) {
  for (const StreamCopy& copy : copies) {
    if (copy.folder.is_raft) continue;
    for (const jetstream::KeyFile* key : copy.KeyFiles()) {
      if (key->cipher) return *key->cipher;
    }
  }
  return Cipher::kChaCha;
}

class JetstreamReseal {
 public:
  JetstreamReseal(Work& work, rescue::ExaminedStore store)
      : work_(work),
        request_(work.request),
        summary_(work.summary),
        store_(std::move(store)),
        cipher_(request_.cipher.value_or(CipherOfStreams(store_.copies))) {
    if (request_.key) sealer_.emplace(request_.key->key, work.env.entropy);
    std::erase_if(store_.copies, [](const StreamCopy& copy) { return copy.IsLeftover(); });
    written_.resize(store_.copies.size());
    log_entries_.resize(store_.copies.size());
  }

  Status Run() {
    ATREST_TRY(FindConflicts());
    std::vector<uint64_t> sizes;
    sizes.reserve(store_.copies.size());
    for (const StreamCopy& copy : store_.copies) sizes.push_back(copy.SizeOnDisk());
    ATREST_TRY(rescue::ForEachStream(
        request_.store.workers, sizes,
        [&](size_t i, const stores::Workers& workers) { return Write(i, workers); }));
    ATREST_TRY(HandleOtherFiles());
    analysis::Question question = request_.question;
    question.releases = store_.analysis.releases;
    ATREST_ASSIGN(rescue::ExaminedStore copy,
                  rescue::ExamineOutput(work_.out, request_.key ? &*request_.key : nullptr,
                                        request_.store.workers, question));
    ATREST_TRY(Verify(copy));
    ATREST_TRY(AccountForRecords());
    Summarize();
    WarnOfClusterProblems();
    const auto doubt = rescue::DoubtAboutConfiguration(question);
    if (doubt && doubt->prevents_start) summary_.to_check.push_back(doubt->text);
    if (doubt && !doubt->prevents_start) summary_.doubt = doubt->text;
    summary_.judgement.SetInput(std::move(store_.analysis));
    summary_.judgement.output = std::move(copy.analysis);
    summary_.is_unsafe_to_start |=
        summary_.judgement.FindInOutput(analysis::ids::kStreamAheadOfLog) != nullptr;
    return {};
  }

 private:
  // Servers encrypt Raft logs with ChaCha20, whichever cipher is configured.
  Cipher CipherFor(const StreamCopy& copy) const {
    return copy.folder.is_raft ? Cipher::kChaCha : cipher_;
  }

  // New blocks can hold only one message for each sequence.
  Status FindConflicts() {
    for (const StreamCopy& copy : store_.copies) {
      if (copy.contents.repeats == 0) continue;
      ATREST_ASSIGN(const auto account, rescue::AccountFor({&copy}, {}, {copy.contents.held}));
      if (account.other_versions > 0) conflicting_.insert(&copy);
    }
    return {};
  }

  bool IsCopied(const StreamCopy& copy) const {
    return copy.folder.is_raft || conflicting_.contains(&copy) ||
           rescue::CanCopyFiles(copy.contents, sealer_.has_value(), store_.analysis.releases);
  }

  Status Write(size_t number, const stores::Workers& workers) {
    const StreamCopy& copy = store_.copies[number];
    const jetstream::StreamFolder& folder = copy.folder;
    rescue::StreamOutput output(
        {&work_.out, sealer_ ? &*sealer_ : nullptr, CipherFor(copy), false,
         store_.analysis.releases},
        {folder.path, folder.is_raft ? folder.name : folder.account, folder.stream}, workers);
    const std::string& json = copy.files.meta.json;
    if (IsCopied(copy)) {
      ATREST_TRY(output.CopyMessages(copy));
    } else {
      ATREST_TRY(output.RewriteMessages({&copy}, copy.contents.last, json));
    }
    // Servers replace the key file of a Raft group's configuration, which they never read.
    if (!json.empty() || !folder.blocks.empty())
      ATREST_TRY(output.WriteConfiguration(json.empty() ? "{}" : json));
    for (const jetstream::ConsumerFiles& consumer : copy.files.consumers) {
      if (!consumer.meta.json.empty())
        ATREST_TRY(output.WriteConsumer(consumer.name, consumer.meta.json, consumer.state_bytes));
    }
    written_[number] = output.written();
    if (!folder.is_raft) return {};
    ATREST_ASSIGN(log_entries_[number], CountLogEntries(copy, request_.store.tree, workers));
    return {};
  }

  Status HandleOtherFiles() {
    ATREST_ASSIGN(const auto beside, rescue::CopyFilesBeside(request_.store, &work_.out));
    for (const stores::TreeEntry& entry : request_.store.files) work_.known.insert(entry.path);
    for (const std::string& path : beside.left_out) work_.known.erase(path);
    if (beside.copied.empty()) return {};
    summary_.notes.push_back("Copied " + Counted(beside.copied.size(), "file") +
                             " of the account resolver without change, such as " +
                             beside.copied.front() + ".");
    return {};
  }

  bool HasNewEncryption(const StreamCopy& copy) const {
    const auto keys = copy.KeyFiles();
    if (!request_.key) return keys.empty();
    const auto is_right = [&](const jetstream::KeyFile* key) {
      return key->opened && key->cipher == CipherFor(copy);
    };
    const auto is_encrypted = [&](uint64_t block) {
      return copy.files.block_keys.contains(block) || copy.folder.BlockEntry(block).size == 0;
    };
    return std::ranges::all_of(keys, is_right) &&
           std::ranges::all_of(copy.folder.blocks, is_encrypted) && !copy.files.meta.is_plaintext &&
           !copy.files.is_index_clear;
  }

  Status Verify(const rescue::ExaminedStore& output) const {
    std::map<std::string, const StreamCopy*> copies;
    for (const StreamCopy& copy : output.copies) copies[copy.folder.path] = &copy;
    stores::PosixTree tree(work_.out.path());
    for (size_t i = 0; i < store_.copies.size(); ++i) {
      const jetstream::StreamFolder& folder = store_.copies[i].folder;
      const StreamCopy* copy = copies[folder.path];
      if (copy == nullptr || !HasNewEncryption(*copy)) return NotAsWritten(folder.shown);
      if (folder.is_raft) {
        ATREST_ASSIGN(const uint64_t entries, CountLogEntries(*copy, tree, request_.store.workers));
        if (entries != log_entries_[i]) return NotAsWritten(folder.shown);
      } else if (const std::string why = DifferenceFrom(written_[i], *copy); !why.empty()) {
        return NotAsWritten(folder.shown + " (" + why + ")");
      }
    }
    return {};
  }

  Status AccountForRecords() {
    rescue::RecordAccount& sum = summary_.records.emplace();
    for (size_t i = 0; i < store_.copies.size(); ++i) {
      const StreamCopy& copy = store_.copies[i];
      if (copy.folder.is_raft) continue;
      ATREST_ASSIGN(auto account, rescue::AccountFor({&copy}, {}, written_[i]));
      // The blocks of such a stream were copied whole.
      account.records.written += account.other_versions;
      account.records.set_aside -= account.other_versions;
      sum += account.records;
      for (const std::string& warning :
           rescue::KeptWarnings(copy.contents.doubts, copy.files.meta.json))
        summary_.to_check.push_back(copy.folder.shown + ": " + warning + ".");
    }
    return {};
  }

  void WarnOfClusterProblems() {
    for (const std::string& problem : rescue::MetadataProblems(store_.analysis.findings)) {
      summary_.to_check.push_back(problem + ".");
      summary_.is_unsafe_to_start = true;
    }
  }

  void Summarize() {
    bool has_plaintext_names = false;
    bool has_decompressed = false;
    uint64_t rewritten = 0;
    for (size_t i = 0; i < store_.copies.size(); ++i) {
      const StreamCopy& copy = store_.copies[i];
      if (copy.folder.is_raft) summary_.log_entries[copy.folder.shown] = log_entries_[i];
      if (!copy.folder.is_raft) summary_.messages[copy.folder.shown] = written_[i].messages.size();
      for (const jetstream::KeyFile* key : copy.KeyFiles()) {
        if (key->opened) summary_.opened_by.insert(key->opened->by->name);
      }
      if (!IsCopied(copy)) {
        ++rewritten;
        has_decompressed = has_decompressed || copy.contents.has_compressed_blocks;
      } else if (copy.folder.is_raft || !copy.files.side_files.empty()) {
        has_plaintext_names = true;
      }
      has_plaintext_names = has_plaintext_names || copy.files.side_files.contains("sources.db") ||
                            copy.files.side_files.contains("msgs/sched.db");
    }
    if (rewritten > 0) {
      summary_.notes.push_back(
          "The messages of " + Counted(rewritten, "stream") + " were written to new blocks" +
          (has_decompressed ? ", without compression," : "") +
          " with a new index, because a plain copy of their files would not be safe with every "
          "release. This is normal after a kill, and for empty streams.");
    }
    summary_.start = "without `key` or `prev_key`";
    if (!request_.key) return;
    summary_.start = std::string("with `cipher: ") + (cipher_ == Cipher::kAes ? "aes" : "chacha") +
                     "` and without `prev_key`";
    if (!has_plaintext_names) return;
    summary_.notes.emplace_back(
        "nats-server never encrypts some of its files, so they are in plaintext in the copy too. "
        "They contain subjects and names but no payloads.");
  }

  Work& work_;
  const Request& request_;
  Summary& summary_;
  rescue::ExaminedStore store_;
  const Cipher cipher_;
  std::optional<rescue::JetstreamSealer> sealer_;
  std::set<const StreamCopy*> conflicting_;  // Those with several messages for one sequence.
  // These two have an element for each of store_.copies.
  std::vector<rescue::WrittenStream> written_;
  std::vector<uint64_t> log_entries_;
};

Result<rescue::ExaminedStore> ExamineForReseal(const stores::StoreToRead& given,
                                               const analysis::Question& question) {
  ATREST_ASSIGN(rescue::ExaminedStore store, rescue::ExamineStore(given, "", {question}));
  // A cluster does the same for a stream whose key a server has overwritten.
  for (StreamCopy& copy : store.copies) {
    if (copy.files.meta.is_of_other_key && copy.assignment)
      copy.files.meta.json = rescue::MetafileOf(copy.assignment->stream, "");
  }
  ATREST_TRY(WhyRefused(store));
  return store;
}

}  // namespace

Status CheckJetstreamIsResealable(const stores::StoreToRead& store,
                                  const analysis::Question& question) {
  return ExamineForReseal(store, question).status();
}

Status ResealJetstream(Work& work) {
  ATREST_ASSIGN(rescue::ExaminedStore store,
                ExamineForReseal(work.request.store, work.request.question));
  return JetstreamReseal(work, std::move(store)).Run();
}

}  // namespace atrest::reseal
