#include "harness/tools/copies/jetstream/copy_view.h"

namespace atrest::rescue {

using analysis::jetstream::CopyView;

CopyView ViewOf(const StreamCopy& copy) {
  CopyView view{&copy.contents, &copy.files};
  view.read = [&copy](const CopyView::Visitor& visit) {
    const stores::Workers alone;
    for (CopyCursor cursor(copy, alone); cursor.Next();) visit(cursor.message());
  };
  if (copy.replayed) view.log = copy.replayed->tail.get();
  if (copy.assignment) view.assignment = &copy.assignment->stream;
  view.metadata = copy.metadata.get();
  return view;
}

}  // namespace atrest::rescue
