#include "harness/stores/sql/boilerplate.h"

#include <algorithm>
#include <cctype>

#include "reference/base/utf8.h"

namespace atrest::stores::sql {
namespace {

constexpr size_t kObjectNameBytesMax = 66;  // With its quotes.
constexpr size_t kNumberDigitsMax = 20;
constexpr size_t kStatementNumbersMax = 32;
constexpr size_t kBoilerplateLineBytesMax = 512;
// In this statement, the name of an index follows that of its schema.
constexpr std::string_view kDropIndex = "drop index";

// In each list, every word has a space on both sides.
constexpr std::string_view kKnownWords =
    " acks channels clients data deleted hbinbox id lastsent maxage maxbytes maxmsgs maxseq "
    "messages name pending proto row seq serverinfo size storelock subid subscriptions subspending "
    "tick timestamp uniquerow version "
    "add all alter begin bigint blob boolean btree builtin bypassrls bytea character charset "
    "collate "
    "comment commit compact compressed conflict connect constraint copy create createdb createrole "
    "database default delayed delete disable do drop dynamic enable encoding encryption engine "
    "exists "
    "false for from full global grant icu icu_locale identity if ignore index inherit innodb "
    "insert "
    "int integer into is key keys lc_collate lc_ctype libc locale locale_provider lock login "
    "longblob "
    "longtext maintain mediumblob mediumtext myisam names nobypassrls nocreatedb nocreaterole "
    "noinherit nologin noreplication nosuperuser not nothing null off on only owner password "
    "primary "
    "privileges public references replace replica replication reset revoke role row_format schema "
    "select session set stdin superuser table tables template template0 temporary text tinyblob "
    "tinyint to trigger true truncate unique unlock unlogged unsigned update usage use using "
    "values "
    "varbinary varchar varying with write "
    "authorization autocommit character_set_client character_set_results check_function_bodies "
    "client_encoding client_min_messages collation_connection content default_table_access_method "
    "default_tablespace default_transaction_read_only default_with_oids escape_string_warning "
    "foreign_key_checks gtid_purged heap idle_in_transaction_session_timeout lock_timeout "
    "mysqldump_temp_log_bin no_auto_value_on_zero note_verbosity pg_catalog row_security "
    "saved_cs_client search_path set_config sql_log_bin sql_mode sql_notes "
    "standard_conforming_strings statement_timeout strict_all_tables time_zone transaction_timeout "
    "unique_checks warning xmloption ascii binary latin1 utf8 utf8mb3 utf8mb4 n y ";
constexpr std::string_view kWordsBeforeName =
    " charset collate constraint database exists index key role schema search_path use ";
constexpr std::string_view kWordsBeforeNameInString =
    " authorization client_encoding encoding icu_locale lc_collate lc_ctype locale ";

// In a pattern, % is a name, and # is a name that begins with a digit.
constexpr std::string_view kBoilerplateLines[] = {
    "--",
    "-- ------------------------------------------------------",
    "-- PostgreSQL database dump",
    "-- PostgreSQL database dump complete",
    "-- PostgreSQL database cluster dump",
    "-- PostgreSQL database cluster dump complete",
    "-- Roles",
    "-- User Configurations",
    "-- Databases",
    "-- Database % dump",
    "-- TOC entry # (class # OID #)",
    "-- Dependencies: #",
    "-- Started on # # %",
    "-- Completed on # # %",
    "-- *not* creating schema, since initdb creates it",
    "-- *not* dropping schema, since initdb creates it",
    "-- NOTE:",
    "-- File paths need to be edited. Search for $$PATH$$ and",
    "-- replace it with the path to the directory containing",
    "-- the extracted data files.",
    "\\.",
    "\\connect %",
    "\\connect -reuse-previous=on \"dbname='%'\"",
    "\\encoding SQL_ASCII",
    "\\restrict %",
    "\\unrestrict %",
    "\\restrict (null)",
    "\\unrestrict (null)",
    "\\set ON_ERROR_STOP on",
    "-- MySQL dump",
    "-- MySQL dump # Distrib #, for % (%)",
    "-- MariaDB dump # Distrib #, for % (%)",
    "-- MariaDB dump #, for % (%)",
    "-- Host: % Database: %",
    "-- Host: % Database:",
    "-- Server version #",
    "-- Current Database: %",
    "-- Table structure for table %",
    "-- Dumping data for table %",
    "-- Dumping events for database '%'",
    "-- Dumping routines for database '%'",
    "-- GTID state at the beginning of the backup",
    "-- Dump completed",
    "-- Dump completed on # #",
    "/*M!999999\\- enable the sandbox mode",
    "/*!999999\\- enable the sandbox mode",
    "mysqldump: [Warning] Using a password on the command line interface can be insecure.",
    "-- A NATS Streaming store, written by atrest. Load it into an empty database.",
    "-- A NATS Streaming store, written by atrest. Load it into an empty database with psql.",
};

bool IsListedIn(std::string_view list, std::string_view word) {
  return !word.contains(' ') && list.contains(" " + std::string(word) + " ");
}

bool IsMadeOf(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == std::string_view::npos;
}

bool IsObjectNameByte(char byte) {
  return std::isalnum(static_cast<unsigned char>(byte)) != 0 || (byte & 0x80) != 0 ||
         std::string_view("_-.:+~@$`\"").contains(byte);
}

// A space in PATTERN stands for any number of spaces and tabs.
bool MatchesLinePattern(std::string_view pattern, std::string_view text) {
  for (const char wanted : pattern) {
    size_t size = text.starts_with(wanted) ? 1 : 0;
    if (wanted == ' ') size = std::min(text.find_first_not_of(" \t"), text.size());
    if (wanted == '%' || wanted == '#')
      size = static_cast<size_t>(std::ranges::find_if_not(text, IsObjectNameByte) - text.begin());
    if (size == 0 || size > kObjectNameBytesMax) return false;
    if (wanted == '#' && std::isdigit(static_cast<unsigned char>(text[0])) == 0) return false;
    text.remove_prefix(size);
  }
  return IsMadeOf(text, " ");
}

bool RemovePrefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

// TEXT is like "messages; Type: TABLE; Schema: public; Owner: stan".
bool IsEntryHeading(std::string_view text) {
  const std::string_view tag = text.substr(0, text.find(';'));
  text.remove_prefix(tag.size());
  if (!RemovePrefix(text, "; Type: ")) return false;
  const std::string_view kind = text.substr(0, text.find(';'));
  return IsBoilerplateEntry(tag, kind) &&
         MatchesLinePattern("; Schema: %; Owner: %", text.substr(kind.size()));
}

}  // namespace

bool IsObjectName(std::string_view text) { return text.empty() || MatchesLinePattern("%", text); }

bool IsPostgresVersion(std::string_view text) {
  return MatchesLinePattern("#", text) || MatchesLinePattern("# (% #)", text) ||
         MatchesLinePattern("# (%)", text);
}

bool IsBoilerplateEntry(std::string_view tag, std::string_view kind) {
  constexpr std::string_view kKinds =
      " ACL COMMENT CONSTRAINT DATABASE ENCODING INDEX SCHEMA SEARCHPATH STDSTRINGS TABLE ";
  if (kind == "DEFAULT ACL") return MatchesLinePattern("DEFAULT PRIVILEGES FOR %", tag);
  return (IsListedIn(kKinds, kind) || kind == "TABLE DATA" || kind == "DATABASE PROPERTIES") &&
         (IsObjectName(tag) || MatchesLinePattern("% %", tag));
}

bool BoilerplateCheck::AllowsName() const {
  const bool names_roles = verb_ == "alter" || verb_ == "grant" || verb_ == "revoke";
  return IsListedIn(kWordsBeforeName, previous_) ||
         (names_roles && (previous_ == "to" || previous_ == "from"));
}

bool BoilerplateCheck::AllowsString(std::string_view text) const {
  if (previous_ == "is")
    return text.empty() || text == "standard public schema" ||
           text == "default administrative connection database";
  if (previous_ == "gtid_purged") return MatchesLinePattern("%", text) || text.empty();
  if (IsListedIn(kWordsBeforeNameInString, previous_)) return IsObjectName(text);
  if (previous_ == "password") return text.starts_with("SCRAM-SHA-256$4096:") && text.size() == 133;
  return IsListedIn(" 0 1 + +00:00 ", text) || text.empty() ||
         IsListedIn(kKnownWords, ToLower(text)) || MatchesLinePattern("$$PATH$$/#", text);
}

void BoilerplateCheck::Add(const Token& token) {
  if (std::exchange(needs_dot_, false) && !token.Is('.')) Reject();
  if (token.text.size() > kBoilerplateLineBytesMax) Reject();
  if (is_rejected_ || token.Is('=')) return;
  if (token.Is(';')) {
    *this = {};
    return;
  }
  if (!token.is_name()) {
    if (token.kind == Token::Kind::kString ? !AllowsString(token.text)
                                           : !IsMadeOf(token.text, "(),.:@"))
      Reject();
    previous_ = token.Is('.') && verb_ == kDropIndex ? "index" : "";
    return;
  }
  std::string word = ToLower(token.text);
  if (word.starts_with("old_")) word.erase(0, 4);
  if (verb_.empty()) verb_ = word;
  if (verb_ == "drop" && word == "index") verb_ = kDropIndex;
  if (IsMadeOf(word, "0123456789")) {
    if (word.size() > kNumberDigitsMax || ++numbers_ > kStatementNumbersMax) Reject();
  } else if (!IsListedIn(kKnownWords, word)) {
    if (!IsObjectName(word)) Reject();
    needs_dot_ = !AllowsName();
  }
  previous_ = std::move(word);
}

bool IsBoilerplateScript(Dialect dialect, std::string_view script) {
  BoilerplateCheck check;
  DumpInput input(FromText(script));
  ScriptLexer lexer(input, dialect, [&](std::string_view comment) {
    if (!IsBoilerplateLine(comment)) check.Reject();
  });
  std::string line;
  for (lexer.SkipSpace(); !input.Peek().empty() && lexer.status().ok(); lexer.SkipSpace()) {
    if (input.Peek().starts_with('\\')) {
      input.TakeLine(line, kBoilerplateLineBytesMax);
      if (!IsBoilerplateLine(line)) return false;
    } else {
      check.Add(lexer.Next());
    }
  }
  return lexer.status().ok() && check.passes();
}

bool IsBoilerplateLine(std::string_view line) {
  // A longer line may have been cut by its reader.
  if (line.size() >= kBoilerplateLineBytesMax) return false;
  if (std::ranges::any_of(kBoilerplateLines,
                          [&](std::string_view it) { return MatchesLinePattern(it, line); }))
    return true;
  if (RemovePrefix(line, "/*!") || RemovePrefix(line, "/*M!"))
    return !line.contains("/*") && IsBoilerplateScript(Dialect::kMysql, line);
  if (RemovePrefix(line, "-- Dumped from database version ") ||
      RemovePrefix(line, "-- Dumped by pg_dump version "))
    return IsPostgresVersion(line);
  return (RemovePrefix(line, "-- Name: ") || RemovePrefix(line, "-- Data for Name: ")) &&
         IsEntryHeading(line);
}

}  // namespace atrest::stores::sql
