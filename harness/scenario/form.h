// The members of one JSON object of a scenario, said once for whoever reads, writes or lists them:
// each kind of step says its own to a Form (members.cc). What has been read is what is written
// again.
// Private to harness/scenario.
// Errors: throws LoadError (json_cursor.h) while reading.
// Threads: one.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/scenario/codecs.h"
#include "harness/scenario/json_cursor.h"

namespace atrest::scenario {

using Keys = std::map<std::string, std::string>;

class Form {
 public:
  using Json = nlohmann::ordered_json;

  // Reads; the names of keys are checked against KEYS. Borrows both.
  Form(JsonCursor& cursor, const Keys& keys) : cursor_(&cursor), keys_(&keys) {}
  // Writes into JSON, which it borrows.
  explicit Form(Json& json) : json_(&json) {}
  // Lists names alone.
  Form() = default;

  bool is_reading() const { return cursor_ != nullptr; }
  bool is_writing() const { return json_ != nullptr; }
  JsonCursor& cursor() { return *cursor_; }
  Json& json() { return *json_; }
  const Keys& keys() const { return *keys_; }

  struct Name {
    std::string name;
    bool is_needed;
  };
  const std::vector<Name>& names() const { return names_; }
  void List(const char* name, bool is_needed = false) { names_.push_back({name, is_needed}); }

  // What stands in place of an object.
  template <typename T>
  void Whole(T& value, const Codec<T>& codec) {
    if (is_reading()) value = codec.read(*cursor_);
    if (is_writing()) *json_ = codec.write(value);
  }
  // A member that must be there.
  template <typename T>
  void Need(const char* name, T& value, const Codec<T>& codec) {
    List(name, true);
    if (is_reading()) value = codec.read(cursor_->Need(name));
    if (is_writing()) (*json_)[name] = codec.write(value);
  }
  // One that may be left out, and is then as VALUE was. It is always written.
  template <typename T>
  void Say(const char* name, T& value, const Codec<T>& codec) {
    List(name);
    if (is_writing()) (*json_)[name] = codec.write(value);
    if (!is_reading()) return;
    if (const auto member = cursor_->Find(name)) value = codec.read(*member);
  }
  // One that is left out where it is ABSENT.
  template <typename T>
  void May(const char* name, T& value, const Codec<T>& codec, const T& absent = T()) {
    if (is_writing() && value == absent) return;
    Say(name, value, codec);
  }
  template <typename T>
  void May(const char* name, std::optional<T>& value, const Codec<T>& codec) {
    if (is_writing() && !value) return;
    T held = value.value_or(T());
    const bool is_there = !is_reading() || cursor_->Find(name);
    Say(name, held, codec);
    if (is_reading() && is_there) value = held;
  }

  // A list of objects, left out while it is empty; SAY has the members of one.
  template <typename T, typename Say>
  void MayList(const char* name, std::vector<T>& items, const Say& say) {
    List(name);
    if (is_writing() && !items.empty()) {
      Json& list = (*json_)[name] = Json::array();
      for (T& item : items) {
        Form inner(list.emplace_back(Json::object()));
        say(item, inner);
      }
    }
    if (!Has(name)) return;
    for (JsonCursor& element : cursor_->Need(name).Items()) {
      Form inner(element, *keys_);
      say(items.emplace_back(), inner);
      element.Finish();
    }
  }

  // An object that may be left out; `members` has its members.
  template <typename T, typename Members>
  void MayObject(const char* name, std::optional<T>& value, const Members& members) {
    List(name);
    if (is_writing() && value) {
      Form inner((*json_)[name] = Json::object());
      members(*value, inner);
    }
    if (!Has(name)) return;
    JsonCursor object = cursor_->Need(name);
    Form inner(object, *keys_);
    members(value.emplace(), inner);
    object.Finish();
  }

  // A text that must be there and must not be empty.
  void NeedName(const char* member, std::string& name) {
    Need(member, name, kText);
    Refuse(name.empty(), member, "a name is expected");
  }
  void NeedSequences(std::vector<uint64_t>& sequences) {
    Need("sequences", sequences, kListOf<uint64_t, kNumber>);
    Refuse(sequences.empty(), "sequences", "at least one sequence is expected");
  }

  // While reading: whether the member is there.
  bool Has(const char* name) { return is_reading() && cursor_->Find(name); }
  // While reading: the member NAME, or the whole object for "", is wrong if IS_BAD.
  void Refuse(bool is_bad, const char* name, const std::string& why) {
    if (!is_reading() || !is_bad) return;
    (*name == '\0' ? *cursor_ : cursor_->Need(name)).Fail(why);
  }

 private:
  JsonCursor* cursor_ = nullptr;
  Json* json_ = nullptr;
  const Keys* keys_ = nullptr;
  std::vector<Name> names_;
};

}  // namespace atrest::scenario
