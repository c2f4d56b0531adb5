#include "harness/conformance/cases/rounds/arguments.h"

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <vector>

#include "harness/base/parse_json.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/nats/json_members.h"
#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

size_t IndexAt(uint64_t position, size_t count) {
  return (std::min(position, kPositions) - 1) * count / kPositions;
}

// As many neighbours among `all` as there are positions.
std::vector<uint64_t> RunAt(const std::vector<uint64_t>& positions, const std::set<uint64_t>& all) {
  if (all.empty()) return {1};
  std::vector<uint64_t> run(std::min(positions.size(), all.size()));
  const size_t first = IndexAt(positions.front(), all.size() - run.size() + 1);
  std::copy_n(std::next(all.begin(), static_cast<ptrdiff_t>(first)), run.size(), run.begin());
  return run;
}

// What a damaged key file does to a block depends on the random key, so it is left alone.
void PlaceDamage(driver::Driver& server, scenario::TamperOperation& operation) {
  std::string& file = std::visit([](auto& one) -> std::string& { return one.file; }, operation);
  const std::string folder = file.substr(0, file.rfind('/') + 1);
  if (file.find_first_not_of("0123456789", folder.size()) != std::string::npos) return;
  const auto entries = server.files().List(server.directory() + "/" + folder);
  if (!entries.ok()) return;
  std::vector<std::string> names;
  for (const env::DirectoryEntry& entry : entries.value()) {
    if (entry.name.ends_with(".blk") || entry.name.ends_with(".db")) names.push_back(entry.name);
  }
  if (names.empty()) return;
  std::ranges::sort(names);
  file = folder + names[IndexAt(std::stoull(file.substr(folder.size())), names.size())];
  const auto opened =
      server.files().Open(server.directory() + "/" + file, env::FileSystem::Mode::kRead);
  const Result<uint64_t> size = opened.ok() ? opened.value()->Size() : opened.status();
  if (!size.ok() || size.value() == 0) return;
  if (auto* flip = std::get_if<scenario::FlipByte>(&operation))
    flip->at %= static_cast<int64_t>(size.value());
  auto* cut = std::get_if<scenario::Truncate>(&operation);
  if (cut != nullptr && cut->size) *cut->size %= size.value();
}

}  // namespace

std::string FilePosition(const std::string& folder, uint64_t position) {
  return folder + "/msgs/" + std::to_string(position);
}

// A driver can acknowledge only what it has really fetched.
void Arguments::ResolveAcknowledgement(scenario::Action& action) {
  auto& ack = std::get<scenario::AckFetched>(std::get<scenario::JetstreamStep>(action));
  Sequences& fetched = fetched_[{ack.stream, ack.consumer}];
  if (numbers_ == Numbers::kPositions) ack.sequences = RunAt(ack.sequences, fetched);
  std::erase_if(ack.sequences, [&](uint64_t sequence) { return !fetched.contains(sequence); });
  if (ack.reply != scenario::AckFetched::Reply::kProgress) {
    for (const uint64_t sequence : ack.sequences) fetched.erase(sequence);
  }
  if (ack.sequences.empty()) action = scenario::ListStream{std::string(ack.stream)};
}

void Arguments::Resolve(size_t index, driver::Driver& server) {
  scenario::Action& action = round_.steps[index].action;
  if (scenario::Is<scenario::AckFetched>(action)) return ResolveAcknowledgement(action);
  if (const auto* consumer = scenario::As<scenario::MakeConsumer>(action))
    fetched_.erase({consumer->stream, consumer->consumer});
  if (auto* tamper = std::get_if<scenario::Tamper>(&action))
    PlaceDamage(server, tamper->operations.front());
  auto* step = std::get_if<scenario::JetstreamStep>(&action);
  if (step == nullptr || numbers_ != Numbers::kPositions) return;
  const Sequences& live = live_[StreamOfStep(action)];
  if (auto* removal = std::get_if<scenario::RemoveMessages>(step))
    removal->sequences = RunAt(removal->sequences, live);
  if (auto* purge = std::get_if<scenario::Purge>(step); purge != nullptr && purge->before != 0)
    purge->before = RunAt({purge->before}, live).front();
}

void Arguments::Learn(const scenario::Action& action, const verdict::Observation& seen) {
  Sequences& live = live_[StreamOfStep(action)];
  if (const auto* published = std::get_if<verdict::Published>(&seen.outcome))
    live.insert(published->sequences.begin(), published->sequences.end());
  const auto* read = std::get_if<verdict::Read>(&seen.outcome);
  if (read == nullptr) return;
  if (const auto* fetch = scenario::As<scenario::Fetch>(action)) {
    if (!read->error.empty()) fetched_.erase({fetch->stream, fetch->consumer});
    for (const verdict::Delivery& delivery : read->deliveries)
      fetched_[{fetch->stream, fetch->consumer}].insert(delivery.sequence);
  }
  const auto* whole = scenario::As<scenario::Read>(action);
  if (whole != nullptr && whole->from == scenario::From::kFirst && whole->max == UINT64_MAX) {
    live.clear();
    for (const verdict::Delivery& delivery : read->deliveries) live.insert(delivery.sequence);
  }
  if (!scenario::Is<scenario::ListStream>(action)) return;
  for (const verdict::Delivery& gap : read->deliveries) live.erase(gap.sequence);
  if (seen.answer.empty() && read->error.empty()) return;  // A cluster passes no answer on.
  const auto info = ParseJsonMessage(seen.answer);
  if (!info.ok()) return live.clear();
  const nlohmann::json& state = nats::PartOf(info.value(), "state");
  live.erase(live.begin(), live.lower_bound(nats::NumberOf(state, "first_seq")));
  live.erase(live.upper_bound(nats::NumberOf(state, "last_seq")), live.end());
}

}  // namespace atrest::compare
