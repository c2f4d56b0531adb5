#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <memory>
#include <utility>

#include "harness/base/printable.h"
#include "harness/base/text_parts.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/progress_line.h"
#include "harness/cli/tools/login_options.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/target_encryption.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/live/view.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/move/move.h"
#include "harness/tools/source/stan/quorum.h"
#include "harness/tools/tasks/move_report.h"
#include "harness/tools/tasks/move_source.h"
#include "harness/tools/tasks/store_in_use.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

constexpr char kMoveUsage[] =
    "Examples:\n"
    "  atrest move store --config stan.conf --to nats://n1 --target-config n1.conf\n"
    "  atrest move /var/lib/stan --to nats://localhost -- -max_age 24h\n"
    "  atrest move a/store --config a.conf --to nats://localhost \\\n"
    "      --raft-log a/raft/my-cluster --raft-log b/raft/my-cluster\n"
    "  atrest move postgres://stan@db/stan --password-file pw --to nats://localhost\n"
    "\n"
    "The store is never modified, and its server may still be running. Run the\n"
    "command once to copy most of the data. Then stop the NATS Streaming server and\n"
    "run the command again to copy the remaining messages. An interrupted move\n"
    "resumes where it stopped.\n"
    "\n"
    "For a cluster, name the Raft logs of all nodes, beginning with the store's own.\n"
    "Without a majority of them, the result is unknown.\n"
    "\n"
    "Each message is published to the subject that has its channel's name, so plain\n"
    "NATS subscribers of that subject receive the old messages. Stop them first.\n"
    "\n";

struct MoveArguments {
  ServerWords words;
  source::Request source;
  moving::MoveOptions options;
  LoginArguments login;
  TargetEncryption target;
  uint32_t patience_s = 60;
};

// How far it is, on stderr: in one line of a terminal, else a line now and then.
class MoveProgress : public moving::MoveWatcher {
 public:
  void See(const std::string& channel, uint64_t sent, uint64_t all) override {
    if (++calls_ % kCallsBetweenLooks != 0) return;
    const int64_t now = clock_.NowNs();
    if (began_ == 0) {
      began_ = shown_ = now;
      sent_at_begin_ = sent;
    }
    if (now - shown_ < (is_terminal_ ? kNsInS / 5 : 10 * kNsInS)) return;
    shown_ = now;
    const uint64_t since = sent - std::min(sent_at_begin_, sent);
    const auto rate = static_cast<uint64_t>(static_cast<double>(since) * kNsInS /
                                            static_cast<double>(now - began_));
    std::string line = "channel " + channel + ": " + std::to_string(sent) + " of " +
                       Counted(all, "message", "messages") + ", " + std::to_string(rate) +
                       " per second";
    if (rate > 0) line += ", " + Left((all - std::min(sent, all)) / rate) + " left";
    Show(line);
  }

  void Say(const std::string& line) override {
    End();
    std::fprintf(stderr, "%s\n", report::Printable(line).c_str());
  }

  void End() {
    if (width_ > 0) std::fprintf(stderr, "\n");
    width_ = 0;
  }

 private:
  static constexpr uint64_t kCallsBetweenLooks = 64;
  static constexpr int64_t kNsInS = 1'000'000'000;

  static std::string Left(uint64_t seconds) {
    if (seconds < 120) return std::to_string(seconds) + " s";
    if (seconds < 2 * 60 * 60) return std::to_string(seconds / 60) + " min";
    return std::to_string(seconds / 60 / 60) + " h";
  }

  void Show(std::string line) {
    line = report::Printable(line);
    if (!is_terminal_) {
      std::fprintf(stderr, "%s\n", line.c_str());
      return;
    }
    const size_t length = line.size();
    if (length < width_) line.append(width_ - length, ' ');
    width_ = length;
    std::fprintf(stderr, "\r%s", line.c_str());
  }

  env::SystemClock clock_;
  const bool is_terminal_ = ::isatty(STDERR_FILENO) == 1;
  uint64_t calls_ = 0;
  int64_t began_ = 0;
  int64_t shown_ = 0;
  uint64_t sent_at_begin_ = 0;
  size_t width_ = 0;
};

ExitCode MoveStore(MoveArguments& arguments) {
  ProgressLine line;
  arguments.words.SplitInto(arguments.source);
  PrepareReading(arguments.source, line);
  const source::Source opened =
      ValueOr(tasks::OpenMoveSource(arguments.source, arguments.options.source));
  if (!arguments.source.keys.empty()) arguments.target.CheckForEncryptedSource();
  stores::archive::SourceFileSystem files;
  env::SystemClock clock;
  env::SystemEntropy entropy;
  moving::MoveOptions& options = arguments.options;
  options.server = AddressFrom(arguments.login);
  options.patience = std::chrono::seconds(arguments.patience_s);
  MoveProgress progress;
  moving::MoveSummary summary;
  const auto store = OpenMessages(opened, {files, exporting::AllReadings(arguments.source.keys)});
  const Status moved =
      store.ok() ? moving::Move({files, clock, entropy}, *store.value(), options, progress, summary)
                 : store.status();
  progress.End();
  Result<analysis::Findings> losses = analysis::Findings();
  if (moved.ok()) losses = tasks::UnnoticedLosses(opened, arguments.source, options.channels);
  const std::string node = store.ok() ? store.value()->ClusterNodeId() : "";
  const tasks::MoveReport result{.summary = summary,
                                 .is_finished = moved.ok() && losses.ok(),
                                 .losses = losses.ok() ? losses.value() : analysis::Findings(),
                                 .node = node,
                                 .raft_logs = opened.raft_logs.size(),
                                 .doubt = source::DoubtAboutNode(opened, node)};
  if (result.is_finished || !summary.channels.empty())
    StandardConsole().Print(tasks::MoveReportText(result));
  std::cout.flush();
  if (!moved.ok()) {
    const bool is_refused = moved.code() == Code::kInvalid || moved.code() == Code::kRefused ||
                            moved.code() == Code::kCorrupt;
    const std::string next = summary.channels.empty()
                                 ? ""
                                 : std::string(". The messages moved so far are kept; ") +
                                       (is_refused ? "remove the cause and " : "") +
                                       "run the same command again to resume";
    Conclusion ended;
    (is_refused ? ended.invalid : ended.error) = report::Printable(moved.message()) + next;
    return Finish(tasks::BlameChanges(arguments.source, ended), ReportForm::kText);
  }
  Must(losses.status());
  return Finish(result.conclusion(), ReportForm::kText);
}

}  // namespace

void AddMoveCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("move", "Migrate a NATS Streaming store to a JetStream server");
  auto arguments = std::make_shared<MoveArguments>();
  source::Request& source = arguments->source;
  moving::MoveOptions& options = arguments->options;
  verb.Take("directory", arguments->words.all,
            "The -dir of NATS Streaming, or a tar archive that contains it. For an SQL store, "
            "give a dump or the server's -sql_source")
      .Required();
  verb.Take(
      "server-options", arguments->words.unfilled,
      "After --: the options of the NATS Streaming server, so that its channel limits are applied. "
      "A file store needs these or --config, because it keeps messages that a limit has discarded");
  AddLoginOptions(verb, arguments->login);
  AddTargetEncryptionOptions(verb, arguments->target);
  AddConfigOption(verb, source, ConfigUse::kKeysAndLimits);
  AddKeyOptions(verb, source.keys);
  AddSqlOptions(verb, source);
  const options::Option raft_log =
      verb.Take("--raft-log", source.raft_logs,
                "For a cluster node: the directory that contains its raft.log, which holds the "
                "durable subscriptions and the newest messages. To check that the node is up to "
                "date, repeat the option for the other nodes")
          .OneEach();
  verb.Flag("--without-raft-log", options.source.without_raft_log,
            "Move the messages in a cluster node's store without its durable subscriptions")
      .Excludes(raft_log);
  verb.Take("--channel", options.channels, "Move only this channel; can be repeated").OneEach();
  verb.Take("--replicas", options.replicas, "Number of replicas for each new stream")
      .Within(1, 5)
      .ShowDefault();
  verb.Flag("--expect-sequences", options.guards_sequences,
            "Copy to replicated streams much faster, by letting the server check the sequence "
            "numbers. Each message then keeps the header Nats-Expected-Last-Sequence, so other "
            "streams refuse it if it is republished to them");
  verb.Flag("--skip-unreadable", options.skips_unreadable,
            "Skip unreadable messages. By default, a channel is copied only up to its first "
            "unreadable message");
  verb.Flag("--as-stored", options.source.as_stored,
            "If a payload cannot be decrypted, move it as it is. Use this if the store was never "
            "encrypted but some payloads look like ciphertext");
  verb.Take("--wait", arguments->patience_s,
            "Seconds to wait for a JetStream server that has gone away or is electing a leader")
      .ShowDefault();
  AddArchiveOptions(verb);
  verb.Footer(std::string(kMoveUsage) + kLoginHelp);
  verb.WhenChosen([arguments, &chosen] { chosen = [arguments] { return MoveStore(*arguments); }; });
}

}  // namespace atrest::cli
