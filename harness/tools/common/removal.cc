#include "harness/tools/common/removal.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <span>
#include <tuple>

#include "harness/base/shell_word.h"
#include "harness/base/text.h"
#include "harness/base/text_parts.h"
#include "harness/tools/common/ranges_text.h"

namespace atrest::rescue {
namespace {

constexpr char kLabel[] = "Removed";
constexpr size_t kBriefRemovalsMax = 3;
constexpr size_t kSubjectsShownMax = 3;

struct Wording {
  const char* json;
  const char* text;
};

constexpr auto kKinds = std::to_array<Wording>({
    {"purge", "a purge of"},
    {"purge_or_acknowledgement", "a purge or the acknowledgement of"},
    {"limit", "the removal by a limit or a purge of the oldest"},
    {"keys", "the deletion of"},
    {"deletion", "the deletion or erasure of"},
    {"acknowledgement", "the acknowledgement or erasure of"},
    {"rollup", "the replacement by rollups of"},
});

const Wording& WordingOf(Removal::Kind kind) { return kKinds.at(static_cast<size_t>(kind)); }

std::string ToTheSecond(int64_t time_ns) {
  const std::string exact = inspect::Utc(time_ns);
  return exact.substr(0, exact.rfind('.')) + "Z";
}

std::string PlaceInTime(const Removal& removal) {
  const std::string after = ToTheSecond(removal.after_ns);
  if (removal.before_ns == 0) return "after " + after;
  const std::string before = ToTheSecond(removal.before_ns);
  return before == after ? "at " + after : "between " + after + " and " + before;
}

}  // namespace

std::string Removal::Text() const {
  const size_t shown = std::min(subjects.size(), kSubjectsShownMax);
  std::string text = std::string(WordingOf(kind).text) + " " +
                     Counted(size(), kind == Kind::kKeys ? "key" : "message") + " on " +
                     Join(std::span(subjects).first(shown));
  if (subject_count > shown) text += " and " + Counted(subject_count - shown, "more subject");
  const uint64_t first = sequences().first();
  return text + " (sequence " + std::to_string(first) +
         (first < number() ? " to " + std::to_string(number()) : "") + "), " + PlaceInTime(*this);
}

// A range keeps its meaning even if further copies show the removal as a part of a larger one.
std::string RemovalOption(const std::string& stream, const std::vector<const Removal*>& removals) {
  std::vector<std::string> names;
  for (const Removal* it : removals) {
    const uint64_t first = it->sequences().first();
    const bool is_range = it->markers.empty() && it->number() - first + 1 == it->size();
    names.push_back((is_range && it->size() > 1 ? std::to_string(first) + ".." : "") +
                    std::to_string(it->number()));
  }
  return "--removal " + report::ShellWord(stream + "=" + Join(names, ","));
}

nlohmann::ordered_json RemovalsJson(const std::vector<ListedRemoval>& removals) {
  using Json = nlohmann::ordered_json;
  Json all = Json::array();
  for (const auto& [stream, removal, command] : removals) {
    all.push_back(
        {{"stream", stream},
         {"number", removal.number()},
         {"kind", WordingOf(removal.kind).json},
         {"messages", removal.size()},
         {"sequences", RangesJson(removal.sequences().Ranges())},
         {"subjects", removal.subjects},
         {"subject_count", removal.subject_count},
         {"after", inspect::Utc(removal.after_ns)},
         {"before", removal.before_ns == 0 ? Json() : Json(inspect::Utc(removal.before_ns))},
         {"lost", removal.lost},
         {"may_be_erasure", removal.may_be_erasure},
         {"undone", removal.is_undone},
         {"command", command.empty() ? Json() : Json(command)}});
  }
  return all;
}

void AddRemovals(const std::vector<ListedRemoval>& removals, bool is_verbose,
                 diagnosis::Paragraphs& text) {
  std::vector<const ListedRemoval*> shown;
  shown.reserve(removals.size());
  for (const ListedRemoval& it : removals) shown.push_back(&it);
  std::ranges::reverse(shown);
  std::ranges::stable_sort(shown, std::greater(), [](const ListedRemoval* it) {
    const Removal& removal = it->removal;
    return std::tuple(!removal.is_routine, removal.kind != Removal::Kind::kPurgeOrAcknowledgement,
                      removal.after_ns);
  });
  if (!is_verbose && shown.size() > kBriefRemovalsMax) {
    // Many small removals after the accident must not hide it.
    const auto last = shown.begin() + kBriefRemovalsMax - 1;
    *last = *std::ranges::max_element(last, shown.end(), {}, [](const ListedRemoval* it) {
      return it->removal.is_routine ? 0 : it->removal.size();
    });
    shown.resize(kBriefRemovalsMax);
  }
  for (const ListedRemoval* it : shown) {
    const Removal& removal = it->removal;
    const bool warns = removal.may_be_erasure && removal.kind != Removal::Kind::kDeletion;
    text.Add(kLabel, it->stream + ": " + removal.Text() + ". " +
                         (warns ? "Erasing these messages would look the same. " : "") +
                         "To undo it, run:");
    text.AddCommand(kLabel, it->command);
  }
  if (shown.size() < removals.size()) {
    text.Add(kLabel, "Add --verbose or --json to see " +
                         Counted(removals.size() - shown.size(), "more removal") + ".");
  }
}

}  // namespace atrest::rescue
