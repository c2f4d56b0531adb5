#include "harness/cli/conformance/testing/selftest_commands.h"

int main(int argc, char** argv) {
  namespace cli = atrest::cli;
  static constexpr cli::Command kCommands[] = {{"measured", cli::AddMeasuredCommand},
                                               {"prove", cli::AddProveCommand}};
  return cli::RunProgram({"atrest-selftest", "Test atrest and its reference server", kCommands},
                         argc, argv);
}
