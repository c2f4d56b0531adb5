// RapidCheck generators for the parts of a Scenario. Each attempt to shrink starts a server, so
// lists, sizes and alphabets shrink, but single bytes do not.
#pragma once

#include <atrest/properties/run.h>
#include <rapidcheck.h>

#include <cstdint>
#include <string>
#include <vector>

namespace atrest::properties {
namespace internal {

// Unlike rc::gen::elementOf, this shrinks towards the first choice.
template <typename T>
rc::Gen<T> Choice(const std::vector<T>& choices) {
  return rc::gen::map(
      rc::gen::resize(rc::kNominalSize, rc::gen::inRange<size_t>(0, choices.size())),
      [choices](size_t index) { return choices[index]; });
}

// The first byte is a letter or digit.
inline rc::Gen<std::string> Bytes(const std::vector<size_t>& sizes, const rc::Gen<bool>& binary) {
  const auto make = [](size_t size, bool is_binary, const std::string& random) {
    const std::string text = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
    std::string bytes = random.substr(0, size);
    for (size_t i = 0; i < (is_binary ? 1 : size); ++i)
      bytes[i] = text[static_cast<unsigned char>(bytes[i]) % text.size()];
    return bytes;
  };
  const auto random = rc::gen::container<std::string>(sizes.back(), rc::gen::arbitrary<char>());
  return rc::gen::apply(make, Choice(sizes), binary,
                        rc::gen::noShrink(rc::gen::resize(rc::kNominalSize, random)));
}

inline std::vector<std::string> CiphersOf(const Target& target) {
  const auto own = Ask(target, "ciphers");
  return own.empty() ? std::vector<std::string>{"AES", "CHACHA"} : own;
}

}  // namespace internal

// Generates 16 to 100 letters and digits.
inline rc::Gen<Key> AnyKey() {
  return rc::gen::map(internal::Bytes({16, 32, 33, 100}, rc::gen::just(false)),
                      [](const std::string& bytes) { return Key{bytes}; });
}

// Generates unrelated keys, and keys that differ only at their end.
inline rc::Gen<Key> AnotherKey(const Key& key) {
  const std::string shorter = key.bytes.substr(0, key.bytes.size() - 1);
  const auto similar = rc::gen::element(Key{key.bytes + "x"}, Key{shorter + "x"});
  return rc::gen::distinctFrom(rc::gen::oneOf(AnyKey(), similar), key);
}

inline rc::Gen<std::string> AnyCipher(const Target& target = {}) {
  return internal::Choice(internal::CiphersOf(target));
}

// If the target has no other cipher, this generates the same one, and the test's output says so.
inline rc::Gen<std::string> AnotherCipher(const std::string& cipher, const Target& target = {}) {
  auto others = internal::CiphersOf(target);
  std::erase(others, cipher);
  if (!others.empty()) return internal::Choice(others);
  RC_TAG("the target has only one cipher, so no switch was tested");
  return rc::gen::just(cipher);
}

// Generates 1 to 300 bytes. The first is a letter or digit, which avoids the defect stan-3.
// It shrinks towards 16 letters and digits, because atrest does not search files for short texts.
inline rc::Gen<std::string> AnyPayload() {
  return internal::Bytes({16, 1, 17, 29, 64, 300}, internal::Choice<bool>({false, true}));
}

// Like AnyPayload, but the first byte may be any, and is often one that a format could reserve.
inline rc::Gen<std::string> AnyBytes() {
  const auto edge = rc::gen::element(0, 1, 2, 3, 0x7f, 0xff);
  const auto any = rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, 256));
  const auto make = [](int first, std::string bytes) {
    bytes[0] = static_cast<char>(first);
    return bytes;
  };
  return rc::gen::apply(make, rc::gen::noShrink(rc::gen::oneOf(edge, any)), AnyPayload());
}

// Generates one to three payloads.
inline rc::Gen<Payloads> SomePayloads(const rc::Gen<std::string>& payload = AnyPayload()) {
  return rc::gen::resize(3, rc::gen::nonEmpty(rc::gen::container<Payloads>(payload)));
}

// Generates a change of one bit or of a whole byte, in the files whose paths match the pattern.
// Without one, it hits a stored message but not its header, or any file of an opaque format. For a
// single NATS Streaming server, the checksum of that message is repaired.
inline rc::Gen<Damage> AnyDamage(const std::string& file = {}) {
  const auto make = [file](int position, int mask) {
    return Damage{static_cast<uint32_t>(position), static_cast<uint8_t>(mask), file};
  };
  const auto position = rc::gen::inRange(0, static_cast<int>(Damage::kPositions));
  const auto mask = rc::gen::element(1, 2, 4, 8, 16, 32, 64, 128, 255);
  return rc::gen::noShrink(rc::gen::resize(rc::kNominalSize, rc::gen::apply(make, position, mask)));
}

inline rc::Gen<std::string> AnyNode(int nodes = 3) {
  return internal::Choice(Scenario::OnCluster(nodes).NodesOf(""));
}

// Generates up to eight steps at RapidCheck's default size. A kStart switches encryption off. With
// several nodes, each step that can apply to a single node does so.
inline rc::Gen<std::vector<Step>> SomeSteps(const std::vector<Step::Kind>& kinds, int nodes = 1) {
  const rc::Gen<Step> step = rc::gen::exec([kinds, nodes] {
    Step drawn{*rc::gen::elementOf(kinds)};
    const Step::Kind kind = drawn.kind;
    if (kind == Step::kJson) throw std::invalid_argument("SomeSteps cannot generate JSON");
    if (kind == Step::kPublish) drawn.payloads = *SomePayloads();
    if (kind == Step::kRotate) drawn.settings.key = *AnyKey();
    if (kind == Step::kTamper) drawn.damage = *AnyDamage();
    if (kind == Step::kConsume) drawn.count = *internal::Choice<size_t>({1, 2, kAllMessages});
    const bool is_of_client =
        kind == Step::kPublish || kind == Step::kRead || kind == Step::kConsume;
    if (nodes > 1 && !is_of_client) drawn.node = *AnyNode(nodes);
    return drawn;
  });
  return rc::gen::scale(0.08, rc::gen::container<std::vector<Step>>(step));
}

inline rc::Gen<std::vector<Step>> SomeSteps() {
  return SomeSteps({Step::kPublish, Step::kRead, Step::kStop});
}

}  // namespace atrest::properties
