// atrest-database gives a script test a private database instance; private_database.py wraps it.
//
//   atrest-database postgres|mysql PASSWORD small|default [SERVER_ARGUMENT...]
//
// It prints the socket, the port and the data directory on a line each. Then it reads one command a
// line and answers each with "ok RESULT" or "error MESSAGE", until its input ends.
#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

#include "harness/drivers/database/instance.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

// Each row becomes its cells in hexadecimal, each followed by a comma, and a semicolon.
Result<std::string> QueryAsText(DatabaseInstance& instance, const std::string& name,
                                const std::string& sql) {
  ATREST_ASSIGN(const auto session, instance.Connect(name));
  std::string text;
  ATREST_TRY(session->Query(sql, {}, [&](const database::Row& row) {
    for (const auto& cell : row.cells) text += (cell ? ToHex(AsBytes(*cell)) : "-") + ",";
    text += ";";
    return Status();
  }));
  return text;
}

Result<std::string> Obey(DatabaseInstance& instance, const std::string& command,
                         const std::string& name, const std::string& sql) {
  using Tables = DatabaseInstance::Tables;
  if (command == "source") return instance.Source(name);
  if (command == "log") return ToHex(AsBytes(instance.Log()));
  if (command == "query") return QueryAsText(instance, name, sql);
  if (command == "execute") {
    ATREST_ASSIGN(const auto session, instance.Connect(name));
    ATREST_TRY(session->ExecuteScript(sql));
  } else if (command == "create" || command == "create_empty") {
    ATREST_TRY(
        instance.CreateDatabase(name, command == "create" ? Tables::kOfStreaming : Tables::kNone));
  } else if (command == "stop") {
    ATREST_TRY(instance.Stop());
  } else if (command == "restart") {
    ATREST_TRY(instance.Restart());
  } else if (command == "kill") {
    instance.Kill();
  } else if (command == "freeze") {
    instance.Freeze();
  } else if (command == "thaw") {
    instance.Thaw();
  } else {
    return Status(Code::kInvalid, "unknown command: " + command);
  }
  return std::string();
}

Status Serve(const std::vector<std::string>& arguments) {
  const auto driver = arguments.size() < 3 ? std::nullopt : database::DriverNamed(arguments[0]);
  if (!driver) return {Code::kInvalid, "usage: atrest-database postgres|mysql PASSWORD TUNING"};
  ATREST_ASSIGN(const auto instance,
                DatabaseInstance::Start({*driver,
                                         arguments[2] == "default",
                                         arguments[1],
                                         {arguments.begin() + 3, arguments.end()}}));
  std::cout << instance->socket() << '\n'
            << instance->port() << '\n'
            << instance->data_directory() << std::endl;
  // A command is followed by a database's name and, after an "x", its SQL in hexadecimal.
  for (std::string command, name, hex; std::cin >> command >> name >> hex;) {
    const Bytes sql = FromHex(hex.substr(1)).value_or(Bytes());
    const auto result = Obey(*instance, command, name, std::string(AsText(sql)));
    std::string answer =
        result.ok() ? "ok " + result.value() : "error " + result.status().message();
    std::ranges::replace(answer, '\n', ' ');
    std::cout << answer << std::endl;
  }
  return {};
}

}  // namespace
}  // namespace atrest::driver

int main(int argc, char** argv) {
  const atrest::Status served = atrest::driver::Serve({argv + 1, argv + argc});
  if (!served.ok()) std::cerr << served.message() << '\n';
  return served.ok() ? 0 : 1;
}
