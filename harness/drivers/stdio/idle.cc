#include "harness/drivers/stdio/idle.h"

#include <sys/syscall.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>

namespace atrest::driver {

bool WaitsForInput(pid_t process) {
  const std::string folder = "/proc/" + std::to_string(process);
  std::error_code error;
  int count = 0;
  for (std::filesystem::directory_iterator thread(folder + "/task", error), end;
       !error && thread != end; thread.increment(error))
    ++count;
  if (error || count != 1) return false;
  std::ifstream children(folder + "/task/" + std::to_string(process) + "/children");
  if (pid_t child = 0; children >> child) return false;
  // Number and arguments of the system call that it sleeps in; other words if it is in none.
  std::ifstream file(folder + "/syscall");
  std::string call;
  std::string first_argument;
  file >> call >> first_argument;
  return call == std::to_string(SYS_read) && first_argument == "0x0";
}

}  // namespace atrest::driver
