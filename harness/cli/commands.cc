#include "harness/cli/command.h"

namespace atrest::cli {
namespace {

// In the order of the help, which lists them by the groups of help_texts.cc.
constexpr Command kCommands[] = {
    {"run", AddRunCommand},           {"fuzz", AddFuzzCommand},
    {"compare", AddCompareCommand},   {"replay", AddReplayCommand},
    {"smoke", AddSmokeCommand},       {"list", AddListCommand},
    {"crash", AddCrashCommand},       {"bench", AddBenchCommand},
    {"inspect", AddInspectCommand},   {"audit", AddAuditCommand},
    {"export", AddExportCommand},     {"rescue", AddRescueCommand},
    {"rehearse", AddRehearseCommand}, {"reseal", AddResealCommand},
    {"backup", AddBackupCommand},     {"restore", AddRestoreCommand},
    {"move", AddMoveCommand},         {"judge", AddJudgeCommand},
    {"minimise", AddMinimiseCommand}, {"capture", AddCaptureCommand},
    {"record", AddRecordCommand},     {"simulate", AddSimulateCommand},
};

constexpr Program kAtrest{
    "atrest", "Test encryption at rest in JetStream and NATS Streaming, and recover stores",
    kCommands, WithMetricsFile};

}  // namespace
}  // namespace atrest::cli

int main(int argc, char** argv) { return RunProgram(atrest::cli::kAtrest, argc, argv); }
