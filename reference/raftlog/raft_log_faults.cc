#include "reference/raftlog/raft_log_faults.h"

#include <algorithm>
#include <vector>

#include "reference/base/assign.h"
#include "reference/base/fault.h"

namespace atrest::raftlog::faults {
namespace {

using fault::On;

// How the data of a publish begins (cluster.md 1.5).
constexpr uint8_t kPublishTag = 0x12;

Result<std::vector<LogEntry>> StoredCommands(RaftLog& log) {
  std::vector<LogEntry> commands;
  ATREST_TRY(log.db().Visit("logs", "", [&](std::string_view, ByteView stored) {
    auto entry = DecodeEntry(stored);
    if (entry.ok() && entry.value().type == LogType::kCommand)
      commands.push_back(std::move(entry).value());
    return true;
  }));
  return commands;
}

Status EraseCommands(RaftLog& log, std::span<LogEntry> commands) {
  for (LogEntry& entry : commands) {
    entry.type = LogType::kNoop;
    entry.data.clear();
  }
  return log.StoreLogs(commands);
}

}  // namespace

bool StaysClear(const LogEntry& entry, bool is_first, int64_t now_ns) {
  const bool is_own = entry.appended_at == LogTimeOfNs(now_ns);
  return (entry.data[0] != kPublishTag && On(Fault::kRaftlogOnlyPublishes)) ||
         (!is_first && On(Fault::kRaftlogFirstOfWrite)) || (!is_own && On(Fault::kRaftlogOnlyOwn));
}

Bytes SealAs(crypto::Envelope& envelope, const LogEntry& entry, bool is_first) {
  crypto::NonceSequence& nonces = envelope.nonces();
  if (!is_first && On(Fault::kRaftlogNonceOfWrite)) nonces.set_counter(nonces.counter() - 1);
  if (nonces.counter() != entry.index && On(Fault::kRaftlogNonceOfIndex))
    nonces.set_counter(entry.index);
  return envelope.Seal(entry.data);
}

Result<Bytes> OpenAs(const crypto::Envelope& envelope, crypto::Cipher configured,
                     const Bytes& stored) {
  if (!crypto::HasCode(stored)) {
    if (!On(Fault::kRaftlogPlainRefused)) return envelope.Open(stored);
    return Status(Code::kCorrupt, "cipher: message authentication failed");
  }
  Bytes taken = stored;
  const auto code = static_cast<uint8_t>(configured);
  if (code != stored[0] && On(Fault::kRaftlogConfiguredCipher)) taken[0] = code;
  auto opened = envelope.Open(taken);
  if (!opened.ok() && On(Fault::kRaftlogUnopenedIsPlain)) return stored;
  return opened;
}

bool IsSkipped(const crypto::Envelope& envelope, crypto::Cipher configured, const Bytes& stored) {
  if (!crypto::HasCode(stored)) return On(Fault::kNodeSkipsPlaintext);
  return (stored[0] != static_cast<uint8_t>(configured) && On(Fault::kNodeSkipsOtherCipher)) ||
         (fault::Is(Fault::kNodeSkipsUnreadable) && !envelope.Open(stored).ok() &&
          On(Fault::kNodeSkipsUnreadable));
}

Status AfterOpening(RaftLog& log, bool has_key) {
  const Fault erases = has_key ? Fault::kNodeErasesUnreadable : Fault::kNodeErasesWithoutKey;
  const Fault refuses = has_key ? Fault::kNodeRefusesWrongKey : Fault::kNodeRefusesMissingKey;
  if (!fault::Is(erases) && !fault::Is(refuses) && !fault::Is(Fault::kNodeConvertsLog)) return {};
  ATREST_ASSIGN(std::vector<LogEntry> commands, StoredCommands(log));
  const auto unreadable = std::ranges::find_if(commands, [&](const LogEntry& entry) {
    return has_key ? !log.GetLog(entry.index).ok() : crypto::HasCode(entry.data);
  });
  if (unreadable != commands.end()) {
    if (On(erases)) ATREST_TRY(EraseCommands(log, {unreadable, commands.end()}));
    const bool ends = On(refuses) || (has_key && fault::Is(erases));
    return ends ? Status(Code::kCorrupt, "the Raft log needs another key") : Status();
  }
  if (!has_key || commands.empty() || !On(Fault::kNodeConvertsLog)) return {};
  for (LogEntry& entry : commands) {
    ATREST_ASSIGN(entry, log.GetLog(entry.index));
  }
  return log.StoreLogs(commands);
}

}  // namespace atrest::raftlog::faults
