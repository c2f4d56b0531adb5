atrest_library(reference_sql
  SOURCES layers.cc message_reader.cc message_table.cc pending_rows.cc session.cc sql_store.cc
          store_lock.cc subscription_table.cc
  DEPS reference_base reference_crypto reference_database reference_env reference_store
       reference_wire)
