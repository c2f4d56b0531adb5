"""Finds the examples in a page of the manual, and compares them with what the programs do.

A session is an indented block that begins with `$ `. A line with `> ` continues a command, and the
other lines are its output. There, `...` stands for any text within a line, or by itself for any
number of lines. A command must exit with 0, unless `$ echo $?` follows and shows another code.

The word `N` stands for any count. Use it where a count depends on timing, as that of known defects
does, or on the sample of `--quick`. In such an example, the widths of columns are not compared, a
plural may be a singular, and the last cell of a row may be empty.
"""
import dataclasses
import re
import shlex
from collections.abc import Iterator
from typing import Any

# The examples show Debian 12's nats-server. The output of another release is not compared.
SHOWN_RELEASE = "2.9.10"
# Other tests make these long runs anyway, and compare their output with the manual.
DEMO = "atrest run --target nats-server --quick 'jetstream/*'"
MAIN_ROWS = ("atrest run plaintext-store cipher-switch wrong-key raft-logs --quick "
             "--target nats-server")
SESSION = re.compile(r"^    \$ .*\n(?:\n*    .*\n)*", re.MULTILINE)
CALL = re.compile(r"^    (?:\$ )?atrest +([a-z](?:.*\\\n)*.*)|`atrest\s+([a-z][^`]*)`",
                  re.MULTILINE)
COUNT = re.compile(r"\bN\b")


def pattern_of(line: str, has_counts: bool) -> str:
    """The regular expression for a line of an example's output."""
    pattern = ".*".join(map(re.escape, line.split("...")))
    if not has_counts:
        return pattern
    pattern = re.sub(r"(?:\\ )+", " +", pattern)
    pattern = re.sub(r"(\bN(?: \+[a-z]+){1,2})s\b", r"\1s?", pattern)
    pattern = re.sub(r" \+(N|\.\*)$", r"(?: +\1)?", pattern)
    return COUNT.sub(r"[0-9][0-9,]*", pattern)


@dataclasses.dataclass
class Command:
    text: str
    output: list[str] = dataclasses.field(default_factory=list)
    exit_code: int = 0

    def shows(self, output: str) -> bool:
        """Whether the page shows this output."""
        lines = [line.rstrip() for line in output.splitlines()]
        positions = {0}  # the numbers of lines that the page's lines so far can stand for
        for shown in self.output:
            if shown.strip() == "...":
                positions = set(range(min(positions), len(lines) + 1))
                continue
            pattern = pattern_of(shown, has_counts=any(map(COUNT.search, self.output)))
            positions = {at + 1 for at in positions
                         if at < len(lines) and re.fullmatch(pattern, lines[at])}
            if not positions:
                return False
        return len(lines) in positions


def commands_in(page: str) -> list[Command]:
    """The commands of all sessions, in order."""
    commands: list[Command] = []
    lines = (line[4:] for session in SESSION.findall(page) for line in session.splitlines())
    for line in lines:
        if line == "$ echo $?":
            commands[-1].exit_code = int(next(lines))
        elif line.startswith("$ "):
            commands.append(Command(line[2:]))
        elif line.startswith("> ") and not commands[-1].output:
            commands[-1].text += "\n" + line[2:]
        else:
            commands[-1].output.append(line)
    return commands


def calls_in(page: str) -> list[list[str]]:
    """The arguments of each call of atrest, in a block or within a sentence."""
    return [shlex.split(block or inline, comments=True) for block, inline in CALL.findall(page)]


def mistakes_in(call: list[str], table: Any) -> Iterator[str]:
    """What the help does not offer in a call. `table` is the output of `atrest --options-json`."""
    verb = next((verb for verb in table["verbs"] if verb["name"] == call[0]), None)
    if verb is None:
        yield f"there is no command {call[0]}"
        return
    options = {name: option for option in verb["options"] for name in option["names"]}
    for word, value in zip(call, [*call[1:], None]):
        if word == "--":
            return
        if not word.startswith("--"):
            continue
        option = options.get(word.partition("=")[0])
        if option is None:
            yield f"{call[0]} has no option {word}"
        elif value and "=" not in word and "choices" in option:
            if value.lower() not in map(str.lower, option["choices"]):
                yield f"{word} does not take {value}"
