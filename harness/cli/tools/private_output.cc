#include "harness/cli/tools/private_output.h"

#include <sys/stat.h>
#include <unistd.h>

#include <atomic>

#include "harness/base/printable.h"
#include "harness/base/shell_word.h"

namespace atrest::cli {
namespace {

std::atomic<const PrivateOutput*> guarded_output = nullptr;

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
  path_ = path;
  notice_ =
      "\natrest: interrupted. The incomplete output may contain decrypted messages; remove "
      "it with:\n  rm -r -- " +
      report::Printable(report::ShellWord(path)) + "\n";
  CatchSignals();
}

void PrivateOutput::SayOnInterrupt(const std::string& advice) {
  notice_ = "\natrest: interrupted. " + advice + "\n";
  CatchSignals();
}

void PrivateOutput::CatchSignals() {
  guarded_output = this;
  struct sigaction action = {};
  action.sa_handler = Interrupted;
  action.sa_flags = static_cast<int>(SA_RESETHAND);
  for (size_t i = 0; i < kSignals.size(); ++i) {
    // A signal that the caller ignores, as nohup does, stays ignored.
    if (previous_actions_[i].sa_handler != SIG_IGN) ::sigaction(kSignals[i], &action, nullptr);
  }
}

// Other threads are still writing, so a signal handler cannot remove the output reliably.
void PrivateOutput::Interrupted(int signal) {
  const PrivateOutput* output = guarded_output;
  if (output != nullptr && (output->path_.empty() || ::access(output->path_.c_str(), F_OK) == 0)) {
    [[maybe_unused]] const ssize_t written =
        ::write(STDERR_FILENO, output->notice_.data(), output->notice_.size());
  }
  ::raise(signal);
}

}  // namespace atrest::cli
