#include "harness/drivers/jetstream/start.h"

#include <cctype>
#include <utility>

#include "harness/drivers/server/fill_in.h"

namespace atrest::driver {
namespace {

using Keys = std::map<std::string, std::string>;

constexpr char kHex[] = "0123456789abcdef";
constexpr char kTaken[] = "address already in use";
constexpr int kStarts = 5;

bool IsPlain(unsigned char c) { return c < 0x80 && std::isalnum(c) != 0; }

}  // namespace

std::string QuotedForNats(std::string_view bytes) {
  std::string text = "\"";
  for (const char each : bytes) {
    const auto c = static_cast<unsigned char>(each);
    if (IsPlain(c)) {
      text += each;
    } else {
      text += {'\\', 'x', kHex[c >> 4], kHex[c & 15]};
    }
  }
  return text + '"';
}

Result<std::string> JetstreamConfig(const scenario::Settings& settings, const std::string& store,
                                    const std::string& variable, const Keys& keys) {
  const bool has_members = settings.key_option || settings.key_variable || settings.previous_key ||
                           settings.cipher || settings.encrypt;
  const std::string more =
      settings.config ? Replaced(WithKeys(*settings.config, keys), "{store}", QuotedForNats(store))
                      : "";
  if (more.find("jetstream") != std::string::npos) {
    if (has_members || settings.config->find("{store}") == std::string::npos)
      return Status(Code::kInvalid,
                    "a configuration with a section \"jetstream\" of its own has all of it, also "
                    "the keys and store_dir: {store}");
    return more;
  }
  std::string text = "jetstream {\n store_dir: " + QuotedForNats(store) + "\n";
  if (settings.cipher) text += " cipher: " + QuotedForNats(*settings.cipher) + "\n";
  if (settings.key_option) text += " key: " + QuotedForNats(keys.at(*settings.key_option)) + "\n";
  if (settings.key_variable) text += " key: $" + variable + "\n";
  if (settings.previous_key)
    text += " prev_key: " + QuotedForNats(keys.at(*settings.previous_key)) + "\n";
  return text + "}\n" + more;
}

ServerStarter JetstreamStarter(const TargetFile& older, std::function<std::string()> more) {
  return [&older, more = std::move(more)](const TargetFile& target, const Place& place,
                                          const scenario::Settings& settings,
                                          const Keys& keys) -> Result<std::unique_ptr<Server>> {
    if (settings.server && older.program.empty())
      return Status(Code::kUnsupported, "there is no older server");
    const TargetFile& chosen = settings.server ? older : target;
    for (int i = 1;; ++i) {
      auto config = JetstreamConfig(settings, place.store, target.key_variable, keys);
      if (!config.ok()) return config.status();
      scenario::Settings made = settings;
      made.cipher.reset();
      made.key_option.reset();
      made.server.reset();
      made.config = std::move(config).value() + more();
      auto started = ServerProcess::Start(chosen, place, made, keys);
      const bool is_taken = started.ok() && started.value()->refusal() &&
                            started.value()->RefusalText().ends_with(kTaken);
      if (!is_taken || i == kStarts) return started;
    }
  };
}

}  // namespace atrest::driver
