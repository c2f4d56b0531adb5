#include "harness/tools/backup/stream_image.h"

#include <string_view>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/nats/json_members.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/releases.h"
#include "harness/tools/rescue/jetstream/configuration.h"
#include "reference/base/assign.h"

namespace atrest::backup {
namespace {

nlohmann::json ObjectIn(const std::string& text) {
  nlohmann::json json = nats::JsonOf(text);
  return json.is_object() ? json : nlohmann::json::object();
}

std::string TimeOrNever(int64_t time_ns) {
  return time_ns == 0 ? "0001-01-01T00:00:00Z" : rescue::TimeText(time_ns);
}

Status WriteConfigurationFiles(const StreamImage& image, ArchiveWriter& archive) {
  nlohmann::json stored = image.config;
  if (!image.created.empty()) stored["Created"] = image.created;
  // The server updates the stream to the configuration of the request if the archive has another.
  if (image.forces_update) stored["description"] = nats::TextOf(stored, "description") + " ";
  ATREST_TRY(rescue::PutMetafile(archive, "", image.name, AsBytes(JsonText(stored))));
  // The consumers come before the messages, so that an archive that is cut off still has them.
  for (const ConsumerImage& consumer : image.consumers) {
    const std::string folder = "obs/" + consumer.name + "/";
    ATREST_TRY(rescue::PutMetafile(archive, folder, image.name + "/" + consumer.name,
                                   AsBytes(JsonText(consumer.config))));
    if (!consumer.state.empty()) ATREST_TRY(archive.Put(folder + "o.dat", consumer.state));
  }
  return {};
}

Status WriteSideFiles(const StreamImage& image, ArchiveWriter& archive) {
  constexpr char kSourcesFile[] = "sources.db";
  const auto [paths, copy] = rescue::LastingSideFiles(image.source->copies);
  if (!image.sources_state.empty()) ATREST_TRY(archive.Put(kSourcesFile, image.sources_state));
  for (const std::string& path : paths) {
    if (path == kSourcesFile && !image.sources_state.empty()) continue;
    const Result<Bytes> bytes = copy->store->tree.Read(*copy->folder.Find(path), 0);
    if (!bytes.ok()) return {Code::kCorrupt, bytes.status().message()};
    ATREST_TRY(archive.Put(path, bytes.value()));
  }
  return {};
}

}  // namespace

std::string StreamImage::RenamedSubject(const std::string& subject) const {
  return subject.starts_with(old_prefix) ? new_prefix + subject.substr(old_prefix.size()) : subject;
}

std::optional<std::string> StreamImage::RenamedObjectInfo(
    const stores::FoundMessage& message) const {
  constexpr std::string_view kObjects = "$O.";
  if (!old_prefix.starts_with(kObjects) || !message.subject.starts_with(old_prefix + "M."))
    return std::nullopt;
  const auto bucket_in = [&](const std::string& prefix) {
    return prefix.substr(kObjects.size(), prefix.size() - kObjects.size() - 1);
  };
  nlohmann::json info = nats::JsonOf(AsText(message.payload));
  if (nats::TextOf(info, "bucket") != bucket_in(old_prefix)) return std::nullopt;
  info["bucket"] = bucket_in(new_prefix);
  const nlohmann::json& link = nats::PartOf(nats::PartOf(info, "options"), "link");
  if (nats::TextOf(link, "bucket") == bucket_in(old_prefix))
    info["options"]["link"]["bucket"] = bucket_in(new_prefix);
  return JsonText(info);
}

StreamImage ImageOf(const rescue::RecoveredStream& stream) {
  StreamImage image{&stream, stream.name};
  image.config = ObjectIn(stream.contents.configuration);
  image.created = nats::TextOf(image.config, "Created");
  image.config.erase("Created");
  image.config["name"] = stream.name;
  image.last_sequence = stream.contents.last_sequence;
  image.releases = stream.releases;
  if (image.releases.first >= release::kHasStreamIndex &&
      image.releases.first < release::kLoadsKeyBeforeWriting) {
    image.first_block = StreamImage::FirstBlock::kErasedRecord;
  }
  for (const auto& [name, state] : stream.contents.consumers)
    image.consumers.push_back(
        {name, ObjectIn(stream.contents.consumer_configurations.at(name)), state});
  return image;
}

bool ImageCursor::Next() {
  if (!merged_.Next()) return false;
  if (image_.old_prefix.empty()) return true;
  renamed_ = merged_.message();
  renamed_payload_ = image_.RenamedObjectInfo(*renamed_);
  if (renamed_payload_) renamed_->payload = AsBytes(*renamed_payload_);
  renamed_->subject = image_.RenamedSubject(renamed_->subject);
  return true;
}

Status ImageCursor::status() const {
  const Status read = merged_.status();
  return read.ok() ? read : Status(Code::kCorrupt, read.message());
}

Result<MessageTotals> WriteArchive(const StreamImage& image, const stores::Workers& workers,
                                   const ArchiveWriter::Output& output,
                                   const rescue::StreamOutput::Visitor& visit) {
  constexpr uint64_t kHeaderSizeBytes = 4;
  ArchiveWriter archive(output, workers);
  ATREST_TRY(WriteConfigurationFiles(image, archive));
  // The writer gets no workers, which would put its blocks into the archive in any order.
  rescue::WriterTuning tuning =
      rescue::TuningFor(image.source->copies, JsonText(image.config), image.releases, {});
  tuning.avoids_empty_block = image.first_block == StreamImage::FirstBlock::kErasedRecord;
  rescue::StreamWriter writer(archive, {"", image.source->account, image.name}, nullptr,
                              stores::Cipher::kAes, rescue::IndexVersionFor(JsonText(image.config)),
                              tuning);
  MessageTotals totals;
  ImageCursor cursor(image, workers);
  while (cursor.Next()) {
    const stores::FoundMessage& message = cursor.message();
    if (writer.messages() == 0) totals.first_time_ns = message.timestamp_ns;
    totals.bytes += stores::jetstream::kRecordBytesMin + message.subject.size() +
                    (message.header.empty() ? 0 : kHeaderSizeBytes + message.header.size()) +
                    message.payload.size();
    ATREST_TRY(writer.Add(message));
    if (visit) visit(message);
  }
  ATREST_TRY(cursor.status());
  if (image.last_sequence > 0 || image.first_block != StreamImage::FirstBlock::kNone) {
    ATREST_TRY(
        writer.Finish({image.last_sequence, image.source->contents.last_time_ns}, std::nullopt));
  }
  ATREST_TRY(WriteSideFiles(image, archive));
  ATREST_TRY(archive.Finish());
  return totals;
}

nlohmann::json DescriptionOf(const StreamImage& image, const MessageTotals& totals) {
  const rescue::WrittenStream& contents = image.source->contents;
  const uint64_t last = image.last_sequence;
  uint64_t first = contents.messages.first();
  if (contents.messages.empty() && last > 0) first = last + 1;
  const nlohmann::json state = {{"messages", contents.messages.size()},
                                {"bytes", totals.bytes},
                                {"first_seq", first},
                                {"first_ts", TimeOrNever(totals.first_time_ns)},
                                {"last_seq", last},
                                {"last_ts", TimeOrNever(contents.last_time_ns)},
                                {"consumer_count", image.consumers.size()}};
  return {{"config", image.config}, {"state", state}};
}

}  // namespace atrest::backup
