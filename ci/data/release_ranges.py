"""The releases that have a defect, as the member `releases` of scenarios/defects.json gives them.

A range is one release ("2.9.10"), two that are both included ("2.12.15..2.14.5"), or a release and
all later ones ("2.15.1.."). harness/conformance/cases/suite/release.h reads the same notation.
"""
import functools
import re

Numbers = tuple[int, ...]
RANGE = re.compile(r"(\d+\.\d+\.\d+)(\.\.(\d+\.\d+\.\d+)?)?")


@functools.cache
def numbers_of(release: str) -> Numbers:
    """A suffix such as "-RC.1" does not count."""
    return tuple(int(number) for number in re.findall(r"\d+", release)[:3])


def ends_of(text: str) -> tuple[str, str | None]:
    """The first and the last release of a range. An open range has no last one."""
    match = RANGE.fullmatch(text)
    if not match or (match[3] and numbers_of(match[3]) < numbers_of(match[1])):
        raise ValueError(f"{text} is not a range of releases")
    return match[1], match[3] if match[2] else match[1]


def contains(ranges: list[str], release: str) -> bool:
    return any(numbers_of(first) <= numbers_of(release) <= numbers_of(last or release)
               for first, last in map(ends_of, ranges))


def in_words(ranges: list[str], condition: str = "") -> str:
    words = ", ".join(first if first == last else f"{first} to {last}" if last
                      else f"{first} and later" for first, last in map(ends_of, ranges))
    return f"{words} ({condition})" if condition else words


def _text_of(first: str, last: str | None) -> str:
    return first if first == last else f"{first}..{last or ''}"


def _neighbours(release: str, measured: list[str]) -> tuple[str | None, str | None]:
    own = numbers_of(release)
    return (max((one for one in measured if numbers_of(one) < own), key=numbers_of, default=None),
            min((one for one in measured if numbers_of(one) > own), key=numbers_of, default=None))


def including(ranges: list[str], release: str, measured: list[str]) -> list[str]:
    """Adds a release, and joins it to the ranges that have its measured neighbours."""
    if contains(ranges, release):
        return ranges
    before, after = _neighbours(release, measured)
    first, last = release, release if after else None
    kept = []
    for text in ranges:
        start, end = ends_of(text)
        is_earlier = numbers_of(start) < numbers_of(release)
        if is_earlier and before and contains([text], before):
            first = start
        elif not is_earlier and (not after or contains([text], after)):
            last = end if after else None
        else:
            kept.append(text)
    return sorted([*kept, _text_of(first, last)], key=numbers_of)


def excluding(ranges: list[str], release: str, measured: list[str]) -> list[str]:
    """Removes a release, and the unmeasured ones between it and its measured neighbours."""
    before, after = _neighbours(release, measured)
    kept = []
    for text in ranges:
        if not contains([text], release):
            kept.append(text)
            continue
        first, last = ends_of(text)
        if before and contains([text], before):
            kept.append(_text_of(first, before))
        if after and contains([text], after):
            kept.append(_text_of(after, last))
    return kept
