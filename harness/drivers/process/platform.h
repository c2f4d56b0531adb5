// The platform that a target runs on, which need not be ours: some defaults of a server depend on
// it. By Go's names, "amd64", "arm64", "386" or "arm" among them; kUnknownPlatform where it is not
// known.
// Errors: none; a name that nobody knows is "".
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace atrest::driver {

inline constexpr char kUnknownPlatform[] = "unknown";

// That of this program.
std::string HostPlatform();

// What TEXT names, in any case and as other systems call it: "x86_64", "aarch64",
// "linux/arm64/v8"; "" if that is none.
std::string PlatformNamed(std::string_view text);

// That of the program that PROGRAM, a path or a name in PATH, starts, by its ELF header. For a
// script, which may start anything, and for what is not there, that of this program.
std::string PlatformOfProgram(const std::string& program);

// Whether `program` is an executable in ELF format, and not a script.
bool IsMachineCode(const std::string& program);

}  // namespace atrest::driver
