#include "harness/drivers/process/interruption.h"

#include <unistd.h>

#include <cstdlib>

namespace atrest::runner {
namespace {

constexpr int kEndsTheProcess = 3;

volatile sig_atomic_t first = 0;
volatile sig_atomic_t count = 0;

void Note(int signal) {
  if (first == 0) first = signal;
  count = count + 1;
  if (count < kEndsTheProcess) return;
  ::signal(signal, SIG_DFL);
  ::raise(signal);
}

}  // namespace

Interruption::Interruption() {
  count = 0;
  struct sigaction noted = {};
  noted.sa_handler = Note;
  sigemptyset(&noted.sa_mask);
  noted.sa_flags = SA_RESTART;
  for (size_t i = 0; i < kSignals.size(); ++i) {
    ::sigaction(kSignals[i], nullptr, &before_[i]);
    // nohup and background jobs of a shell ask for deafness.
    if (before_[i].sa_handler != SIG_IGN) ::sigaction(kSignals[i], &noted, nullptr);
  }
}

Interruption::~Interruption() {
  for (size_t i = 0; i < kSignals.size(); ++i) ::sigaction(kSignals[i], &before_[i], nullptr);
  first = 0;
}

int Interruption::Signal() { return first; }
bool Interruption::IsUrgent() { return count > 1; }

void Interruption::EndBy(int signal) {
  ::signal(signal, SIG_DFL);
  sigset_t one;
  sigemptyset(&one);
  sigaddset(&one, signal);
  ::sigprocmask(SIG_UNBLOCK, &one, nullptr);
  ::raise(signal);
  std::_Exit(128 + signal);
}

}  // namespace atrest::runner
