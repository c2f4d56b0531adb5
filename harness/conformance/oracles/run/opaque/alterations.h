// Chooses the changed versions of a store on which the experiments start a target. No choice needs
// the store's format. The most promising alterations come first, so a caller may try only some.
// Ownership: the results point into the given images. Threads: pure functions.
#pragma once

#include <vector>

#include "harness/conformance/oracles/run/opaque/store_image.h"

namespace atrest::runner {

// A store before the steps that matter, such as its first publish, and after its last step.
struct StoreStates {
  StoreImage before;
  StoreImage after;
};

// Gives `store` some of the files of `other`, or takes away those that `other` lacks. If the key is
// only checked and protects nothing, one of these mixtures opens with the key of `other`.
std::vector<Alteration> FileMixtures(const StoreImage& store, const StoreImage& other);

// Does the same for a key check that shares its file with the messages or with a data key. It takes
// from `other` the part of a file that was written before the first message, or a field of it.
std::vector<Alteration> HeaderMixtures(const StoreStates& store, const StoreStates& other);

// Puts what a key rotation has left in `after` in the place of other files. `before` only shows
// where a leftover belongs: all bytes of the result are in `after`, because a store cannot prevent
// an earlier backup from opening with the earlier key. The first result changes nothing.
std::vector<Alteration> LeftoverMixtures(const StoreImage& before, const StoreImage& after);

// Changes one byte of what the messages have added to one file, at several places in each file.
// If there are several such files, the last results damage all of them, as they may be replicas.
std::vector<Alteration> SingleFileDamage(const StoreStates& store);

}  // namespace atrest::runner
