#include "harness/cli/tools/private_output.h"

#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <utility>

#include "harness/base/printable.h"
#include "harness/base/shell_word.h"

namespace atrest::cli {
namespace {

std::atomic<const PrivateOutput*> guarded_output = nullptr;
std::atomic<bool> is_interrupted = false;

// A thread that gets a second signal waits this long for the notices, and then ends the process.
constexpr unsigned kNoticeWaitMaxS = 5;

}  // namespace

PrivateOutput::PrivateOutput() : previous_mask_(::umask(S_IRWXG | S_IRWXO)) {
  for (size_t i = 0; i < kSignals.size(); ++i)
    ::sigaction(kSignals[i], nullptr, &previous_actions_[i]);
}

PrivateOutput::~PrivateOutput() {
  for (size_t i = 0; i < kSignals.size(); ++i)
    ::sigaction(kSignals[i], &previous_actions_[i], nullptr);
  guarded_output = nullptr;
  ::umask(previous_mask_);
}

void PrivateOutput::NameOnInterrupt(const std::string& path) {
  AddNotice({path,
             "\natrest: interrupted. The incomplete output may contain decrypted messages; remove "
             "it with:\n  rm -r -- " +
                 report::Printable(report::ShellWord(path)) + "\n"});
}

void PrivateOutput::SayOnInterrupt(const std::string& advice) {
  AddNotice({"", "\natrest: interrupted. " + advice + "\n"});
}

void PrivateOutput::AddNotice(Notice notice) {
  notices_.at(notice_count_) = std::move(notice);
  ++notice_count_;
  guarded_output = this;
  struct sigaction action = {};
  action.sa_handler = Interrupted;
  for (const int signal : kSignals) ::sigaddset(&action.sa_mask, signal);
  for (size_t i = 0; i < kSignals.size(); ++i) {
    // A signal that the caller ignores, as nohup does, stays ignored.
    if (previous_actions_[i].sa_handler != SIG_IGN) ::sigaction(kSignals[i], &action, nullptr);
  }
}

// Other threads are still writing, so a signal handler cannot remove the output reliably.
void PrivateOutput::Interrupted(int signal) {
  const PrivateOutput* output = guarded_output;
  // Several threads can get a signal at once. The first writes the notices and ends the process.
  const bool is_first = !is_interrupted.exchange(true);
  if (!is_first) ::sleep(kNoticeWaitMaxS);
  for (size_t i = 0; is_first && output != nullptr && i < output->notice_count_; ++i) {
    const Notice& notice = output->notices_[i];
    if (!notice.path.empty() && ::access(notice.path.c_str(), F_OK) != 0) continue;
    [[maybe_unused]] const ssize_t written =
        ::write(STDERR_FILENO, notice.text.data(), notice.text.size());
  }
  // A sanitizer may have a handler of its own.
  for (size_t i = 0; output != nullptr && i < kSignals.size(); ++i) {
    if (kSignals[i] == signal) ::sigaction(signal, &output->previous_actions_[i], nullptr);
  }
  ::raise(signal);
}

}  // namespace atrest::cli
