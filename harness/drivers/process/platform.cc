#include "harness/drivers/process/platform.h"

#include <elf.h>
#include <link.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <fstream>

#include "harness/drivers/process/child_process.h"

extern "C" const ElfW(Ehdr) __ehdr_start;

namespace atrest::driver {
namespace {

struct Name {
  std::string_view other;  // of kernels, packages and images
  std::string_view ours;
};
constexpr Name kNames[] = {
    {"amd64", "amd64"},
    {"x86_64", "amd64"},
    {"x86-64", "amd64"},
    {"x64", "amd64"},
    {"arm64", "arm64"},
    {"aarch64", "arm64"},
    {"386", "386"},
    {"i386", "386"},
    {"i486", "386"},
    {"i586", "386"},
    {"i686", "386"},
    {"x86", "386"},
    {"arm", "arm"},
    {"armhf", "arm"},
    {"armel", "arm"},
    {"armv6l", "arm"},
    {"armv7l", "arm"},
    {"armv8l", "arm"},
    {"riscv64", "riscv64"},
    {"ppc64", "ppc64"},
    {"ppc64le", "ppc64le"},
    {"ppc64el", "ppc64le"},
    {"s390x", "s390x"},
    {"loong64", "loong64"},
    {"loongarch64", "loong64"},
    {"mips", "mips"},
    {"mipsle", "mipsle"},
    {"mipsel", "mipsle"},
    {"mips64", "mips64"},
    {"mips64le", "mips64le"},
    {"mips64el", "mips64le"},
    {kUnknownPlatform, kUnknownPlatform},
};

// Those on which defaults depend.
std::string NameOf(unsigned machine) {
  switch (machine) {
    case EM_X86_64:
      return "amd64";
    case EM_AARCH64:
      return "arm64";
    case EM_386:
      return "386";
    case EM_ARM:
      return "arm";
    default:
      return kUnknownPlatform;
  }
}

// The machine that FILE's ELF header names, 0 if it has none.
unsigned MachineOf(const std::string& file) {
  std::ifstream stream(file, std::ios::binary);
  std::array<char, EI_NIDENT + 4> head{};  // the identification, the type and the machine
  if (!stream.read(head.data(), head.size())) return EM_NONE;
  if (std::string_view(head.data(), SELFMAG) != ELFMAG) return EM_NONE;
  const unsigned first = static_cast<uint8_t>(head[EI_NIDENT + 2]);
  const unsigned second = static_cast<uint8_t>(head[EI_NIDENT + 3]);
  return head[EI_DATA] == ELFDATA2MSB ? first << 8 | second : second << 8 | first;
}

}  // namespace

std::string HostPlatform() {
  // The linker provides this program's own ELF header, so that /proc is not needed.
  return NameOf(__ehdr_start.e_machine);
}

std::string PlatformNamed(std::string_view text) {
  std::string name(text);
  std::ranges::transform(name, name.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  // As images of containers have it: the system before it, a variant behind.
  if (const size_t slash = name.find('/'); slash != std::string::npos) {
    name.erase(0, slash + 1);
    name.resize(std::min(name.find('/'), name.size()));
  }
  const auto* const found =
      std::ranges::find_if(kNames, [&](const Name& one) { return one.other == name; });
  return found == std::end(kNames) ? "" : std::string(found->ours);
}

std::string PlatformOfProgram(const std::string& program) {
  const unsigned machine = MachineOf(FileOf(program));
  return machine == EM_NONE ? HostPlatform() : NameOf(machine);
}

bool IsMachineCode(const std::string& program) { return MachineOf(FileOf(program)) != EM_NONE; }

}  // namespace atrest::driver
