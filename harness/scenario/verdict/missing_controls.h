// What a verdict says among its unchecked things if a search could not have found its fault. Saved
// runs hold these sentences, so their wording must stay the same.
// Threads: values.
#pragma once

namespace atrest::verdict {

// The experiment for A-key-dependent takes its place, so the row needs no remark.
inline constexpr char kSearchIsBlind[] =
    "The search for payloads does not find them in this store even without a key. Only the "
    "comparison of stores with different keys can show that they are encrypted.";
inline constexpr char kCopiesAreHidden[] =
    "The search for payloads does not find them in this store even without a key, so it would not "
    "find a plaintext copy either.";
inline constexpr char kTooSlowForClock[] =
    "A nonce that comes from the clock repeats only within one second, and the store never started "
    "twice in that time on this machine.";
inline constexpr char kFilesNotParsed[] =
    "Some files differ from those of nats-server. What atrest cannot parse in them was only "
    "searched for secrets.";

struct MissingControl {
  const char* sentence;
  const char* remark;  // For a row that holds otherwise.
};
inline constexpr MissingControl kMissingControls[] = {{kCopiesAreHidden, "copies not checked"},
                                                      {kTooSlowForClock, "clock not checked"},
                                                      {kFilesNotParsed, "files not checked"}};

}  // namespace atrest::verdict
