// The style and the script of reports in HTML: page/page.css and page/page.js, which the
// build makes texts of.
#pragma once

namespace atrest::report {

extern const char kPageStyle[];
extern const char kPageScript[];

}  // namespace atrest::report
