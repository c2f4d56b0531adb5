#include "harness/tools/copies/jetstream/copy_witness.h"

namespace atrest::rescue {

using analysis::jetstream::Witness;

Witness WitnessOf(const StreamCopy& copy) {
  Witness witness{&copy.contents, &copy.files};
  witness.read = [&copy](const Witness::Visitor& visit) {
    const stores::Workers alone;
    for (CopyCursor cursor(copy, alone); cursor.Next();) visit(cursor.message());
  };
  if (copy.replayed) witness.log = copy.replayed->tail.get();
  if (copy.assignment) witness.assignment = &copy.assignment->stream;
  witness.metadata = copy.metadata.get();
  return witness;
}

}  // namespace atrest::rescue
