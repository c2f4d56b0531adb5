#include "harness/scenario/library_wording.h"

#include <gtest/gtest.h>

namespace atrest::scenario {
namespace {

bool IsSameWording(const std::string& expected, const std::string& seen) {
  return WithLibraryWordingOf(expected, seen) == expected;
}

TEST(LibraryWordingTest, ALibraryMayAddDetails) {
  EXPECT_TRUE(IsSameWording("file size too small", "file size too small"));
  EXPECT_TRUE(IsSameWording("file size too small", "file size too small 4096"));
  EXPECT_TRUE(IsSameWording("foo:1 (cipher: message authentication failed)",
                            "foo:1 (cipher: message authentication failed: tag (16))"));
  EXPECT_TRUE(IsSameWording("index: unexpected EOF. Truncating",
                            "index: unexpected EOF at byte 7. Truncating"));
}

TEST(LibraryWordingTest, ALibraryMayRewordItsDetails) {
  EXPECT_TRUE(IsSameWording("panic: runtime error: slice bounds out of range [24:8]",
                            "panic: runtime error: slice bounds out of range"));
  EXPECT_TRUE(IsSameWording("Error 1062 (23000): Duplicate entry '1-2' for key 'PRIMARY'",
                            "Error 1062: Duplicate entry '1-2' for key 'Messages.PRIMARY'"));
}

TEST(LibraryWordingTest, AnotherErrorStaysAnother) {
  EXPECT_FALSE(IsSameWording("file size too small", "invalid database"));
  EXPECT_FALSE(IsSameWording("file size too small", ""));
  EXPECT_FALSE(IsSameWording("version: EOF", "version: unexpected EOF"));
  EXPECT_FALSE(IsSameWording("Error 1062 (23000)", "Error 10620 (23000)"));
  EXPECT_FALSE(IsSameWording("cipher: message authentication failed",
                             "chacha20poly1305: message authentication failed"));
}

TEST(LibraryWordingTest, TheServersOwnWordsMustStay) {
  EXPECT_FALSE(IsSameWording("encryption key required", "encryption key required now"));
  EXPECT_FALSE(IsSameWording("foo:1 (EOF)", "foo:2 (EOF)"));
  EXPECT_FALSE(IsSameWording("index: EOF. Truncating", "index: EOF. Giving up"));
}

}  // namespace
}  // namespace atrest::scenario
