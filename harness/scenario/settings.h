// The settings that a start can be given: one row each in settings.cc, from which follow how a
// scenario file says it, how it is shown, how it goes to a program and to an adapter, what a target
// must be able to do for it, and what the shrinker leaves out. Whoever needs all settings walks
// through these.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

struct Setting {
  enum class Form {
    kSwitch,
    kAmount,
    kMilliseconds,
    kCode,  // a number of 32 bits that is no amount
    kText,
    kStore,         // "file", as if left out, or "memory"
    kKey,           // the name of a key
    kServer,        // "older", of two programs
    kTextWithKeys,  // {key:NAME} stands for the bytes of a key
    kArguments,     // a list of such texts
    kChannels,      // limits by name of channel
    kWord,          // one of `words`
    kName,          // letters, digits, "_" and "-"
    kAccounts,      // a list of such names
  };

  const char* name;  // its member of "start"
  Form form;
  const char* need;    // the capability that it needs (needs.h); "" for none
  bool has_option;     // a target file can say how a program takes it
  bool of_encryption;  // the shrinker changes these together, by rules of its own
  std::variant<std::optional<bool> Settings::*, std::optional<uint32_t> Settings::*,
               std::optional<int64_t> Settings::*, std::optional<uint64_t> Settings::*,
               std::optional<std::string> Settings::*, std::string Settings::*,
               std::vector<std::string> Settings::*,
               std::map<std::string, ChannelLimits> Settings::*>
      member;
  std::span<const char* const> words = {};
};

// In the order in which they are written.
std::span<const Setting> AllSettings();

// What SETTINGS give for it; nullopt if nothing, and for arguments, accounts and channels, which
// are no one value.
using SettingValue = std::variant<bool, uint64_t, std::string>;
std::optional<SettingValue> ValueOf(const Settings& settings, const Setting& setting);
// "true", "12", the text.
std::string TextOf(const SettingValue& value);

bool IsGiven(const Settings& settings, const Setting& setting);
// VALUE is of SETTING's form; not for arguments, accounts and channels.
void Set(Settings& settings, const Setting& setting, const SettingValue& value);
// As if it were never given.
void Reset(Settings& settings, const Setting& setting);

// Gives `settings` the keys and the cipher of `from`.
void CopyEncryption(const Settings& from, Settings& settings);

// Returns the settings that `reload` writes for a server that runs with `running`. A setting that
// the step gives replaces the old one, except that `accounts` and `config` are appended.
Settings Reloaded(Settings running, const Reload& reload);

// A limit of one channel, a member of ChannelLimits.
struct Limit {
  const char* name;
  const char* config_name;  // in the configuration file of the real server
  bool is_time;             // in milliseconds
};
std::span<const Limit> AllLimits();

}  // namespace atrest::scenario
