"""Holds the releases from which the store tools predict a defect to the register of defects."""
import re
from collections.abc import Iterator

import defect_pages
import release_ranges
import supplied_lists

TABLE = defect_pages.ROOT / "harness/stores/jetstream/releases.h"
# Each pair names the constants for the first release with the defect, and the first one without it.
# The source of these releases was read, so the register has exactly the same ranges.
EXACT = {
    "js-17": ["kCrashOnLockedStream kCrashOnLockedStreamEnd"],
    "js-22": ["kHasStreamIndex kKeepsStreamKey11", "kSeries12 kKeepsStreamKey12"],
    "js-23": ["kHasStreamIndex kConvertsCompressed"],
    "js-29": ["kHasStreamIndex kLoadsKeyBeforeWriting"],
    "js-44": ["kHasStreamIndex kKeepsFirstSequence10", "kMessageTtl kKeepsFirstSequence11"],
    "js-45": ["kPurgesUpToAckFloor kChecksEachInterest"],
    "js-48": ["kPurgesUpToSequence kBoundsInitialPurge12", "kIndexVersion4 kBoundsInitialPurge14"],
    "js-49": ["oldest kPurgesUpToSequence"],
}
# The register has only what was measured, and the tools also warn of the releases in between.
MEASURED = {
    "js-99": ["kMisplacesTombstoneBlocks kPlacesTombstoneBlocks"],
    "js-1": ["kStrictRecovery never"],
    "js-11": ["kDefersSnapshot11 kSeries12", "kDefersSnapshot12 kKeepsUpdatedStreams"],
    "js-21": ["kStrictRecovery never"],
    "js-67": ["kTracksSources never"],
    "js-68": ["kRebuildsStaleIndex kKeepsIndexedEnd"],
    "js-69": ["kChecksEachInterest kKeepsDeadLetters12", "kIndexVersion4 kKeepsDeadLetters14"],
    "js-76": ["oldest kTracksSources"],
    "js-84": ["kStrictRecovery never"],
    "js-86": ["kDeleteFailedConsumers kDeleteFailedConsumersEnd"],
}


def constants() -> dict[str, release_ranges.Numbers]:
    found: dict[str, release_ranges.Numbers] = {"oldest": (2, 9, 0), "never": (3, 0, 0)}
    text = TABLE.read_text(encoding="utf-8")
    for name, value in re.findall(r"Releases? (k\w+) =([^;]*);", text):
        for suffix, (minor, patch) in zip(("", "End"), re.findall(r"Since\((\d+), (\d+)", value)):
            found[name + suffix] = (2, int(minor), int(patch))
    return found


def disagreements(defects: list[defect_pages.Defect]) -> Iterator[str]:
    """Each defect and release on which the analysis and the register contradict each other."""
    table = constants()
    register = {defect["id"]: defect for defect in defects}
    measured = {one.release for one in supplied_lists.read_all()}
    releases = [f"2.{minor}.{patch}" for minor in range(9, 20) for patch in range(30)]
    for name, pairs in (EXACT | MEASURED).items():
        for release in releases:
            predicted = any(table[first] <= release_ranges.numbers_of(release) < table[end]
                            for first, end in map(str.split, pairs))
            recorded = supplied_lists.has(register[name], release)
            if predicted != recorded and (recorded or name in EXACT or release in measured):
                yield f"{name} on {release}"
