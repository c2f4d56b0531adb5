// Reseals a JetStream store file by file, each with a new seed. What the files hold stays byte for
// byte, compressed blocks and Raft logs too, so the version that wrote the store opens the copy.
// Memory: one block. Errors and threads: as reseal.h.
#pragma once

#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

Status ResealJetstream(Work& work);
// Reads STORE, and fails as ResealJetstream would if it refuses that store.
Status CheckJetstreamIsResealable(const stores::StoreToRead& store,
                                  const analysis::Question& question);

}  // namespace atrest::reseal
