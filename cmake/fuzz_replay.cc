// The main of all fuzz targets where libFuzzer is not linked: fuzz_replay SOURCE [PATH...]. It
// gives the target in SOURCE the empty input and every file named or found below a folder named,
// each once. A crash is the result; a folder that does not exist, or holds no file, is an error.
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string_view>
#include <vector>

using FuzzTarget = int(const std::uint8_t* data, std::size_t size);

#define ATREST_FUZZ_TARGET(source, entry) extern "C" FuzzTarget entry;
#include <fuzz_targets.inc>
#undef ATREST_FUZZ_TARGET

namespace {

FuzzTarget* TargetIn(std::string_view name) {
#define ATREST_FUZZ_TARGET(source, entry) \
  if (name == (source)) return entry;
#include <fuzz_targets.inc>
  return nullptr;
}

void Replay(FuzzTarget* target, const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  const std::vector<char> bytes{std::istreambuf_iterator<char>(file), {}};
  target(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
}

// The number of files replayed.
int ReplayAll(FuzzTarget* target, const std::filesystem::path& path) {
  if (!std::filesystem::is_directory(path)) {
    Replay(target, path);
    return 1;
  }
  int count = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(path)) {
    if (!entry.is_regular_file()) continue;
    Replay(target, entry.path());
    ++count;
  }
  return count;
}

}  // namespace

int main(int argc, char** argv) {
  FuzzTarget* const target = argc > 1 ? TargetIn(argv[1]) : nullptr;
  if (target == nullptr) {
    std::fprintf(stderr, "the first argument must be the source file of a fuzz target\n");
    return 1;
  }
  target(nullptr, 0);
  for (int i = 2; i < argc; ++i) {
    const int count = std::filesystem::exists(argv[i]) ? ReplayAll(target, argv[i]) : 0;
    if (count == 0) {
      std::fprintf(stderr, "nothing to replay in %s\n", argv[i]);
      return 1;
    }
    std::printf("%d inputs from %s\n", count, argv[i]);
  }
}
