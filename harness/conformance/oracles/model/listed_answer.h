// Which part of the answer to a step a scenario file has listed as right. In a file that `replay`
// or `minimise` is given, that part outranks the models.
// Threads: values.
#pragma once

namespace atrest::oracle {

enum class ListedAnswer {
  kNone,  // Nothing is listed, or the server has answered otherwise.
  kAcceptance,
  kRefusal,
  kDeliveries,
};

}  // namespace atrest::oracle
