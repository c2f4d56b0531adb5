#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <memory>

#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/tools/server_words.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/tools/common/dry_run/server_limits.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/move/move.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using inspect::Align;
using inspect::Counted;
using verdict::ExitCode;

constexpr ExitCode kNotAllMoved = ExitCode::kConformanceFailed;

constexpr char kMoveFooter[] =
    "Examples:\n"
    "  atrest move /var/lib/stan --to nats://localhost:4222 --key-file stan.key\n"
    "  atrest move /var/lib/stan --to nats://localhost -- -sc /etc/stan.conf\n"
    "  atrest move a/store --raft-log a/raft/my-cluster --to nats://localhost\n"
    "\n"
    "The store is only read, and its server may still be at work. Run it once before\n"
    "the switch, and again when the server has ended: that brings what is new, and\n"
    "takes seconds. A move that broke off goes on where it was.\n"
    "\n"
    "Exit codes: 0 all is there, and was counted; 1 not all: see NOT MOVED; 64 a\n"
    "folder, an option or the server has to be changed first; 70 it broke off, run it\n"
    "again.";

struct MoveArguments {
  std::vector<std::string> words;  // the store, and the options of its server
  std::vector<std::string> unfilled;
  std::vector<keys::GivenKey> keys;
  moving::MoveOptions options;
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
                       " a second";
    if (rate > 0) line += ", " + Left((all - std::min(sent, all)) / rate) + " left";
    Show(line);
  }

  void Say(const std::string& line) override {
    End();
    std::fprintf(stderr, "%s\n", line.c_str());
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

std::string ChannelTable(const std::vector<moving::MovedChannel>& channels) {
  inspect::Table table({{"channel"},
                        {"stream"},
                        {"first", Align::kRight},
                        {"last", Align::kRight},
                        {"messages", Align::kRight},
                        {"new", Align::kRight}});
  for (const moving::MovedChannel& channel : channels) {
    table.Add({channel.name, channel.stream, std::to_string(channel.first),
               std::to_string(channel.last), std::to_string(channel.messages),
               std::to_string(channel.brought)});
  }
  return table.Print(0);
}

std::string DurableTable(const std::vector<moving::MovedDurable>& durables) {
  inspect::Table table({{"channel"},
                        {"durable"},
                        {"consumer"},
                        {"not acknowledged", Align::kRight},
                        {"then from", Align::kRight}});
  for (const moving::MovedDurable& one : durables) {
    const std::string who =
        one.durable.name + (one.durable.group.empty() ? " of client " + one.durable.client
                                                      : " of group " + one.durable.group);
    if (one.is_in_use) {
      table.Add({one.channel, who, one.consumer, "in use", "in use"});
    } else {
      table.Add({one.channel, who, one.consumer, std::to_string(one.owed),
                 std::to_string(one.durable.last_sent + 1)});
    }
  }
  return table.Print(0);
}

// What is not in the streams, and what to do about it.
void PrintMissing(const moving::MovedChannel& channel) {
  const std::string about = "NOT MOVED: channel " + channel.name + ", ";
  if (!channel.stopped_why.empty()) {
    const std::string which = channel.stopped_at == 0
                                  ? "a part of its files"
                                  : "message " + std::to_string(channel.stopped_at);
    std::cout
        << about << which << " and what follows: " << channel.stopped_why << ".\n"
        << (channel.is_locked
                ? "  Give the key that it was stored with, too, by another --key-file, and run "
                  "this again:\n  it goes on there. If it was never encrypted, add "
                  "--as-stored.\n"
                : "  `atrest rescue` can mend the store in a copy, with other copies of it "
                  "if there are any;\n  --skip-unreadable leaves out what cannot be "
                  "read.\n");
  } else if (channel.missing > 0) {
    std::cout << about << Counted(channel.missing, "message", "messages") << ": "
              << inspect::Joined(channel.first_missing)
              << (channel.missing > channel.first_missing.size() ? ",..." : "")
              << (channel.skipped > 0 ? ", which cannot be read.\n"
                                      : ". They were left out, or stream " + channel.stream +
                                            " has deleted them since: its limits may do "
                                            "that.\n");
  }
}

void PrintMove(const moving::MoveSummary& summary) {
  if (summary.channels.empty()) return;
  std::cout << ChannelTable(summary.channels);
  if (!summary.durables.empty()) std::cout << "\n" << DurableTable(summary.durables);
  for (const auto& [name, count] : summary.opened_by) {
    std::cout << "\n" << Counted(count, "message", "messages") << " opened by " << name << ".";
  }
  std::cout << (summary.opened_by.empty() ? "\n" : "\n\n");
  for (const moving::MovedChannel& channel : summary.channels) {
    PrintMissing(channel);
    if (channel.is_in_use) {
      std::cout << "Stream " << channel.stream
                << " is in use: others publish to it, and no more is brought there.\n";
    }
  }
}

// The folder, and what its server keeps.
void TakeWords(MoveArguments& arguments) {
  const ServerWords words = SplitWords(arguments.words);
  moving::SourceOptions& source = arguments.options.source;
  if (words.folders.size() > 1) {
    throw CommandError{ExitCode::kUsage,
                       "one store at a time: of a cluster any one node has everything"};
  }
  source.location.address = words.folders.front();
  if (words.server.empty()) return;
  const auto limits =
      ValueOr(forecast::LimitsOf(source.location.address, StartedHere(words.server)));
  source.limits = [limits](const std::string& channel) {
    const forecast::ServerLimits of = limits(channel);
    return moving::ChannelLimits{of.messages, of.bytes, of.age_ns};
  };
}

// Sets the format of LOCATION, or ends the command if it cannot be moved.
void CheckLocation(env::FileSystem& files, stores::Location& location) {
  const auto folder = ValueOr(diagnosis::Recognise(files, location.address));
  if (folder.format == nullptr)
    throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(location.address, folder)};
  if (folder.format->server != stores::ServerProduct::kNatsStreaming) {
    throw CommandError{ExitCode::kUsage, location.address +
                                             " is no store of NATS Streaming: a JetStream "
                                             "store is opened by nats-server itself"};
  }
  location.format = folder.format;
  if (location.raft_log.empty()) return;
  const auto log = ValueOr(diagnosis::Recognise(files, location.raft_log));
  if (log.kind != diagnosis::FolderKind::kRaftLog)
    throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(location.raft_log, log)};
}

ExitCode MoveStore(MoveArguments& arguments) {
  TakeWords(arguments);
  env::PosixFileSystem files;
  env::SystemClock clock;
  env::SystemEntropy entropy;
  moving::MoveOptions& options = arguments.options;
  CheckLocation(files, options.source.location);
  options.source.has_keys = !arguments.keys.empty();
  options.patience = std::chrono::seconds(arguments.patience_s);
  MoveProgress progress;
  moving::MoveSummary summary;
  const auto store =
      stores::OpenStore(options.source.location, {files, exporting::AllReadings(arguments.keys)});
  const Status moved =
      store.ok() ? moving::Move({files, clock, entropy}, *store.value(), options, progress, summary)
                 : store.status();
  progress.End();
  PrintMove(summary);
  std::cout.flush();
  if (!moved.ok()) {
    const bool is_refused = moved.code() == Code::kInvalid || moved.code() == Code::kCorrupt;
    const std::string next = summary.channels.empty()
                                 ? ""
                                 : ". What has arrived stays: run the same command again, and it "
                                   "goes on there";
    throw CommandError{is_refused ? ExitCode::kUsage : ExitCode::kHarnessFailed,
                       moved.message() + next};
  }
  if (!summary.is_complete()) return kNotAllMoved;
  std::cout << "All messages that the store had are in the streams, counted there.\n";
  return ExitCode::kAsExpected;
}

}  // namespace

void AddMoveCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("move", "Migrate a NATS Streaming store to a JetStream server");
  auto arguments = std::make_shared<MoveArguments>();
  moving::MoveOptions& options = arguments->options;
  client::ServerAddress& server = options.server;
  verb.Take("directory", arguments->words, "The store, as a server's -dir names it").Required();
  // See inspect_command.cc.
  verb.Take("server-options", arguments->unfilled,
            "Behind --: the options of its server, for the limits of its channels; without them "
            "messages that limits removed come, too, as long as the files have them");
  verb.Take("--to", server.url,
            "The server with JetStream: nats://HOST:PORT, nats://USER:PASSWORD@HOST:PORT, or "
            "tls://")
      .Required();
  verb.Take("--creds", server.credentials, "A file of credentials for that server");
  verb.Take("--tls-ca", server.trusted, "Certificates to trust, in a file");
  verb.Take("--tls-cert", server.certificate, "A certificate to show to the server");
  verb.Take("--tls-key", server.private_key, "The private key of that certificate");
  AddKeyOptions(verb, arguments->keys);
  verb.Take("--raft-log", options.source.location.raft_log,
            "Of a clustered node: the folder with its raft.log, which has the durable "
            "subscriptions");
  verb.Take("--channel", options.channels, "Only this channel; may be repeated").OneEach();
  verb.Take("--replicas", options.replicas, "Of each stream that is made")
      .Within(1, 5)
      .ShowDefault();
  verb.Flag("--skip-unreadable", options.skips_unreadable,
            "Leave out messages that cannot be read, rather than end the channel there");
  verb.Flag("--as-stored", options.source.as_stored,
            "Move payloads that no key opens as they are: of a store that was never encrypted");
  verb.Take("--wait", arguments->patience_s,
            "Seconds for which a server that went away is waited for")
      .ShowDefault();
  verb.Footer(kMoveFooter);
  verb.WhenChosen([arguments, &chosen] { chosen = [arguments] { return MoveStore(*arguments); }; });
}

}  // namespace atrest::cli
