#include "harness/drivers/server/driver.h"

#include "harness/scenario/kinds.h"
#include "reference/base/utf8.h"

namespace atrest::driver {

// The snapshots of JetStream's metadata hold no messages.
bool NamesSnapshot(const std::string& text) {
  const std::string lower = ToLower(text);
  const auto has = [&](const char* word) { return lower.find(word) != std::string::npos; };
  return (has("snapshot") || has(".snap")) && !has("_meta_") && !has("metalayer");
}

verdict::Outcome OutcomeOfNobody(const scenario::ClientStep& step) {
  if (std::holds_alternative<scenario::Receive>(step)) return verdict::Read{{}, kInterrupted};
  return scenario::IsRaw(step) ? verdict::Outcome(verdict::Reply{})
                               : verdict::Outcome(verdict::Answered{kInterrupted});
}

namespace {

using Keys = std::map<std::string, std::string>;
using Seen = Result<verdict::Observation>;

Seen Act(Driver& d, const scenario::Start& s, const Keys& keys) {
  return d.Start(s.settings, keys);
}
Seen Act(Driver& d, const scenario::Publish& s, const Keys&) { return d.Publish(s); }
Seen Act(Driver& d, const scenario::Read& s, const Keys&) { return d.Read(s); }
Seen Act(Driver& d, const scenario::Overlap& s, const Keys&) { return d.Overlap(s); }
Seen Act(Driver& d, const scenario::Stop&, const Keys&) { return d.Stop(); }
Seen Act(Driver& d, const scenario::Kill& s, const Keys&) {
  return s.power ? d.LosePower() : d.Kill();
}
Seen Act(Driver& d, const scenario::Wait& s, const Keys&) { return d.Wait(s); }
Seen Act(Driver& d, const scenario::Interrupt& s, const Keys&) {
  Seen seen = d.Interrupt(s);
  if (seen.status().code() != Code::kUnsupported) return seen;
  return verdict::Observation{verdict::Unimplemented{seen.status().message()}, {}};
}
Seen Act(Driver& d, const scenario::ClientStep& s, const Keys&) { return d.Act(s); }
Seen Act(Driver& d, const scenario::JetstreamStep& s, const Keys&) { return d.ActOnStream(s); }
Seen Act(Driver& d, const scenario::Database& s, const Keys&) { return d.ActOnDatabase(s); }
Seen Act(Driver& d, const scenario::CheckReplicas& s, const Keys&) { return d.CheckReplicas(s); }
template <typename Other>
Seen Act(Driver&, const Other&, const Keys&) {
  return Status(Code::kInvalid, "that is nothing for a target as a whole");
}

}  // namespace

Seen Do(Driver& driver, const scenario::Action& action, const Keys& keys) {
  return std::visit([&](const auto& step) { return Act(driver, step, keys); }, action);
}

}  // namespace atrest::driver
