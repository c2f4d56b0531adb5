#include "harness/cli/help_texts.h"

#include <algorithm>
#include <iterator>

#include "harness/cli/option_texts.h"

namespace atrest::cli {
namespace {

constexpr std::string_view kNoGroup;
constexpr std::string_view kOperators = "Commands for operators who have a store";
constexpr std::string_view kTesters = "Commands for testing a server";
constexpr std::string_view kReproducers = "Commands for reproducing a failure";
constexpr std::string_view kDevelopers = "Commands for developing atrest";

struct VerbText {
  std::string_view verb;
  std::string_view group;
  std::string_view details;
};
constexpr VerbText kVerbs[] = {
    {"", kNoGroup,
     "atrest has two parts. The store tools work on a store, the files in which a JetStream or "
     "NATS Streaming (STAN) server keeps its messages. They never modify the store that they "
     "read.\n\n"
     "The conformance harness checks that a server encrypts what it writes to disk and loses no "
     "messages. Each test is called a scenario, and the server under test is called the target. "
     "atrest includes a deterministic NATS Streaming server, atrest-server, which is called the "
     "reference server."},
    {"run", kTesters,
     "A scenario is a scripted test: it starts the server under test (the target), publishes and "
     "reads messages, and may restart the server, kill it or tamper with its files. atrest checks "
     "both what clients receive and what is written to disk.\n\nEvery failure counts "
     "that is not a known defect. --ci adds the crash tests and the variants of scenarios, for a "
     "release. --gate is the short form of --ci for pull requests.\n\n"
     "Besides the scenarios, a run does bounded exhaustive testing: it takes every short operation "
     "sequence through each change of encryption, and compares the result with a control, a copy "
     "of "
     "the store without that change. A server's known defects are expected failures, which do not "
     "fail the run. The scorecard has one result for each category."},
    {"fuzz", kTesters,
     "Generates random scenarios, called cases, and runs them against the server under test (the "
     "target). Each case tests one property, such as \"acknowledged messages survive a kill\". The "
     "same seed always generates the same case. Each failure is shrunk to a few steps, which "
     "--keep saves in a file that `atrest replay` can run. With --baseline, this property-based "
     "testing of JetStream is joined by differential testing, which compares the answers of the "
     "two servers."},
    {"compare", kTesters,
     "Does differential testing: it generates random operation sequences, called cases, and runs "
     "each against two servers (the targets). If the targets behave differently, the case is "
     "reduced to as few steps as possible and the first difference is shown. Both must be "
     "JetStream servers, or neither. "
     "docs/reference/comparison.md says what is compared."},
    {"replay", kTesters,
     "Runs one scenario file, such as a failure saved by `atrest fuzz --keep`, against the server "
     "under test (the target), and says whether the server has the bug: present, absent or "
     "undecided.\n\nGiven the ID of a known defect, it runs the tests of that defect instead. See "
     "docs/reproduce-a-bug.md."},
    {"smoke", kTesters,
     "Tries the basic operations that scenarios rely on, such as starting the server, publishing "
     "and reading, and explains each failure. It takes a few seconds. Run it before `atrest run` "
     "whenever you write or change a target file (a JSON file that says how to start a server) or "
     "an adapter (a program that connects atrest to any other system)."},
    {"list", kTesters,
     "By default, prints the categories that `atrest run` accepts, and unless the output is a "
     "terminal, all scenarios (scripted tests) after them. Given a category or a pattern, it "
     "prints the ID, suite and title of each of its scenarios. The options select other lists."},
    {"crash", kTesters,
     "Runs each workload once and records the server's file system calls. It then builds every "
     "state in which a crash could have left the store. It starts the server twice on each state, "
     "and publishes a message in between. A state is bad if the server loses what it had promised "
     "to keep. Bad states are grouped by cause, and the simplest one of each is saved.\n\n"
     "The target must be a single server process. See docs/crash-testing.md."},
    {"bench", kTesters,
     "Measures the throughput, latency and resource use of a JetStream or NATS Streaming server "
     "without encryption, with AES and with ChaCha20. With --against, a second server is measured "
     "in the same run and the two are compared.\n\n"
     "The test stores are created in TMPDIR. Set TMPDIR to a directory on the disk that you want "
     "to measure. With an SQL store, CPU time and memory are those of the server without the "
     "database."},
    {"inspect", kOperators,
     "The report lists the contents of the store, any damage, which data each key decrypts, what a "
     "server would do with the store, and what to do next. The store is never modified, and no "
     "server is needed.\n\n"
     "If you name only Raft directories, their logs are compared.\n\n"
     "If a key does not work as given, common mistakes are tried, such as a trailing newline, "
     "surrounding quotes or base64 encoding. The report says which form of the key works.\n\n"
     "The report answers safe, not safe or unknown for the server's next two starts. The answer "
     "can depend on the server's release and configuration, so give --server-version and "
     "--config if you know them."},
    {"audit", kOperators,
     "Puts every byte of a store into one class: encrypted under the current key, encrypted under "
     "a retired key, plaintext payloads, plaintext metadata, structure, or unknown. Bytes count as "
     "encrypted only if they are decrypted. Deleted messages, temporary files and stray copies are "
     "included.\n\n"
     "Without a key, plaintext is still found, but the audit cannot pass. The report holds no "
     "payload and no key. The store is never modified, and no server is needed."},
    {"export", kOperators,
     "Reads a JetStream or NATS Streaming store, decrypts its messages, and writes one line of "
     "JSON per message or one file per payload. Messages are exported even if a server would no "
     "longer deliver them, for example because they follow a damaged record. The store is never "
     "modified, and no server is needed.\n\n"
     "It also reads stream backups and archives of volumes, and can give the current values of a "
     "key-value bucket or the files of an object store."},
    {"rescue", kOperators,
     "Use this command when a JetStream or NATS Streaming server refuses a store or no longer "
     "delivers its messages. It copies every message that can still be read into a new store, and "
     "then reads the new store back to verify it.\n\n"
     "If you name several copies of the store, such as other nodes or backups, their messages are "
     "merged. Give every key that the server has ever used.\n\n"
     "To remove messages, such as one that contains a leaked secret, select them and add --drop. "
     "Damaged bytes, and removed messages that a server would bring back, are saved in a "
     "lost-and-found folder beside the new store."},
    {"rehearse", kOperators,
     "Use this command before you upgrade a JetStream or NATS Streaming server or change its key "
     "or configuration. It starts the server that you plan to use on a temporary copy of the "
     "store, restarts it, and reads all messages as a client would. The report says what would be "
     "lost, delivered incorrectly or stored in plaintext."},
    {"reseal", kOperators,
     "Writes a copy of a JetStream or NATS Streaming store with different encryption, and then "
     "reads the copy back to verify it. No server is needed. If the store is damaged, run `atrest "
     "rescue` first."},
    {"backup", kOperators,
     "Writes everything that `atrest rescue` can recover from JetStream stores in the format of "
     "`nats stream backup`: one folder for each stream, with its consumers. Several copies, such "
     "as "
     "the nodes of a cluster, are merged. `atrest restore` and `nats stream restore` take the "
     "result."},
    {"restore", kOperators,
     "Sends the streams of a JetStream store or backup to a running server or cluster, with their "
     "sequences, timestamps, headers and consumer positions. It then reads each stream back and "
     "compares it with the source.\n\n"
     "Use this command to go from a single server to a cluster, to leave a cluster that has lost "
     "its "
     "metadata, or to give a stream another name or account. A damaged source is repaired on the "
     "way, as by `atrest rescue`."},
    {"move", kOperators,
     "Reads the files of a NATS Streaming store and publishes its messages to a running JetStream "
     "server. Each channel becomes a stream with the same sequence numbers. Each durable "
     "subscription becomes a consumer that resumes where the subscription stopped."},
    {"judge", kReproducers,
     "Reads the results that `atrest run` has saved with --keep or --results, and reports them "
     "with the exit code that the run had. It joins the shards of a run into one scorecard. The "
     "server that was tested is not needed.\n\nWith --known-failures, it applies that list instead "
     "of the run's, and with --update it makes the list match the results. To try an edited "
     "scenario, use `atrest replay`."},
    {"minimise", kReproducers,
     "Removes and simplifies the steps of a failing scenario for as long as it still fails in the "
     "same way, and is still right about a correct server. Writes the reduced scenario, and a copy "
     "of the store as it was before the last "
     "step. The limits apply to the reduction, whose first run always finishes. Further runs "
     "before it identify the failure, and one after it saves the store."},
    {"capture", kReproducers,
     "Copies a NATS Streaming file store and replaces its payloads, keys and names, so that you "
     "can attach the copy to a bug report. The structure, sizes, timestamps, ciphers, nonces and "
     "any damage are preserved. The original store is never modified.\n\n"
     "The output also contains a scenario that starts a server on the copy and reads every "
     "channel. Run it with `atrest replay`.\n\n"
     "JetStream stores cannot be captured. To report a failure of `run`, `fuzz` or `crash` on any "
     "server, send the folder that --keep saves, which has a report and only the test's data."},
    {"record", kDevelopers,
     "Runs a scenario twice against a server that you trust (the target). Whatever is observed in "
     "both runs becomes the expected result of the scenario and replaces any existing "
     "expectations. Review the output before you use it as a test."},
    {"simulate", kDevelopers,
     "Runs a cluster of reference servers (atrest-server) in one process, with a simulated clock, "
     "network and disks. Clients publish and subscribe while faults such as crashes and network "
     "partitions are injected. The simulator checks that no acknowledged message is lost and that "
     "the cluster recovers. The same seed and options always produce the same run."},
};

struct VerbExample {
  std::string_view verb;
  Example example;
};
constexpr VerbExample kExamples[] = {
    {"", {"atrest run --server ./nats-server --ci", "Test your own build of a server."}},
    {"",
     {"atrest inspect /data/nats --config nats.conf",
      "Find out why a server cannot read a store."}},
    {"", {"atrest run --target reference --quick", "Try the harness on the reference server."}},
    {"inspect",
     {"atrest inspect /data/nats --config nats.conf --server-version 2.14.5",
      "Check whether this nats-server would serve everything."}},
    {"inspect",
     {"atrest inspect /data/nats --key-file old.key --key-file new.key",
      "Check a JetStream store after a key change."}},
    {"inspect",
     {"atrest inspect /var/lib/stan --key-file stan.key -- -encrypt -max_msgs 0",
      "Predict what NATS Streaming would do with this key and these options."}},
    {"audit",
     {"atrest audit /data/nats --key-file new.key --retired-key-file old.key",
      "Prove that a key rotation is complete."}},
    {"audit",
     {"atrest audit n1 n2 n3 --key-file js.key --html audit.html",
      "Audit all nodes of a cluster, and write a page to hand on."}},
    {"audit",
     {"atrest audit /data/nats --config nats.conf --prometheus /metrics/nats.prom",
      "Audit a running server with its own key, and leave the result for Prometheus."}},
    {"run",
     {"atrest run --gate --server ./my-build --baseline ./main-build",
      "Fail if a pull request has made the encryption worse."}},
    {"run",
     {"atrest run --server ./my-build --ci --html report.html",
      "Run the whole CI job on your own build of nats-server or NATS Streaming."}},
    {"run",
     {"atrest run --server ./old --server ./new", "Show what has changed between two builds."}},
    {"run",
     {"atrest run 'crypto/*' --quick --target 'stdio:python3 adapter.py'",
      "Run a subset of the scenarios through an adapter."}},
    {"run",
     {"atrest run --target my-server.json --junit r.xml --known-failures known.txt",
      "Run in CI, and accept the known defects that are listed in known.txt."}},
    {"crash",
     {"atrest crash --target nats-server --known-failures none --html crashes.html",
      "Show every way in which a crash damages the store of this nats-server."}},
    {"crash",
     {"atrest crash --target my-server.json --model kill my-workload.json",
      "Kill your server after each file system call of your own scenario."}},
    {"compare",
     {"atrest compare reference ./my-server wrong-key --cases 50",
      "Compare your server with the reference on 50 cases with wrong keys."}},
    {"compare",
     {"atrest compare ./old ./new --cases 20 --jobs 4",
      "Compare what clients get from two releases of nats-server."}},
    {"bench",
     {"atrest bench --target nats-server --server ./new --against-server ./old",
      "Compare two releases of nats-server."}},
    {"bench",
     {"atrest bench --target nats-server --size 512 --html bench.html",
      "Measure with 512-byte payloads and write a report with charts."}},
    {"bench",
     {"atrest bench --target my-server.json --against nats-streaming-server",
      "Compare your server with NATS Streaming."}},
    {"bench",
     {"atrest bench --target my-server.json --against reference --backend postgres",
      "Compare two servers on one private PostgreSQL with default settings."}},
    {"judge",
     {"atrest judge saved-run", "Report the results of `atrest run --keep saved-run` again."}},
    {"judge",
     {"atrest judge shard-0.json shard-1.json --html report.html",
      "Join the results of `atrest run --shard I/2 --results shard-I.json`."}},
    {"judge",
     {"atrest judge saved-run --known-failures known.txt --update",
      "Accept the failures of a saved run in your list of known defects."}},
    {"fuzz",
     {"atrest fuzz --target nats-server --cases 1000000 --time 10m",
      "Run random cases for ten minutes."}},
    {"fuzz",
     {"atrest fuzz --server ./my-build --baseline ./upstream --keep found",
      "Fail only if your build is worse than the release that it started from."}},
    {"fuzz",
     {"atrest fuzz --target reference --seed 17 --cases 1 --keep found",
      "Repeat one case. If it fails, save a reduced scenario in found/."}},
    {"fuzz",
     {"atrest fuzz --target nats-server --property '*/history' --cases 5 --steps 300",
      "Run five long operation sequences that mix the features of JetStream."}},
    {"smoke", {"atrest smoke --target 'stdio:python3 adapter.py'", "Check an adapter."}},
    {"smoke", {"atrest smoke --target ./my-server.json", "Check a target file."}},
    {"list", {"atrest list 'crypto/*'", "List the scenarios about encryption."}},
    {"list", {"atrest list --targets", "List the values that --target accepts in other commands."}},
    {"replay",
     {"atrest replay js-1 --server ./nats-server", "Check whether a build has the defect js-1."}},
    {"replay",
     {"atrest replay failing.json --server ./nats-server --keep kept",
      "Run your own scenario, and save a report for the server's maintainers."}},
    {"replay",
     {"atrest replay scenarios/crypto/round_trip/aes_restart.json --target reference",
      "Run one scenario against the reference server."}},
    {"minimise",
     {"atrest minimise failing.json --target nats-server --time 5m",
      "Reduce failing.json and write the result to failing.minimal.json."}},
    {"record",
     {"atrest record draft.json --target nats-streaming-server --out scenario.json",
      "Use the behaviour of NATS Streaming 0.25.6 as the expected result."}},
    {"capture",
     {"atrest capture /var/lib/stan --key-file stan.key --out shareable",
      "Write the anonymised store and its scenario to shareable/."}},
    {"simulate",
     {"atrest simulate --seeds 1..200 --jobs 2",
      "Run 200 simulations, each with different faults."}},
    {"simulate",
     {"atrest simulate --seed 7 --trace", "Repeat one simulation and print every event."}},
};

struct VerbExitCode {
  std::string_view verbs;  // separated by spaces
  ExitCodeText code;
};
constexpr VerbExitCode kExitCodes[] = {
    {"", {"0", "The result is proved good."}},
    {"", {"1", "There is a failure, a loss or a leak."}},
    {"", {"2", "The result is inconclusive."}},
    {"", {"3", "There was nothing to do."}},
    {"audit",
     {"0",
      "Every payload and header is encrypted under the current key, and no retired key decrypts "
      "anything."}},
    {"audit", {"1", "That is false, or --strict or --cipher is violated."}},
    {"audit",
     {"2", "No plaintext was found, but encryption is not proved, or the audit has a gap."}},
    {"audit", {"64", "A source is not a store, or an option is wrong."}},
    {"inspect", {"0", "The answer is SAFE."}},
    {"inspect", {"1", "The answer is NOT SAFE, or the server would not start."}},
    {"inspect", {"2", "The answer is UNKNOWN, for example because the right key is missing."}},
    {"inspect", {"64", "The command line is invalid, or the directory is not a store."}},
    {"export",
     {"0",
      "The whole store was read. Messages that a server would not serve, such as expired ones, or "
      "that seem to be removed are marked with \"doubt\"."}},
    {"export",
     {"1",
      "Some data is missing, could not be read or may be damaged. The summary names each problem. "
      "Affected messages have an \"error\" or \"doubt\" member in the output. Or a merge has left "
      "messages out without a proof."}},
    {"rescue", {"0", "Everything was recovered, and a server would deliver all of it."}},
    {"backup", {"0", "Everything was recovered, written and read back."}},
    {"rescue backup",
     {"1", "Something was lost or needs checking; see LOST and CHECK in the report."}},
    {"reseal", {"0", "The copy is complete, and a server would deliver all of it."}},
    {"reseal", {"1", "The copy was written, but something needs checking; see CHECK."}},
    {"move", {"0", "All messages are in JetStream, as verified by counting them there."}},
    {"move", {"1", "Some messages were not moved. The lines marked NOT MOVED say why."}},
    {"export move",
     {"2", "A server is changing the store, or a majority of a cluster's Raft logs is missing."}},
    {"rescue backup reseal",
     {"2", "A server is changing the store, or the output could not be checked against --config."}},
    {"export", {"3", "The store contains no messages, or none that is selected."}},
    {"restore", {"0", "Every stream is on the server and was compared with the source."}},
    {"restore",
     {"1",
      "A stream was not restored or differs from the source, messages have expired, or data was "
      "already missing from the source."}},
    {"restore",
     {"2", "A server is changing the source, or the replicas could not be shown to be complete."}},
    {"rescue backup restore", {"3", "Nothing could be recovered, and nothing was written."}},
    {"export", {"64", "The arguments are wrong: there is no store, or the output already exists."}},
    {"rescue backup", {"64", "The input is not a store, or the output directory cannot be used."}},
    {"reseal", {"64", "The input is not a store, it is damaged, or a key is missing."}},
    {"move", {"64", "The store, an option or the JetStream server's setup must be fixed first."}},
    {"restore", {"64", "The source, an option or the login must be fixed first."}},
    {"export rescue backup reseal", {"70", "The output could not be written."}},
    {"move restore", {"70", "The command was interrupted. Run it again."}},
    {"rehearse", {"0", "All messages and consumers are preserved."}},
    {"rehearse",
     {"1",
      "Data would be lost, delivered incorrectly or stored in plaintext, or the server does not "
      "start on the copy."}},
    {"rehearse", {"2", "The outcome is unknown."}},
    {"rehearse",
     {"64",
      "The input is not a store, atrest cannot test this configuration, or there is not enough "
      "space for a copy."}},
    {"run crash judge fuzz", {"0", "There was no failure, apart from known defects."}},
    {"run crash judge",
     {"1", "A failure is not a known defect, or the results do not match your list."}},
    {"fuzz", {"1", "A failure is not a known defect."}},
    {"run crash judge fuzz",
     {"2",
      "There was no failure, but a result was inconclusive, for example because of a timeout."}},
    {"run crash judge fuzz", {"3", "Nothing was run."}},
    {"replay", {"0", "The bug is absent."}},
    {"replay", {"1", "The bug is present."}},
    {"replay", {"2", "The test is inconclusive, for example because the server cannot run it."}},
    {"smoke", {"0", "All checks passed."}},
    {"smoke", {"1", "A check failed."}},
    {"smoke", {"2", "The disk has too little room for the checks."}},
    {"list", {"0", "The list was printed."}},
    {"list", {"3", "No scenario matches."}},
    {"compare", {"0", "The targets behaved the same in every case."}},
    {"compare", {"1", "The targets differ."}},
    {"compare",
     {"2",
      "No difference was confirmed, but one could not be examined, a case was inconclusive, or "
      "too little was compared."}},
    {"compare", {"3", "No case was run."}},
    {"bench", {"0", "The measurement was completed."}},
    {"bench", {"1", "A server lost, changed or rejected a message, or stored it in plaintext."}},
    {"bench", {"2", "A server refused to start, or stored nothing on disk."}},
    {"bench", {"64", "The command line is invalid, or a target is not a server program."}},
    {"minimise", {"0", "The reduced scenario was written."}},
    {"minimise",
     {"2", "The scenario is inconclusive, or its failure did not repeat; try --confirm."}},
    {"minimise", {"3", "The scenario does not fail on this target."}},
    {"capture", {"0", "The copy was written."}},
    {"capture", {"64", "The command line is invalid, or the store could not be copied."}},
    {"record", {"0", "The scenario was written."}},
    {"record",
     {"2", "The target could not complete the scenario, or there was nothing to record."}},
    {"simulate", {"0", "All checks passed."}},
    {"simulate",
     {"1", "A check failed; for example, a message was lost or the cluster did not recover."}},
    {"simulate",
     {"2",
      "A run did not finish its workload, or too few runs included a required event, such as a "
      "leader change."}},
    {"simulate", {"3", "No simulation was run."}},
};

// The exit codes of every verb, unless kExitCodes has a more specific text.
constexpr ExitCodeText kCommonExitCodes[] = {
    {"0", "Success."},
    {"64", "The command line or an input file is invalid."},
    {"70", "atrest itself failed, for example because of an I/O error."},
};

constexpr std::string_view kProgramNotes = R"(
Every command has these codes, and its help says what they mean there.
After SIGINT (Ctrl-C), SIGTERM or SIGHUP, the code is normally 130, 143 or 129.

Reports use colour on a terminal. Set NO_COLOR=1 to turn it off, or
FORCE_COLOR=1 to keep it in a pipe.
)";

constexpr std::string_view kTraceNotes = R"(
Trace format:
  Each line of --trace has the event number, the simulated time in seconds, the
  source, the event name, three numbers and a text. The meanings of the numbers
  are given in parentheses.

  Events of a node:
    start       The node starts (start count, encryption on, sync on).
    stop, kill  The node is stopped or killed.
    power       The node loses power.
    wipe        The node's directories are deleted.
    torn        The node crashes while it modifies its disk (number of disk
                modifications so far).
    exit        The node exits by itself (exit code, hash of its message).
    write       Raft requests a disk write.
    raft        A Raft message arrives (term, message type).
    role        The Raft role changes (role, term). The roles are 0 follower,
                1 candidate, 2 leader and 3 shut down.
    leader      The node starts to serve clients as the leader (term).
    apply       A committed entry is applied (index, term, hash of its data).
    snapshot    A snapshot is taken (index, term, size).
    install     The installation of a snapshot begins (index, term).
    installed   The installation of a snapshot ends (index, term).
    restore     A snapshot is restored (index, term).
    nats        A NATS message arrives (subscription handle, size, hash).
    log         The node logs a line (level, hash of the line).
    damage      A damaging fault is injected. The text names the fault.
  Events of a client:
    publish     A message is published (message number, attempt, size).
    acked       A publish is acknowledged (message number).
    given-up    The client abandons a publish (message number, attempt).
    subscribed  A subscription is created (subscription).
    delivery    A message arrives (subscription, sequence, redelivered).
    connected, reconnect
                The client has connected, or starts to reconnect.
    refused, not-subscr, pub-error, no-answer
                A connect, subscribe or publish request fails, or a request
                times out.
  Events of the network (source "net"):
    partition   The network is split in two.
    cut         One direction of a link is cut (from node, to node).
    whole       The network is restored.
  Events of the simulator (source "sim"):
    heal        Fault injection ends, and the cluster must recover.
    miss        The cluster misses a recovery goal. The text names the goal.
    rest        The final checks begin.
)";

const VerbText* FindVerb(std::string_view verb) {
  const auto* const found = std::ranges::find(kVerbs, verb, &VerbText::verb);
  return found == std::end(kVerbs) ? nullptr : found;
}

}  // namespace

std::string_view GroupOf(std::string_view verb) {
  const VerbText* const text = FindVerb(verb);
  return text == nullptr ? kNoGroup : text->group;
}

bool IsStoreTool(std::string_view verb) { return GroupOf(verb) == kOperators; }

std::string_view DetailsOfVerb(std::string_view verb) {
  const VerbText* const text = FindVerb(verb);
  return text == nullptr ? std::string_view() : text->details;
}

std::string_view NotesOf(std::string_view verb) {
  if (verb.empty()) return kProgramNotes;
  return verb == "simulate" ? kTraceNotes : std::string_view();
}

std::vector<Example> ExamplesOf(std::string_view verb) {
  std::vector<Example> examples;
  for (const VerbExample& one : kExamples) {
    if (one.verb == verb) examples.push_back(one.example);
  }
  return examples;
}

std::vector<ExitCodeText> ExitCodesOf(std::string_view verb) {
  std::vector<ExitCodeText> codes;
  for (const VerbExitCode& one : kExitCodes) {
    if (one.verbs == verb || HasWord(one.verbs, verb)) codes.push_back(one.code);
  }
  for (const ExitCodeText& common : kCommonExitCodes) {
    if (std::ranges::find(codes, common.codes, &ExitCodeText::codes) == codes.end())
      codes.push_back(common);
  }
  return codes;
}

Prominence ProminenceOf(std::string_view group) {
  if (group == kDevelopers) return Prominence::kNone;
  return group == kReproducers ? Prominence::kNames : Prominence::kSummaries;
}

}  // namespace atrest::cli
