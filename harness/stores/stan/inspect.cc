#include "harness/stores/stan/inspect.h"

#include <algorithm>
#include <deque>
#include <mutex>
#include <tuple>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/mapped_source.h"
#include "harness/stores/stan/layout.h"
#include "harness/stores/stan/nonce_reuse.h"
#include "harness/stores/stan/thread_budget.h"
#include "reference/base/assign.h"

namespace atrest::inspect {
namespace {

// A slice, and what reading it came to.
struct SliceJob {
  std::string channel;
  uint64_t number = 0;
  bool has_index = false;
  Status status = {};
  Slice slice = {};
  Tally tally = Tally();
  std::vector<StoredMessage> messages = {};
  stores::DamageList data_damage = {};
  stores::DamageList index_damage = {};
  VisitMessage visit = {};
  std::string key_channel = {};  // Empty if keys are derived from the name of the directory.

  std::string File(const char* suffix) const { return stores::SliceName(channel, number, suffix); }
};

class Inspector {
 public:
  Inspector(env::FileSystem& files, const std::string& directory,
            const std::vector<stores::Secret>& keys, const InspectOptions& options)
      : files_(files),
        directory_(directory),
        keys_(keys),
        options_(options),
        checksum_(options.crc_polynomial) {}

  Result<Inspection> Run() {
    ATREST_ASSIGN(auto layout, ReadLayout(files_, directory_));
    if (layout.server) {
      ATREST_TRY(Read(stores::kServerFile, stores::ReadServer, found_.server));
    }
    if (layout.clients) {
      ATREST_TRY(Read(stores::kClientsFile, stores::ReadClients, found_.clients));
    }
    for (const auto& [name, files] : layout.channels) {
      for (const auto& [number, has_index] : files.slices)
        jobs_.push_back({name, number, has_index});
    }
    slices_ = jobs_.size();
    for (SliceJob& job : jobs_) {
      if (options_.visitor_for) job.visit = options_.visitor_for(job.channel, job.number);
      const FileSource index(files_, directory_ + "/" + job.File(stores::kIndexSuffix));
      largest_slice_ = std::max(largest_slice_, index.size() / stores::kIndexRecordBytes);
    }
    options_.workers.on_progress(0, slices_, 0);
    // Tallies are small, so the threads can go on from one channel to the next.
    if (!options_.keep_messages) ReadSlices(jobs_.size());
    for (const auto& [name, files] : layout.channels) {
      if (options_.keep_messages) ReadSlices(files.slices.size());
      ATREST_TRY(ReadChannel(name, files));
    }
    std::ranges::stable_sort(found_.damage, {}, [](const Damage& damage) {
      return std::tie(damage.file, damage.offset);
    });
    found_.other_files = std::move(layout.other_files);
    found_.payloads_kept = options_.keep_payloads;
    return std::move(found_);
  }

  Status ListMessages(const Channel& channel, const std::string& key_channel,
                      const VisitMessage& visit) const {
    for (const Slice& slice : channel.slices) {
      SliceJob job{channel.name, slice.number, slice.index_size.has_value()};
      job.key_channel = key_channel;
      ATREST_TRY(ReadSlice(job, [&](const StoredMessage& message) {
        visit(message);
        return false;
      }));
    }
    return Status();
  }

 private:
  // Reads the journal NAME with READER into INTO.
  template <typename T>
  Status Read(const std::string& name,
              T (*reader)(stores::Source&, const stores::Checksum&, stores::DamageList&), T& into) {
    FileSource file(files_, directory_ + "/" + name);
    stores::DamageList damage;
    if (file.status().ok()) into = reader(file, checksum_, damage);
    AddDamage(name, std::move(damage));
    return file.status();
  }

  Status ReadChannel(const std::string& name, const ChannelFiles& files) {
    Channel channel;
    channel.name = name;
    for (size_t i = 0; i < files.slices.size(); ++i, jobs_.pop_front())
      ATREST_TRY(AddSlice(jobs_.front(), channel));
    if (files.subscriptions) {
      const std::string path = name + "/" + stores::kSubscriptionsFile;
      ATREST_TRY(Read(path, stores::ReadSubscriptions, channel.subscriptions));
    }
    ATREST_ASSIGN(auto reuse, NonceReuseIn(channel));
    std::ranges::move(reuse, std::back_inserter(found_.nonce_reuse));
    if (options_.on_channel) options_.on_channel(channel);
    found_.channels.push_back(std::move(channel));
    return Status();
  }

  // The first COUNT of those that no channel has taken yet.
  void ReadSlices(size_t count) {
    std::mutex progress;
    const uint64_t bytes_per_thread = largest_slice_ * stores::kSliceReadingBytes;
    stores::WithinMemory(options_.workers, bytes_per_thread).ForEach(count, [&](size_t i) {
      SliceJob& job = jobs_[i];
      job.tally = Tally(keys_.size());
      job.status = ReadSlice(job, [&](const StoredMessage& message) {
        job.tally.Add(message);
        if (job.visit) job.visit(message);
        return options_.keep_messages;
      });
      const std::lock_guard lock(progress);
      bytes_read_ += job.slice.data_size;
      options_.workers.on_progress(++slices_read_, slices_, bytes_read_);
    });
  }

  Status ReadSlice(SliceJob& job, std::function<bool(const StoredMessage&)> keeps) const {
    // The index is opened first, so that it names no record beyond the end of a growing data file.
    std::optional<MappedSource> index;
    if (job.has_index)
      ATREST_TRY(index.emplace(files_, directory_ + "/" + job.File(stores::kIndexSuffix)).status());
    MappedSource data(files_, directory_ + "/" + job.File(stores::kDataSuffix));
    ATREST_TRY(data.status());
    stores::ChannelKeys keys(keys_, job.key_channel.empty() ? job.channel : job.key_channel);
    std::vector<Slice> slices;
    stores::SliceFindings findings{slices, job.messages, {}, {}, std::move(keeps)};
    stores::ReadSlice({job.number, data, index ? &*index : nullptr}, checksum_, keys,
                      options_.keep_payloads, findings);
    job.slice = std::move(slices.front());
    job.data_damage = std::move(findings.data_damage);
    job.index_damage = std::move(findings.index_damage);
    if (index) ATREST_TRY(index->status());
    return data.status();
  }

  Status AddSlice(SliceJob& job, Channel& channel) {
    channel.slices.push_back(std::move(job.slice));
    channel.tallies.push_back(std::move(job.tally));
    std::ranges::move(job.messages, std::back_inserter(channel.messages));
    AddDamage(job.File(stores::kDataSuffix), std::move(job.data_damage));
    AddDamage(job.File(stores::kIndexSuffix), std::move(job.index_damage));
    return job.status;
  }

  // Messages that were not kept are read again, but only where the tallies have a nonce twice.
  Result<std::vector<NonceReuse>> NonceReuseIn(const Channel& channel) const {
    Tally all(keys_.size());
    for (const Tally& tally : channel.tallies) all.Add(tally);
    const NumberRuns twice = OverlapsOf(std::move(all.nonces));
    if (twice.empty()) return std::vector<NonceReuse>();
    if (options_.keep_messages) return FindNonceReuse(files_, directory_, channel);
    Channel suspects;
    suspects.name = channel.name;
    for (const Slice& slice : channel.slices) {
      SliceJob job{channel.name, slice.number, slice.index_size.has_value()};
      ATREST_TRY(
          ReadSlice(job, [&](const StoredMessage& message) { return HasNonceOf(twice, message); }));
      std::ranges::move(job.messages, std::back_inserter(suspects.messages));
    }
    return FindNonceReuse(files_, directory_, suspects);
  }

  void AddDamage(const std::string& file, stores::DamageList damage) {
    for (stores::DamagedBytes& bytes : damage) {
      found_.damage.push_back({file, bytes.offset, bytes.bytes, bytes.kind, std::move(bytes.why)});
    }
  }

  env::FileSystem& files_;
  const std::string& directory_;
  const std::vector<stores::Secret>& keys_;
  const InspectOptions& options_;
  const stores::Checksum checksum_;
  std::deque<SliceJob> jobs_;
  size_t slices_ = 0;
  uint64_t largest_slice_ = 0;  // In messages.
  size_t slices_read_ = 0;
  uint64_t bytes_read_ = 0;
  Inspection found_;
};

}  // namespace

Result<Inspection> Inspect(env::FileSystem& files, const std::string& directory,
                           const std::vector<stores::Secret>& keys, const InspectOptions& options) {
  return Inspector(files, directory, keys, options).Run();
}

MessageLister ListerOf(env::FileSystem& files, const std::string& directory,
                       const std::vector<stores::Secret>& keys, const InspectOptions& options,
                       const std::string& key_channel) {
  return [&files, directory, keys, options, key_channel](const Channel& channel,
                                                         const VisitMessage& visit) {
    return Inspector(files, directory, keys, options).ListMessages(channel, key_channel, visit);
  };
}

}  // namespace atrest::inspect
