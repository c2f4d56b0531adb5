// Puts the encrypting layer over an SQL store, with the deliberate faults that concern it
// (reference/base/faults_sql.inc). The result borrows the store and the entropy source.
#pragma once

#include <memory>
#include <optional>

#include "reference/sql/sql_store.h"
#include "reference/store/crypto_store.h"

namespace atrest::sql {

// Without `encryption`, the result passes every call on unchanged.
Result<std::unique_ptr<store::Store>> MakeLayers(
    SqlStore& store, const std::optional<store::EncryptionOptions>& encryption,
    env::Entropy& entropy);

}  // namespace atrest::sql
