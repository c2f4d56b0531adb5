// Tests as they were written for release 0.9: its example, its manual and its own tests. They must
// compile and pass unchanged, so never edit the files in release_0_9.
#include <atrest/properties.h>

// The present example and manual have tests of the same names.
#define Encryption Released
#define MyServer ReleasedManual
namespace release_0_9 {
#include "harness/properties/testing/release_0_9/example.inc"
#include "harness/properties/testing/release_0_9/manual.inc"
}  // namespace release_0_9
#undef Encryption
#undef MyServer

#include "harness/properties/testing/release_0_9/library.inc"
