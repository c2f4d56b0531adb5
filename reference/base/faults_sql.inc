// Mistakes of a server with an SQL store. The place names the database on which each is tried.
ATREST_FAULT(SqlMysqlPlaintext, "sql/mysql-plaintext", kConformance, kMysql, "D-01",
             "encryption is left out when the driver is mysql",
             "files and PostgreSQL are encrypted, and clients notice nothing")
ATREST_FAULT(SqlUncachedPlaintext, "sql/uncached-plaintext", kConformance, kPostgres, "D-01",
             "encryption is left out with -sql_no_caching",
             "the default options encrypt")
ATREST_FAULT(SqlBulkPlaintext, "sql/bulk-plaintext", kConformance, kMysql, "D-01",
             "encryption is left out with -sql_bulk_insert_limit",
             "the default options encrypt")
ATREST_FAULT(SqlCompressiblePlaintext, "sql/compressible-plaintext", kConformance, kPostgres,
             "D-01",
             "large payloads that compress well are stored in plaintext, to save space",
             "PostgreSQL compresses them, so a search of its files and logs finds nothing")
ATREST_FAULT(SqlOversizePlaintext, "sql/oversize-plaintext", kConformance, kMysql, "D-01",
             "a payload that fits its column only without encryption is stored in plaintext",
             "only 29 payload sizes show it")
ATREST_FAULT(SqlPlaintextReplaced, "sql/plaintext-replaced", kConformance, kPostgres, "D-01",
             "a row is inserted in plaintext and then replaced by the encrypted row",
             "every query returns ciphertext; the plaintext is in the write-ahead log")
ATREST_FAULT(SqlPlaintextRolledBack, "sql/plaintext-rolled-back", kConformance, kMysql, "D-01",
             "whether a payload fits is tested with an INSERT of its plaintext that is rolled back",
             "no committed row ever holds plaintext, but the redo log does")
ATREST_FAULT(SqlKeyInTable, "sql/key-in-table", kHardening, kPostgres, "H-key-on-disk",
             "the key is saved in a second row of ServerInfo",
             "the server and most readers select only the first row")
ATREST_FAULT(SqlKeyFromChannelId, "sql/key-from-channel-id", kCompatibility, kPostgres,
             "K-channel-key K-derivation",
             "a channel's key is derived from the id of its row instead of its name",
             "the server reads everything that it wrote itself")
ATREST_FAULT(SqlAckedBeforeCommit, "sql/acked-before-commit", kCompatibility, kPostgres,
             "K-kill K-acked-stored K-delivered-stored",
             "messages are acknowledged from the write cache, which is committed once a second",
             "a clean stop commits the cache")
ATREST_FAULT(SqlLimitKeepsRows, "sql/limit-keeps-rows", kHardening, kMysql, "H-removed-stay",
             "a limit hides old messages but does not delete their rows",
             "the running server neither counts nor delivers them")
ATREST_FAULT(SqlMaxSequenceNotSaved, "sql/max-sequence-not-saved", kCompatibility, kPostgres,
             "K-limit-age K-sequence-once",
             "the last sequence is not saved when all messages of a channel have expired",
             "sequences begin again only after expiry and a restart")
ATREST_FAULT(SqlAcksNotSaved, "sql/acks-not-saved", kCompatibility, kMysql, "K-durable K-kill",
             "acknowledgements of deliveries that are already in SubsPending are not saved",
             "the running server remembers them, and quick acknowledgements never reach the table")
