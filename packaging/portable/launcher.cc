// The statically linked program that the portable archive has as bin/atrest, bin/atrest-server and
// bin/atrest-load. It starts the real program with the archive's own dynamic loader and libraries.
// The programs themselves cannot be static: Debian has no static libnats or ISA-L, and the database
// clients are loaded at run time.
#include <sys/auxv.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

namespace {

constexpr int kInternalError = 70;

// Where the distributions keep their trusted certificates.
constexpr const char* kCertificateBundles[] = {"/etc/ssl/certs/ca-certificates.crt",
                                               "/etc/pki/tls/certs/ca-bundle.crt",
                                               "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"};

// The absolute path of this program with all links resolved, or "". It does not need /proc.
std::string OwnPath() {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the auxiliary vector holds a pointer as a number.
  const auto* const executed = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
  char path[PATH_MAX];
  return executed != nullptr && ::realpath(executed, path) != nullptr ? path : "";
}

// The bundled OpenSSL looks only where Debian keeps certificates.
void PointToSystemCertificates() {
  for (const char* bundle : kCertificateBundles) {
    if (::access(bundle, R_OK) != 0) continue;
    ::setenv("SSL_CERT_FILE", bundle, 0);
    return;
  }
}

}  // namespace

int main(int argc, char** argv) {
  const std::string self = OwnPath();
  const size_t slash = self.rfind('/');
  if (slash == std::string::npos) {
    std::fprintf(stderr, "atrest: cannot find its own location: %s\n", std::strerror(errno));
    return kInternalError;
  }
  const std::string name = self.substr(slash + 1);
  const std::string lib = self.substr(0, slash) + "/../lib";
  // The loader splits its search path at these characters and expands variables in it.
  if (lib.find_first_of(":;$") != std::string::npos) {
    std::fprintf(stderr, "%s: move its folder to a path without ':', ';' or '$'\n", name.c_str());
    return kInternalError;
  }
  PointToSystemCertificates();
  ::setenv("MARIADB_PLUGIN_DIR", (lib + "/mariadb").c_str(), 0);

  // Each program has a link to the loader under its own name, which is the name that `ps` shows.
  std::vector<std::string> words = {
      lib + "/loader/" + name,  "--inhibit-cache", "--library-path", lib, "--argv0", self,
      lib + "/programs/" + name};
  if (argc > 1) words.insert(words.end(), argv + 1, argv + argc);
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  ::execv(arguments.front(), arguments.data());
  std::fprintf(stderr,
               "%s: cannot start %s: %s\nKeep the unpacked folder whole and the program's name "
               "unchanged. To call it from elsewhere, make a symbolic link to it.\n",
               name.c_str(), arguments.front(), std::strerror(errno));
  return kInternalError;
}
