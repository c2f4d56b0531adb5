// What the two implementations of Connection share. Only this library includes it.
#pragma once

#include <memory>
#include <string>

#include "reference/database/connection.h"

namespace atrest::database {

// A shared library that stays loaded until the process ends.
class ClientLibrary {
 public:
  // `package` is the Debian package that the error tells the user to install.
  ClientLibrary(const char* file, const char* package);

  // Sets `function` to the library's function of that name, or records a failure.
  template <typename Function>
  void Find(const char* name, Function*& function) {
    function = reinterpret_cast<Function*>(Symbol(name));
  }

  // kUnsupported if the library or one of the functions was not found.
  const Status& status() const { return status_; }

 private:
  void* Symbol(const char* name);
  void Fail();

  std::string file_;
  std::string package_;
  void* handle_ = nullptr;
  Status status_;
};

// Waits for poll(2) events on a descriptor. Returns false if the time ran out.
bool WaitFor(int descriptor, short events, int64_t timeout_ms);

// Go's words for a server that does not listen: "dial tcp h:5432: connect: connection refused".
std::string DialError(const DataSource& source, const std::string& socket, const std::string& why);

// `timeouts` already include those of the source.
Result<std::unique_ptr<Connection>> ConnectToPostgres(const DataSource& source,
                                                      const Timeouts& timeouts);
Result<std::unique_ptr<Connection>> ConnectToMysql(const DataSource& source,
                                                   const Timeouts& timeouts);

}  // namespace atrest::database
