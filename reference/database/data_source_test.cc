#include "reference/database/data_source.h"

#include <gtest/gtest.h>

#include "reference/database/client_library.h"

namespace atrest::database {
namespace {

using Parameters = std::map<std::string, std::string>;

TEST(DataSource, ReadsPostgresKeywords) {
  const DataSource source =
      ParseDataSource(Driver::kPostgres,
                      R"(host=h port = 5433 user=u password='a  \'b' dbname=d search_path=s )"
                      "readTimeout=1m0.5s writeTimeout=2s connect_timeout=3")
          .value();
  EXPECT_EQ(Redacted(source), "postgres://u@h:5433/d");
  EXPECT_EQ(source.password, "a  'b");
  EXPECT_EQ(source.parameters, (Parameters{{"search_path", "s"}}));
  EXPECT_EQ(source.io_timeout_ms, 60'500);
  EXPECT_EQ(source.connect_timeout_ms, 3000);
}

TEST(DataSource, ReadsUrls) {
  const DataSource source =
      ParseDataSource(Driver::kPostgres, "postgresql://u:a%2F@b@[::1]:7/d?sslmode=disable").value();
  EXPECT_EQ(Redacted(source), "postgres://u@[::1]:7/d");
  EXPECT_EQ(source.password, "a/@b");
  EXPECT_EQ(ParseDataSource(Driver::kPostgres, "postgres:///d?host=%2Frun").value().host, "/run");
  EXPECT_EQ(Redacted(ParseMysqlUrl("mysql://u:pw@h:1/d").value()), "mysql://u@h:1/d");
}

TEST(DataSource, ReadsMysqlForms) {
  const DataSource source =
      ParseDataSource(Driver::kMysql, "u:S3c r@t/#%x@tcp(h)/d?timeout=5s&sql_mode=%27%27").value();
  EXPECT_EQ(Redacted(source), "mysql://u@h:3306/d");
  EXPECT_EQ(source.password, "S3c r@t/#%x");
  EXPECT_EQ(source.connect_timeout_ms, 5000);
  EXPECT_EQ(source.parameters, (Parameters{{"sql_mode", "''"}}));
  EXPECT_EQ(ParseDataSource(Driver::kMysql, "root@unix(/a/s)/d").value().host, "/a/s");
  EXPECT_EQ(Redacted(ParseDataSource(Driver::kMysql, "/d").value()), "mysql://127.0.0.1:3306/d");
  EXPECT_EQ(ParseDataSource(Driver::kMysql, "u:p@h:3306/d").status().message(),
            "default addr for network 'h:3306' unknown");
}

TEST(DataSource, MistakesNeverRevealThePassword) {
  for (const char* text :
       {"postgres://u:SECRET%zz@h/d", "postgres://u:12/SECRET@h/d", "postgres://u:SECRET?x@h/d",
        "postgres://u:1#SECRET@h/d", "u:SECRET@tcp(h)/d?a=b", "password=a SECRET", "u:SECRET@h",
        "user= password=SECRET", "host=/run password=SECRET", "u:SECRET/x@tcp(h)", "u:SECRET/d",
        "u:x@SECRET/y@tcp(h)", "u:x@/SECRET@tcp(h)", "password='SECRET", "mysql://u:SECRET@h/d",
        "user=u:SECRET dbname=d"}) {
    for (const Driver driver : {Driver::kPostgres, Driver::kMysql}) {
      const auto source = ParseDataSource(driver, text);
      const std::string shown = source.ok() ? Redacted(source.value()) : source.status().message();
      EXPECT_EQ(shown.find("SECRET"), std::string::npos) << text << " gives " << shown;
    }
  }
}

TEST(DataSource, GuessesTheDriver) {
  EXPECT_EQ(GuessDriver("dbname=d user=u"), Driver::kPostgres);
  EXPECT_EQ(GuessDriver("u@unix(/s)/d"), Driver::kMysql);
  EXPECT_EQ(GuessDriver("backups/host=a/dump.sql"), std::nullopt);
}

TEST(DataSource, TakesTheGoDriversDefaults) {
  const DataSource source = WithDriverDefaults(
      ParseDataSource(Driver::kPostgres, "user=u").value(), [](std::string_view name) {
        return std::string(name == "PGDATABASE" || name == "PGUSER" ? "env" : "");
      });
  EXPECT_EQ(Redacted(source), "postgres://u@localhost:5432/env");
  EXPECT_EQ(source.parameters.at("sslmode"), "require");
}

TEST(ClientLibrary, NamesTheMissingPackage) {
  const ClientLibrary library("libatrest-absent.so.1", "libabsent1");
  EXPECT_EQ(library.status().code(), Code::kUnsupported);
  EXPECT_NE(library.status().message().find("install the package libabsent1"), std::string::npos);
}

}  // namespace
}  // namespace atrest::database
