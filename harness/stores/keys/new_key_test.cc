#include "harness/stores/keys/new_key.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::keys {
namespace {

// The key that FILE means, with a question mark if that is doubtful.
std::string NewKeyIn(const std::string& file) {
  const auto read = ReadNewKey(stores::Secret(AsBytes(file)));
  if (!read.ok()) return "refused";
  return std::string(AsText(read.value().key.view())) + (read.value().is_doubtful ? "?" : "");
}

TEST(NewKeyTest, IgnoresWhatAnEditorAdds) {
  EXPECT_EQ(NewKeyIn("\xEF\xBB\xBFs3cret\r\n"), "s3cret");
}

TEST(NewKeyTest, TakesTheValueOfASetting) {
  for (const char* file : {"JS_KEY=s3cret\n", "export JS_KEY='s3cret'\r\n",
                           "# old_key=x\nPORT=1\nNATS_STREAMING_ENCRYPTION_KEY=s3cret\n",
                           "jetstream {\n  key: \"s3cret\"\n}\n"}) {
    EXPECT_EQ(NewKeyIn(file), "s3cret") << file;
  }
}

TEST(NewKeyTest, KeepsAKeyThatOnlyResemblesASetting) {
  for (const char* key : {"monkey=business", "pass:word", "c2VjcmV0-key==", "\x01 binary "})
    EXPECT_EQ(NewKeyIn(key), key);
}

TEST(NewKeyTest, DoubtsQuotesAndWhitespace) {
  for (const char* file : {"\"s3cret\"\n", "s3cret \n", "s3cret\n\n"})
    EXPECT_EQ(NewKeyIn(file), "s3cret?") << file;
}

TEST(NewKeyTest, RefusesWhatCouldMeanSeveralKeys) {
  for (const char* file : {"key: a\nprev_key: b\n", "key: $JS_KEY\n", "key: \"a\\tb\"\n",
                           "jetstream { store_dir: x, key: s3cret }\n", "JS_KEY=a # new\n"}) {
    EXPECT_EQ(NewKeyIn(file), "refused") << file;
  }
}

}  // namespace
}  // namespace atrest::keys
