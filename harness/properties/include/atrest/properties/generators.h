// RapidCheck generators for the parts of a Scenario. Each attempt to shrink starts a server, so
// lists, sizes and alphabets shrink, but single bytes do not.
#pragma once

#include <atrest/properties/run.h>
#include <rapidcheck.h>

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

// The first byte is a letter or digit, because NATS Streaming takes 01 and 02 for ciphertext.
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

// It shrinks towards 16 letters and digits, because atrest does not search files for short texts.
inline rc::Gen<std::string> AnyPayload() {
  return internal::Bytes({16, 1, 17, 29, 64, 300}, internal::Choice<bool>({false, true}));
}

inline rc::Gen<Payloads> SomePayloads() {
  return rc::gen::resize(3, rc::gen::nonEmpty(rc::gen::container<Payloads>(AnyPayload())));
}

// Generates up to eight steps at RapidCheck's default size. A kStart switches encryption off.
inline rc::Gen<std::vector<Step>> SomeSteps(const std::vector<Step::Kind>& kinds) {
  const auto step = rc::gen::mapcat(rc::gen::elementOf(kinds), [](Step::Kind kind) {
    return rc::gen::map(kind == Step::kPublish ? SomePayloads() : rc::gen::just(Payloads()),
                        [kind](const Payloads& payloads) {
                          return Step{kind, {}, payloads};
                        });
  });
  return rc::gen::scale(0.08, rc::gen::container<std::vector<Step>>(step));
}

inline rc::Gen<std::vector<Step>> SomeSteps() {
  return SomeSteps({Step::kPublish, Step::kRead, Step::kStop});
}

}  // namespace atrest::properties
