// The texts of the files in shell/, which the build compiles into the program.
#pragma once

namespace atrest::reproduction {

extern const char kStepFunctions[];
extern const char kServerFunctions[];
extern const char kJetstreamFunctions[];
extern const char kStanFunctions[];
extern const char kAdapterFunctions[];

}  // namespace atrest::reproduction
