#include "harness/conformance/oracles/jetstream/follower.h"

#include <algorithm>
#include <cctype>
#include <map>

#include "harness/conformance/oracles/jetstream/sent_texts.h"
#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/verdict/own_users.h"
#include "reference/base/assign.h"

namespace atrest::judge {
namespace {

// As servers read it.
std::optional<stores::Cipher> CipherOf(std::string name) {
  std::ranges::transform(name, name.begin(), [](unsigned char letter) {
    return static_cast<char>(std::tolower(letter));
  });
  if (name == "aes") return stores::Cipher::kAes;
  const bool is_chacha = name == "chacha" || name == "chachapoly";
  return is_chacha ? std::optional(stores::Cipher::kChaCha) : std::nullopt;
}

// The word before the colon or equals sign that precedes position AT, in lower case.
std::string MemberBefore(const std::string& config, size_t at) {
  const size_t end = at == 0 ? config.npos : config.find_last_not_of(" \t:=\"'", at - 1);
  if (end == config.npos) return "";
  const size_t begin = config.find_last_of(" \t\n{,;", end) + 1;
  std::string member = config.substr(begin, end + 1 - begin);
  for (char& letter : member) {
    letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  }
  return member;
}

// Reads the keys of a configuration that has a section "jetstream" of its own.
void ReadKeysOf(const std::string& config, const std::map<std::string, std::string>& keys,
                disktruth::JetstreamMode& mode) {
  for (const auto& [name, key] : keys) {
    const size_t at = config.find("{key:" + name + "}");
    const std::string member = at == config.npos ? "" : MemberBefore(config, at);
    if (member == "key" || member == "ek" || member == "encryption_key") mode.key = key;
    if (member.starts_with("prev_")) mode.previous_key = key;
  }
  mode.had_another = !mode.previous_key.empty();
  mode.is_judged = mode.is_judged && !mode.key.empty();
}

bool HasTraceOption(const scenario::Settings& settings) {
  const bool is_argument = std::ranges::any_of(settings.arguments, [](const std::string& argument) {
    return argument.starts_with("-V") || argument.starts_with("-DV") ||
           argument.ends_with("-trace");
  });
  return is_argument || settings.log == "trace" ||
         settings.config.value_or("").find("trace") != std::string::npos;
}

bool IsOfAllNodes(const scenario::Step& step) { return step.node.empty() || step.node == "all"; }

bool Cites(const scenario::Scenario& scenario, const char* requirement) {
  return std::ranges::count(scenario.requirements, requirement) > 0;
}

}  // namespace

JetstreamFollower::JetstreamFollower(const scenario::Scenario& scenario, driver::Driver& driver)
    : scenario_(scenario),
      knows_layout_(driver.Info().observables().knows_layout),
      tree_(driver),
      history_follower_(scenario) {
  truth_.emplace(scenario.keys);
  if (!knows_layout_) truth_->AssumeOwnFormat();
  if (scenario.cluster) truth_->AssumeCluster();
  if (Cites(scenario, "H-js-converted")) truth_->AskAboutConversion();
  if (driver.Info().lacks.contains(verdict::kOwnAccounts)) truth_->AssumeOneAccount();
}

disktruth::JetstreamMode JetstreamFollower::ModeOf(const scenario::Settings& settings) const {
  disktruth::JetstreamMode mode;
  const auto& name = settings.key_option ? settings.key_option : settings.key_variable;
  if (name) mode.key = scenario_.keys.at(*name);
  mode.had_another = settings.previous_key.has_value();
  if (settings.previous_key) mode.previous_key = scenario_.keys.at(*settings.previous_key);
  if (settings.cipher) mode.cipher = CipherOf(*settings.cipher);
  // Only a configuration file can set the key.
  mode.is_judged = std::ranges::none_of(settings.arguments, [](const std::string& argument) {
    return argument == "-c" || argument.starts_with("-c=") ||
           argument.find("-config") != std::string::npos;
  });
  if (!name && settings.config && settings.config->find("{key:") != std::string::npos) {
    ReadKeysOf(*settings.config, scenario_.keys, mode);
  }
  return mode;
}

Result<disktruth::Findings> JetstreamFollower::Observe(const scenario::Step& step,
                                                       const verdict::Observation& seen) {
  if (!truth_) return disktruth::Findings();
  tree_.AddOutput(seen);
  tree_.NoteWrites(seen);
  if (knows_layout_) history_follower_.Follow(step, seen, truth_->history());
  if (scenario::Is<scenario::UseGolden, scenario::Tamper>(step.action)) {
    ATREST_TRY(truth_->Adopt(tree_));
    return disktruth::Findings();
  }
  Follow(step, seen);
  if (!truth_) return disktruth::Findings();
  const auto target = is_running_ ? disktruth::Target::kRunning : disktruth::Target::kStopped;
  auto findings = truth_->Look(tree_, step.label, target, seen.recording.get());
  // An interrupt may leave a key file unfinished. What that costs shows as lost messages.
  const auto is_interrupt = [](const auto& one) {
    return scenario::Is<scenario::Interrupt>(one.action) || scenario::EndsInKill(one.action);
  };
  if (findings.ok() && std::ranges::any_of(scenario_.steps, is_interrupt))
    std::erase_if(findings.value(),
                  [](const auto& one) { return one.requirement == "J-key-files"; });
  if (findings.ok())
    std::erase_if(findings.value(), [this](const auto& one) { return IsExempt(one); });
  return findings;
}

// These two requirements exempt lists of subjects and the snapshots of a cluster, which cannot be
// told from other files in an own format. H-js-names covers all of them.
bool JetstreamFollower::IsExempt(const disktruth::Finding& finding) const {
  return !knows_layout_ &&
         ((finding.requirement == "H-js-subjects" && !Cites(scenario_, "H-js-subjects")) ||
          (finding.requirement == "J-metadata-encrypted" && scenario_.cluster));
}

void JetstreamFollower::FollowStart(const scenario::Step& step, const scenario::Settings& settings,
                                    const verdict::Observation& seen) {
  disktruth::JetstreamMode mode = ModeOf(settings);
  if (!IsOfAllNodes(step) && mode.key.empty()) {
    if (!scenario::HasOnlyAbsences(scenario_)) truth_.reset();
    return;
  }
  if (IsOfAllNodes(step)) {
    nodes_with_key_.reset();
    if (scenario_.cluster && mode.key.empty()) nodes_with_key_.emplace();
  } else if (nodes_with_key_) {
    nodes_with_key_->insert(seen.node);
    mode.is_judged = mode.is_judged && nodes_with_key_->size() >= scenario_.cluster->nodes;
  }
  if (HasTraceOption(settings)) truth_->AllowPayloadsInOutput();
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  const bool succeeded = started != nullptr && started->ok;
  is_running_ = succeeded || (is_running_ && !IsOfAllNodes(step));
  truth_->Start(mode, succeeded && !is_interrupted_);
}

void JetstreamFollower::Follow(const scenario::Step& step, const verdict::Observation& seen) {
  FollowTexts(step.action);
  is_interrupted_ = is_interrupted_ || scenario::Is<scenario::Interrupt>(step.action);
  if (std::holds_alternative<verdict::Crashed>(seen.outcome)) {
    truth_->audit().Kill();
    is_running_ = is_running_ && scenario_.cluster;  // its other nodes do
  } else if (const auto* start = scenario::As<scenario::Start>(step.action)) {
    FollowStart(step, start->settings, seen);
  } else if (const auto* of_stream = std::get_if<scenario::JetstreamStep>(&step.action)) {
    const auto* reload = std::get_if<scenario::Reload>(of_stream);
    if (reload != nullptr && HasTraceOption(reload->changes)) truth_->AllowPayloadsInOutput();
    if (std::holds_alternative<scenario::RestoreStream>(*of_stream)) truth_->audit().Restore();
    FollowConsumers(*of_stream, seen.outcome);
  } else if (scenario::Is<scenario::Stop, scenario::Kill>(step.action)) {
    if (scenario::Is<scenario::Kill>(step.action)) truth_->audit().Kill();
    if (IsOfAllNodes(step)) is_running_ = false;
  }
  // An interrupted server may leave anything unfinished.
  if (is_interrupted_ && truth_) truth_->audit().Kill();
  if (scenario::Is<scenario::Stop, scenario::Kill>(step.action)) is_interrupted_ = false;
}

void JetstreamFollower::FollowTexts(const scenario::Action& action) {
  std::string subject;
  for (const SentText& sent : TextsSentBy(action)) {
    if (sent.kind == SentText::Kind::kSubject) subject = sent.text;
    if (sent.kind == SentText::Kind::kPayload) truth_->Publish(subject, sent.text);
    if (sent.kind == SentText::Kind::kContent) truth_->AddContent(sent.what, sent.text);
    if (sent.kind == SentText::Kind::kName) truth_->AddName(sent.what, sent.text);
    if (sent.kind == SentText::Kind::kDirectory) truth_->AddDirectoryName(sent.text);
  }
}

// A removal that failed may have had its effect, so it counts whatever its outcome is.
void JetstreamFollower::FollowConsumers(const scenario::JetstreamStep& step,
                                        const verdict::Outcome& outcome) {
  disktruth::ExpectedConsumers& consumers = truth_->audit().consumers();
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  // Unknown options may end a consumer at any time, and a moved one leaves no files behind.
  knows_consumers_ = knows_consumers_ && !oracle::HasUnknownOptions(step);
  if (!knows_consumers_ || scenario::Is<scenario::RemovePeer, scenario::MoveStream>(step))
    consumers.clear();
  const bool is_accepted = answered != nullptr && answered->error.empty();
  if (const auto* use = std::get_if<scenario::UseAccount>(&step)) {
    account_ = use->account;
  } else if (const auto* created = std::get_if<scenario::MakeStream>(&step)) {
    if (is_accepted) memory_streams_.erase({account_, created->stream});
    if (is_accepted && created->memory) memory_streams_.emplace(account_, created->stream);
  } else if (const auto* make = std::get_if<scenario::MakeConsumer>(&step)) {
    const disktruth::ConsumerId id = {account_, make->stream, make->consumer};
    const bool is_in_memory = make->memory || memory_streams_.contains({account_, make->stream});
    if (is_in_memory || make->ephemeral || !knows_consumers_) {
      consumers.erase(id);
    } else if (is_accepted) {
      consumers.insert(id);
    }
  } else if (const auto* removal = std::get_if<scenario::RemoveConsumer>(&step)) {
    consumers.erase({account_, removal->stream, removal->consumer});
  } else if (const auto* remove = std::get_if<scenario::RemoveStream>(&step)) {
    std::erase_if(consumers, [&](const auto& consumer) {
      const auto& [account, stream, name] = consumer;
      return account == account_ && stream == remove->stream;
    });
  }
}

}  // namespace atrest::judge
