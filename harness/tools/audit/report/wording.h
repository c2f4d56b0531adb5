// The words that the text, HTML and JSON reports of an audit share.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/audit/report/report.h"

namespace atrest::audit {

inline constexpr char kMeaningOfCounts[] =
    "The counts include deleted messages and every replica, but no empty messages.";

struct Names {
  const char* id;     // For JSON and CSS.
  const char* title;  // For people.
};

Names NamesOf(Answer answer);
Names NamesOf(ByteClass which);
Names NamesOf(Exposure::Kind kind);

// "512 B" or "1.5 MB", in decimal units.
std::string SizeText(uint64_t bytes);
// "1.5 MB, 20 messages", or only the size if there are no messages.
std::string AmountText(const Amount& amount);
std::string CiphersText(const std::vector<stores::Cipher>& ciphers);
std::string TitleOf(const Row& row);
// Each excluded file with its size.
std::vector<std::string> ExcludedLines(const Report& report);

// "Plaintext payloads: 1.5 MB, 20 messages, in 3 files."
std::string HeadlineOf(const Exposure& exposure);
// Its cause, whether the server can encrypt it, and the known defect.
std::string ExplanationOf(const Exposure& exposure);
// Whether EXPOSURE is plaintext metadata that a server with a key encrypts.
bool ServerCanEncrypt(const Exposure& exposure);

// Whole sentences about what each key decrypts, the ciphers and the policy.
std::vector<std::string> KeySentences(const Report& report);

}  // namespace atrest::audit
