#include "harness/cli/conformance/testing/selftest_commands.h"

namespace atrest::cli {

const Program& ThisProgram() {
  static constexpr Command kCommands[] = {{"measured", AddMeasuredCommand},
                                          {"prove", AddProveCommand}};
  static constexpr Program kProgram{"atrest-selftest", "Test atrest and its reference server",
                                    kCommands};
  return kProgram;
}

}  // namespace atrest::cli
