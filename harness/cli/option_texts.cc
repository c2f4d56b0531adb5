#include "harness/cli/option_texts.h"

#include <algorithm>
#include <span>

namespace atrest::cli {
namespace {

struct OptionSet {
  std::string_view name;
  std::string_view options;  // Separated by spaces.
};

constexpr OptionSet kValueNames[] = {
    {"A..B", "--seeds"},
    {"COMMAND", "--kill-hook --start-hook --stop-hook"},
    {"DIR", "--dir --files --keep --raft-log --root --state"},
    {"FILE",
     "--case-file --config --creds --html --json-file --junit --key-file --known-failures "
     "--markdown --new-key-file --results --retired-key-file --stream-config --tls-ca --tls-cert "
     "--tls-key"},
    {"I/N", "--shard"},
    {"K/N", "--confirm"},
    {"NAME",
     "--account --as --channel --context --domain --fault --format --in-stream --model --platform "
     "--stream --suite"},
    {"NAMES", "--features --inject"},
    {"PATH", "--out"},
    {"PATTERN", "--property"},
    {"POSITION", "--rewind"},
    {"PROGRAM", "--older-server --server --server-a --server-b"},
    {"TARGET", "--target"},
    {"URL", "--to"},
};

constexpr std::string_view kCommonHeading = "Options";
constexpr std::string_view kTargetHeading = "Target options";
constexpr OptionSet kHeadings[] = {
    {kTargetHeading,
     "--against --against-server --fault --no-recording --platform --server --server-a --server-b "
     "--target"},
    {"Key options",
     "--retired-key --cipher --decrypt --key --key-env --key-file --new-key-file --retired-key-env "
     "--retired-key-file"},
    {"Connection options",
     "--context --creds --domain --tls-ca --tls-cert --tls-first --tls-key --to --wait"},
    {"Selection options",
     "--before --channel --drop --in-stream --only --sequence --since --stream --subject"},
    {"Report options",
     "--html --json --json-file --junit --markdown --messages --payloads --profile --prometheus "
     "--quiet --verbose"},
    {"JetStream options",
     "--account --as --expect-sequences --features --keep-older --keep-older-in --kv --node "
     "--objects --older-server --removal --replicas --resolver --rewind --set "
     "--set-aside-older --stream-config --undelete"},
    {"NATS Streaming options",
     "--as-stored --backend --cluster-id --crc-poly --nodes --raft-log --same-limits "
     "--without-raft-log"},
    {"SQL options", "--format --password-file --schema --widen"},
    {"Options for adapters and attached servers",
     "--answer-ms --dir --kill-hook --start-hook --stop-hook"},
};

// A command parses these only to explain why it cannot work with them.
constexpr OptionSet kRefusedOptions[] = {{"crash", "--backend --no-recording"}};

constexpr OptionSet kShortHelp[] = {
    {"audit", "--config --key-file --retired-key-file --strict --json --html --prometheus"},
    {"inspect", "--config --key-file --server-version --messages --json"},
    {"export", "--config --key-file --out --stream --subject"},
    {"rescue", "--config --key-file --new-key-file --out --json"},
    {"rehearse", "--server --config --key-file --json"},
    {"reseal", "--config --key-file --new-key-file --decrypt --cipher --out"},
    {"backup", "--config --key-file --out --stream --json"},
    {"restore", "--to --target-config --creds --config --key-file --stream --replicas"},
    {"move", "--to --target-config --creds --config --key-file --channel --replicas"},
    {"run", "--server --gate --baseline --ci --target --quick --junit --html"},
    {"smoke", "--target --server"},
    {"list", "--targets --requirements --faults --json"},
    {"fuzz", "--target --server --cases --time --seed --keep"},
    {"crash", "--target --server --model --state --html"},
    {"compare", "--server-a --server-b --cases --seed --keep"},
    {"bench", "--target --server --against --size --html"},
    {"judge", "--known-failures --update --junit --html"},
    {"replay", "--server --target --keep --html"},
    {"minimise", "--target --server --out --time"},
    {"capture", "--key-file --out"},
    {"record", "--target --server --out"},
    {"simulate", "--seed --seeds --inject --trace --jobs"},
};

std::string_view NameOfSetWith(std::span<const OptionSet> sets, std::string_view option) {
  for (const OptionSet& set : sets) {
    if (HasWord(set.options, option)) return set.name;
  }
  return {};
}

bool IsInSet(std::span<const OptionSet> sets, std::string_view name, std::string_view option) {
  const auto set = std::ranges::find(sets, name, &OptionSet::name);
  return set != sets.end() && HasWord(set->options, option);
}

}  // namespace

bool HasWord(std::string_view words, std::string_view word) {
  if (word.empty()) return false;
  for (size_t at = words.find(word); at != std::string_view::npos; at = words.find(word, at + 1)) {
    const size_t end = at + word.size();
    if ((at == 0 || words[at - 1] == ' ') && (end == words.size() || words[end] == ' '))
      return true;
  }
  return false;
}

std::string_view ValueNameOf(std::string_view option) { return NameOfSetWith(kValueNames, option); }

std::vector<std::string_view> OptionHeadings() {
  std::vector<std::string_view> headings = {kCommonHeading};
  for (const OptionSet& set : kHeadings) headings.push_back(set.name);
  return headings;
}

std::string_view HeadingOf(std::string_view verb, std::string_view option) {
  const std::string_view heading = NameOfSetWith(kHeadings, option);
  const bool lacks_target = heading == kTargetHeading && HasWord("rehearse simulate", verb);
  return heading.empty() || lacks_target ? kCommonHeading : heading;
}

bool IsShown(std::string_view verb, std::string_view option) {
  return !IsInSet(kRefusedOptions, verb, option);
}

bool IsInShortHelp(std::string_view verb, std::string_view option) {
  return IsInSet(kShortHelp, verb, option);
}

}  // namespace atrest::cli
