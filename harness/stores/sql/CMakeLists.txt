atrest_library(harness_stores_sql
  SOURCES boilerplate.cc channels.cc database_rows.cc dump_contents.cc dump_input.cc
          dump_rows.cc message_record.cc message_spool.cc pg_archive.cc schema.cc script_lexer.cc
          script_reader.cc store.cc table_builder.cc
  TESTS dump_rows_test.cc
  DEPS harness_base harness_stores harness_stores_archive harness_stores_stan reference_base
       reference_database reference_env
  LABELS codec)
atrest_fuzzer(harness_stores_sql_fuzz
  SOURCES dump_fuzz.cc
  DEPS harness_stores_sql reference_env
  SEEDS fixtures/sql
  LABELS codec)
