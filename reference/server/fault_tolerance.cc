#include "reference/server/fault_tolerance.h"

#include <algorithm>
#include <utility>

#include "reference/base/bytes.h"
#include "reference/wire/stan_protocol.h"

namespace atrest::server {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;
constexpr int64_t kHeartbeatNs = kSecondNs;
constexpr int64_t kPatienceNs = kSecondNs * 5 / 4;
constexpr int64_t kLogPauseNsMax = 60 * kSecondNs;

// Times in heartbeats: version, seconds since the year 1, nanoseconds, minutes east of UTC.
constexpr uint8_t kTimeVersion = 1;
constexpr int64_t kYearOneToUnix = 62'135'596'800;
constexpr size_t kTimeSize = 15;

void AppendBigEndian(uint64_t number, int size, Bytes& to) {
  for (int i = size - 1; i >= 0; --i) to.push_back(static_cast<uint8_t>(number >> (8 * i)));
}

uint64_t BigEndian(ByteView bytes) {
  uint64_t number = 0;
  for (const uint8_t byte : bytes) number = number << 8 | byte;
  return number;
}

Bytes EncodeTime(int64_t ns) {
  Bytes bytes = {kTimeVersion};
  AppendBigEndian(static_cast<uint64_t>(ns / kSecondNs + kYearOneToUnix), 8, bytes);
  AppendBigEndian(static_cast<uint64_t>(ns % kSecondNs), 4, bytes);
  AppendBigEndian(0, 2, bytes);
  return bytes;
}

// As seconds and nanoseconds, which are in order as the times are.
std::optional<std::pair<uint64_t, uint64_t>> DecodeTime(ByteView bytes) {
  if (bytes.size() != kTimeSize || bytes[0] != kTimeVersion) return std::nullopt;
  return std::pair(BigEndian(bytes.subspan(1, 8)), BigEndian(bytes.subspan(9, 4)));
}

// MEAN up to a tenth more or less.
int64_t Vary(int64_t mean, const std::function<void(std::span<uint8_t>)>& entropy) {
  uint8_t bytes[2];
  entropy(bytes);
  return mean / 1000 * static_cast<int64_t>(900 + BigEndian(bytes) % 201);
}

}  // namespace

FaultTolerance::FaultTolerance(Member member, uint64_t handle, env::FileSystem& files,
                               stan::Bus& bus, Logger& log,
                               const std::function<void(std::span<uint8_t>)>& entropy)
    : member_(std::move(member)),
      subject_("_STAN.ft." + member_.cluster_id + "." + member_.group),
      handle_(handle),
      files_(files),
      bus_(bus),
      log_(log),
      heartbeat_ns_(Vary(kHeartbeatNs, entropy)),
      patience_ns_(Vary(kPatienceNs, entropy)) {}

Status FaultTolerance::Start(int64_t now_ns) {
  log_.Log(LogLevel::kInfo, "Starting in standby mode");
  deadline_ns_ = now_ns + patience_ns_;
  return bus_.Subscribe(handle_, subject_);
}

void FaultTolerance::OnMessage(int64_t now_ns, ByteView payload) {
  const auto decoded = wire::DecodeStan<wire::StanCtrlMsg>(payload);
  if (!decoded.ok()) return;
  const wire::StanCtrlMsg& heard = decoded.value();
  if (heard.type != wire::StanCtrlType::kFtHeartbeat || heard.server_id == member_.server_id) {
    return;
  }
  if (!is_active()) {
    if (!is_probing_) deadline_ns_ = now_ns + patience_ns_;
    return;
  }
  const auto theirs = heard.data ? DecodeTime(*heard.data) : std::nullopt;
  if (!theirs) return;
  const std::string text = "ft: serverID \"" + heard.server_id + "\" claims to be active";
  if (*theirs < *DecodeTime(EncodeTime(*activated_ns_))) {
    failure_ = Status(Code::kInvalid, text + ", aborting");
  } else {
    log_.Log(LogLevel::kError, text);
  }
}

void FaultTolerance::Tick(int64_t now_ns) {
  if (now_ns < deadline_ns_) return;
  if (!is_active()) TryActivate(now_ns);
  if (!is_active()) {
    deadline_ns_ = now_ns + (is_probing_ ? sql::StoreLock::kProbeIntervalNs : patience_ns_);
    return;
  }
  SendHeartbeat();
  deadline_ns_ = now_ns + heartbeat_ns_;
}

Result<bool> FaultTolerance::LockFile() {
  auto opened = files_.Open(member_.directory + "/.rootdir.lck", env::FileSystem::Mode::kCreate);
  Result<bool> locked = opened.ok() ? opened.value()->TryLock() : opened.status();
  if (locked.ok() && locked.value()) lock_ = std::move(opened).value();
  return locked;
}

Result<bool> FaultTolerance::LockDatabase() {
  using Attempt = sql::StoreLock::Attempt;
  const Result<Attempt> attempt = member_.database_lock->TryAcquire();
  is_probing_ = attempt.ok() && attempt.value() == Attempt::kUndecided;
  if (!attempt.ok()) return attempt.status().WithPrefix("ft: fatal error getting the store lock: ");
  return attempt.value() == Attempt::kAcquired;
}

void FaultTolerance::TryActivate(int64_t now_ns) {
  const Result<bool> locked = member_.database_lock != nullptr ? LockDatabase() : LockFile();
  if (is_probing_) return;
  if (!locked.ok()) {
    log_.Log(LogLevel::kError,
             "ft: error attempting to get the store lock: " + locked.status().message());
  } else if (!locked.value()) {
    LogBusy(now_ns);
  } else {
    activated_ns_ = now_ns;
    log_.Log(LogLevel::kInfo, "Server is active");
  }
}

// Less and less often.
void FaultTolerance::LogBusy(int64_t now_ns) {
  if (now_ns < next_log_ns_) return;
  log_.Log(LogLevel::kInfo, "ft: unable to get store lock at this time, going back to standby");
  log_pause_ns_ = std::clamp(log_pause_ns_ * 2, kSecondNs, kLogPauseNsMax);
  next_log_ns_ = now_ns + log_pause_ns_;
}

void FaultTolerance::SendHeartbeat() {
  Bytes message;
  wire::EncodeStan(wire::StanCtrlMsg{wire::StanCtrlType::kFtHeartbeat, member_.server_id,
                                     EncodeTime(*activated_ns_), ""},
                   message);
  // Where the connection is away, the lock keeps the others back.
  (void)bus_.Publish(subject_, {}, message);
}

}  // namespace atrest::server
