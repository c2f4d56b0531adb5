"""The layers of the source tree: which files may include or link what. tidy.py enforces them.

A library is a folder with a CMakeLists.txt, together with those of its subfolders that have none.
"""
import functools
import re


def reference(names: str) -> set[str]:
    return {f"reference/{name}" for name in names.split()}


def harness(names: str) -> set[str]:
    return {f"harness/{name}" for name in names.split()}


# Each library of the reference, and the libraries that it may use. None may use the harness.
REFERENCE: dict[str, set[str]] = {
    "reference/base": set(),
    "reference/env": reference("base"),
    "reference/database": reference("base"),
    "reference/wire": reference("base"),
    "reference/crypto": reference("base"),
    "reference/tls": reference("base"),
    "reference/raft": reference("base"),
    "reference/store": reference("base env crypto wire"),
    "reference/sql": reference("base env database crypto wire store"),
    "reference/raftlog": reference("base env crypto wire store"),
    "reference/stan": reference("base wire store raftlog raft"),
    "reference/node": reference("base env crypto store raftlog raft stan"),
    "reference/transport": reference("base env wire raftlog raft stan"),
    "reference/broker": reference("base env crypto wire tls"),
    "reference/monitor": reference("base store stan broker"),
    "reference/options": reference("base env crypto wire store tls"),
    "reference/server": reference("base env wire crypto store raftlog raft stan node transport "
                                  "broker tls monitor options database sql"),
}

SHARED = harness("base nats stores scenario drivers")
# Each layer of the harness, and the other layers that it may use. The two products, conformance and
# tools, never use each other. The libraries within a layer may use each other, without cycles.
HARNESS: dict[str, set[str]] = {
    "harness/base": set(),
    "harness/embedded": set(),
    "harness/properties": set(),
    "harness/nats": harness("base"),
    "harness/stores": harness("base nats"),
    # The oracles' subject matching is here, so this layer does not use harness/nats.
    "harness/scenario": harness("base"),
    "harness/drivers": harness("base nats stores scenario"),
    "harness/conformance": SHARED,
    "harness/tools": SHARED,
    "harness/cli/conformance": SHARED | harness("conformance cli"),
    "harness/cli/tools": SHARED | harness("tools cli"),
    "harness/cli": SHARED | harness("cli/conformance cli/tools"),
}

# The folders of harness/conformance, in the order in which data flows. Each may use only those
# before it, except in tests. After the five stages come the tasks that connect them for a command.
STAGES = ["cases", "execute", "oracles", "decide", "report", "tasks", "testing"]

# Libraries that may use less than the rest of their layer: only what is listed here.
RESTRICTED: dict[str, set[str]] = {
    # These headers are installed without the rest of the source.
    "harness/properties": set(),
    "harness/scenario/verdict": reference("base"),
    # The model shares no code with the reference that it judges.
    "harness/conformance/oracles/model": harness("scenario"),
    "harness/conformance/oracles/disk": reference("base") | harness("scenario/verdict stores"),
    "harness/conformance/cases/random": reference("base") | harness("base nats scenario"),
    "harness/conformance/report":
        (reference("base env")
         | harness("base conformance/cases/suite conformance/decide/policy scenario/verdict")),
    # The engine knows no kind of case, so every generator gets the same treatment.
    "harness/conformance/decide/engine":
        reference("base")
        | harness("base conformance/decide/policy drivers/process scenario/verdict"),
    "harness/conformance/decide/policy":
        reference("base env") | harness("base conformance/cases/suite drivers/server scenario"),
    # The load generator is a client of any server.
    "harness/conformance/tasks/bench/load":
        reference("base wire") | harness("base nats drivers/client drivers/process"),
}

# The harness may use only these libraries of the reference, so that no oracle shares a parser or a
# cipher with what it judges. The exceptions follow.
INFRASTRUCTURE = reference("base env database")
TEST = r"(.*_test\.cc|testing/.*|.*/testing/.*)"
# (the files, what else they may use)
EXCEPTIONS = [
    # These run the reference in the harness's own process.
    (r"harness/conformance/execute/targets/inproc/.*",
     reference("crypto store raftlog stan options")),
    (r"harness/conformance/execute/simulator/.*",
     reference("wire crypto store raftlog raft stan node")),
    # A script repeats what the drivers have done.
    (r"harness/conformance/report/reproduction/.*", SHARED | harness("conformance/execute")),
    # This runs the reference in a user's process.
    (r"harness/embedded/.*", reference("server")),
    # These predict what a server would do, or read configuration files as a server does.
    (r"harness/tools/common/dry_run/.*", reference("crypto wire store stan options")),
    (r"harness/(stores/keys|tools/(rehearse|analysis/jetstream/config))/.*", reference("options")),
    (r"harness/tools/analysis/stan/access/.*", reference("crypto wire options server")),
    (r"harness/tools/analysis/jetstream/config/.*", reference("tls")),
    (r"harness/cli/tools/.*", reference("crypto")),
    # The reference's database writes the new Raft log, and harness/stores reads it back.
    (r"harness/tools/(reseal|rescue)/raftlog/.*", reference("raftlog")),
    # Tests may use the reference to make their input.
    (rf"harness/(drivers|conformance/(execute|oracles/(run|peer)|tasks)|tools)/{TEST}",
     reference("crypto wire store raftlog")),
    (rf"harness/conformance/oracles/disk/{TEST}", reference("env") | harness("drivers/tamper")),
    (rf"harness/drivers/{TEST}", harness("conformance/execute/targets")),
    (rf"harness/conformance/cases/random/{TEST}",
     INFRASTRUCTURE | SHARED | harness("conformance")),
    (rf"reference/stan/({TEST}|\w+_fuzz\.cc)", reference("env crypto")),
    (rf"reference/raftlog/({TEST}|\w+_fuzz\.cc)", reference("raft")),
]

# The files that may mark a finding as accepted, or remove one from a verdict. The oracles make the
# findings, the engine counts them, and the policy decides them.
MAY_DECIDE = "|".join([
    r"(?!harness/(cli/)?conformance/).*", TEST,
    r"harness/conformance/(oracles/(?!run/|crash/|exhaustive/|peer/)|cases/random/).*",
    r"harness/conformance/decide/(engine|policy)/.*",
    # This reads what the policy has decided in another process.
    r"harness/conformance/tasks/run/verdict_json\.cc",
    # This divides the findings of a shared cluster among its histories.
    r"harness/conformance/tasks/run/sharing\.cc",
    # These answer the question of one file, which is narrower than that of a run.
    r"harness/conformance/(decide/generated/recognition|tasks/replay/file_question)\.cc",
])

# Dependencies that end at one header, the interface of a library. Tests may go past it.
INTERFACES = {
    **{(f"harness/conformance/{library}", "harness/drivers/server"):
       "harness/drivers/server/driver.h"
       for library in ("execute oracles oracles/run oracles/exhaustive oracles/peer decide/policy "
                       "decide/attempt tasks/run tasks/exhaustive tasks/compare").split()},
    # Snapshots name clients and subscriptions as the store's records do.
    ("reference/raftlog", "reference/store"): "reference/store/journal.h",
}


def is_within(path: str, folders: set[str]) -> bool:
    return any(f"{path}/".startswith(f"{folder}/") for folder in folders)


@functools.cache
def layer_of(path: str) -> str | None:
    """The row of REFERENCE or HARNESS that a file or folder belongs to."""
    if stage_of(path) == len(STAGES):
        return None
    rows = [row for row in REFERENCE | HARNESS if is_within(path, {row})]
    return max(rows, key=len) if rows else None


def stage_of(path: str) -> int:
    """The position in STAGES. It is -1 outside them, and beyond the last for an unknown folder."""
    match = re.match(r"harness/conformance/([^/]+)", path)
    return [*STAGES, match[1]].index(match[1]) if match else -1


@functools.cache
def may_use(file: str, target: str) -> bool:
    """Whether a file may include or link what lies in the folder `target`."""
    if any(re.fullmatch(files, file) and is_within(target, more) for files, more in EXCEPTIONS):
        return True
    if 0 <= stage_of(file) < stage_of(target) and not re.fullmatch(TEST, file):
        return False
    for library, allowed in RESTRICTED.items():
        if is_within(file, {library}):
            return is_within(target, allowed | {library})
    layer = layer_of(file)
    if layer in REFERENCE:
        return layer_of(target) in REFERENCE[layer] | {layer}
    return layer in HARNESS and layer_of(target) in HARNESS[layer] | INFRASTRUCTURE | {layer}
