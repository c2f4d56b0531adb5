#include "harness/tools/rehearse/plan_findings.h"

#include <utility>

#include "harness/base/shell_word.h"
#include "harness/base/text.h"
#include "harness/tools/analysis/finding_ids.h"

namespace atrest::rehearse {

analysis::Finding UntestedFinding(std::string id, std::string cause, std::string advice) {
  analysis::Finding finding{std::move(id), analysis::Effect::kUnpredictable};
  finding.cause = std::move(cause);
  finding.advice = std::move(advice);
  return finding;
}

analysis::Finding OtherDirectoryFinding(const std::string& planned, const std::string& store,
                                        const std::string& option) {
  return UntestedFinding(
      "store-dir-replaced",
      (planned.empty() ? "The plan has no store_dir"
                       : "The planned store directory (store_dir or -dir) is " + planned) +
          ", but the rehearsal used the store in " + store +
          ". A server that does not find the store in its directory starts empty.",
      "If the store will be in the planned directory, confirm this by adding the server option `" +
          option + " " + report::ShellWord(store) +
          "` after `--`. Otherwise correct the configuration.");
}

analysis::Finding LateRefusalFinding(const std::string& words) {
  analysis::Finding finding{"later-start-fails", analysis::Effect::kNoStart};
  finding.cause = "The server started several times, but then refused to start: " + words;
  finding.start = 2;
  return finding;
}

analysis::Finding UnansweredFinding() {
  return UntestedFinding(
      "unanswered-request",
      "The server did not answer a request to create a stream or to store a message, so the "
      "rehearsal could not check how it treats new messages.",
      "If the machine is busy, run this command again when it is not.");
}

analysis::Finding CrashInUseFinding(const std::string& words) {
  analysis::Finding finding{"crash-in-use", analysis::Effect::kNoStart};
  finding.cause = "The server crashed when a client published or created a stream: " + words;
  return finding;
}

analysis::Finding RefusedProbeFinding(const std::string& stream, const std::string& words) {
  analysis::Finding finding{"publish-refused", analysis::Effect::kNotServed, stream};
  finding.cause = "The server refused to store a new message: " + words + ".";
  return finding;
}

analysis::Finding LostAfterProbeFinding(const std::string& stream, const std::string& consumer,
                                        uint64_t messages) {
  analysis::Finding finding{"lost-after-publish", analysis::Effect::kDeleted, stream, consumer};
  finding.cause = std::string("After clients had published and the server was restarted, ") +
                  (consumer.empty() ? "the stream or some of its messages were gone."
                                    : "the consumer was gone.");
  finding.messages = messages;
  finding.start = 2;
  return finding;
}

analysis::Finding ReusedSequenceFinding(const std::string& stream, uint64_t next, uint64_t used) {
  analysis::Finding finding = SkippingConsumerFinding(stream, "", used + 1 - next);
  finding.cause = "After restarts, a new message gets the sequence " + std::to_string(next) +
                  ", although the stream has used the sequences up to " + std::to_string(used) +
                  ". Readers that continue after those sequences skip new messages.";
  return finding;
}

analysis::Finding SkippingConsumerFinding(const std::string& stream, const std::string& consumer,
                                          uint64_t messages) {
  analysis::Finding finding{"new-messages-skipped", analysis::Effect::kServedWrongly, stream,
                            consumer};
  finding.cause = "After restarts, the server does not deliver newly published messages.";
  finding.advice =
      "Write a new store with `atrest rescue`, or choose another release, and rehearse again.";
  finding.messages = messages;
  return finding;
}

analysis::Finding SilentConsumerFinding(const std::string& stream, const std::string& consumer) {
  analysis::Finding finding = UnansweredFinding();
  finding.stream = stream;
  finding.consumer = consumer;
  finding.cause = "The consumer did not deliver a newly published message in time.";
  return finding;
}

analysis::Finding SilentSourceFinding(const std::string& stream) {
  analysis::Finding finding = UnansweredFinding();
  finding.stream = stream;
  finding.cause =
      "The stream did not resume copying from its origin in time, so the rehearsal could not check "
      "whether it copies messages a second time.";
  return finding;
}

analysis::Finding PlaintextUnknownFinding(const std::string& reason) {
  return UntestedFinding(analysis::ids::kPlaintextNotChecked,
                         "It is unknown whether the server stores messages in plaintext, because "
                         "its copy of the store could not be audited afterwards (" +
                             reason + ").",
                         "Check the disk of TMPDIR, and run this command again.");
}

std::vector<std::string> IsolationNotes(const std::vector<std::string>& left_out) {
  if (left_out.empty()) return {};
  return {
      "The rehearsal server was isolated from other servers and clients. These settings were "
      "left out: " +
      Join(left_out) + "."};
}

}  // namespace atrest::rehearse
