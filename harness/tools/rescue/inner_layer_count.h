// Counts the rescued messages of a channel that a node has encrypted twice, and reports them.
// Threads: values.
#pragma once

#include <cstdint>

#include "harness/base/text.h"
#include "harness/stores/inner_layers.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

class InnerLayerCount {
 public:
  void Add(stores::InnerLayer layer, uint64_t messages) {
    if (layer == stores::InnerLayer::kDecrypted) decrypted_ += messages;
    if (layer == stores::InnerLayer::kLocked) locked_ += messages;
  }

  void Report(Rescued& outcome) const {
    if (decrypted_ > 0)
      outcome.mended.push_back("the second encryption of " + Counted(decrypted_, "message") +
                               " was removed (stan-20)");
    if (locked_ > 0)
      outcome.to_check.push_back("no key removes what looks like a second encryption of " +
                                 Counted(locked_, "message") +
                                 " (stan-20); add the keys of the other nodes");
  }

 private:
  uint64_t decrypted_ = 0;
  uint64_t locked_ = 0;
};

}  // namespace atrest::rescue
