#include "reference/env/posix_mapping.h"

#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <csignal>

namespace atrest::env {
namespace {

class PosixMapping : public Mapping {
 public:
  // SKIPPED: bytes of the first page that were not asked for.
  PosixMapping(std::span<uint8_t> pages, size_t skipped) : pages_(pages), skipped_(skipped) {
    older_ = newest.exchange(this);
  }
  PosixMapping(const PosixMapping&) = delete;
  PosixMapping& operator=(const PosixMapping&) = delete;
  ~PosixMapping() override {
    std::atomic<PosixMapping*>* link = &newest;
    while (*link != this) link = &link->load()->older_;
    *link = older_.load();
    ::munmap(pages_.data(), pages_.size());
  }

  ByteView bytes() const override { return pages_.subspan(skipped_); }
  bool has_failed() const override { return has_failed_; }

  // Turns this thread's mapping with ADDRESS in it to zeros. False if there is none.
  static bool ZeroAround(const void* address) {
    for (PosixMapping* mapping = newest; mapping != nullptr; mapping = mapping->older_) {
      const std::span<uint8_t> pages = mapping->pages_;
      if (address < pages.data() || address >= pages.data() + pages.size()) continue;
      mapping->has_failed_ = true;
      return ::mmap(pages.data(), pages.size(), PROT_READ, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS,
                    -1, 0) != MAP_FAILED;
    }
    return false;
  }

 private:
  static inline thread_local std::atomic<PosixMapping*> newest = nullptr;

  const std::span<uint8_t> pages_;
  const size_t skipped_;
  std::atomic<PosixMapping*> older_;
  std::atomic<bool> has_failed_ = false;
};

struct sigaction g_former_bus_action;

void OnBusError(int signal, siginfo_t* info, void*) {
  if (info->si_code == BUS_ADRERR && PosixMapping::ZeroAround(info->si_addr)) return;
  ::sigaction(signal, &g_former_bus_action, nullptr);
  ::raise(signal);
}

bool CatchBusErrors() {
  struct sigaction action = {};
  action.sa_sigaction = OnBusError;
  action.sa_flags = SA_SIGINFO;
  return ::sigaction(SIGBUS, &action, &g_former_bus_action) == 0;
}

}  // namespace

std::unique_ptr<Mapping> MapPosixFile(int descriptor, uint64_t offset, size_t size) {
  static const bool kIsSafe = CatchBusErrors();
  if (!kIsSafe) return nullptr;
  const size_t skipped = offset % static_cast<size_t>(::sysconf(_SC_PAGESIZE));
  void* const pages = ::mmap(nullptr, skipped + size, PROT_READ, MAP_SHARED | MAP_POPULATE,
                             descriptor, static_cast<off_t>(offset - skipped));
  if (pages == MAP_FAILED) return nullptr;
  return std::make_unique<PosixMapping>(std::span(static_cast<uint8_t*>(pages), skipped + size),
                                        skipped);
}

}  // namespace atrest::env
