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
    {"record", AddRecordCommand},     {"measured", AddMeasuredCommand},
    {"prove", AddProveCommand},       {"simulate", AddSimulateCommand},
};

}  // namespace

std::span<const Command> Commands() { return kCommands; }

}  // namespace atrest::cli
