"""Completion of a program's command line by bash, zsh and fish, made of its options.

An option table is what the program prints with --options-json,
see harness/base/options/options_json.h.
"""
import re
import shlex
from typing import Any

Table = dict[str, Any]

NUMBER = re.compile(r"U?INT|FLOAT")

BASH = """\
# Completion of {name} by bash.
{function}() {{
  local word=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD - 1]}} verb= words= i
  for ((i = 1; i < COMP_CWORD; ++i)); do
    case ${{COMP_WORDS[i]}} in {verbs}) verb=${{COMP_WORDS[i]}}; break ;; esac
  done
  COMPREPLY=()
  case $verb:$before in
{values}  esac
  if [[ -z $words ]]; then
    [[ $word == -* || ( -z $verb && -n "{has_verbs}" ) ]] || return 0  # files, by default
    case $verb in
{options}    esac
  fi
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
}}
complete -o bashdefault -o default -F {function} {name}
"""


def function_name(table: Table) -> str:
    return "_" + re.sub(r"\W", "_", table["name"])


def dashed(table: Table) -> list[str]:
    return [name for option in table["options"] for name in option["names"]
            if name.startswith("-")]


def levels(table: Table) -> list[tuple[str, Table]]:
    """The program itself, called "", and its verbs."""
    return [("", table)] + [(verb["name"], verb) for verb in table["verbs"]]


def bash(table: Table) -> str:
    values = ""
    options = ""
    for verb, level in levels(table):
        first = [] if verb else [one["name"] for one in table["verbs"]]
        words = " ".join(first + dashed(level))
        options += f"      {shlex.quote(verb)}) words={shlex.quote(words)} ;;\n"
        for option in level["options"]:
            names = [name for name in option["names"] if name.startswith("-")]
            if not names or not option["takes"]:
                continue
            pattern = "|".join(f"{verb}:{name}" for name in names)
            if option.get("choices"):
                act = f"words={shlex.quote(' '.join(option['choices']))}"
            elif NUMBER.match(option["type"]):
                act = "compopt +o default +o bashdefault; return 0"
            else:
                act = "return 0"
            values += f"    {pattern}) {act} ;;\n"
    verbs = "|".join(verb["name"] for verb in table["verbs"])
    return BASH.format(name=table["name"], function=function_name(table), verbs=verbs or "''",
                       has_verbs="yes" if verbs else "", values=values, options=options)


def zsh_text(text: str) -> str:
    """A description inside the brackets of _arguments or behind a colon of _describe."""
    return re.sub(r"([\\\[\]:])", r"\\\1", " ".join(text.split()))


def zsh_arguments(table: Table) -> str:
    specs = []
    for option in table["options"]:
        choices = " ".join(option.get("choices", []))
        action = f"({choices})" if choices else "_files"
        if NUMBER.match(option["type"]) and not choices:
            action = " "
        names = [name for name in option["names"] if name.startswith("-")]
        value = f":value:{action}" if option["takes"] else ""
        many = "*" if option["takes"] > 1 else ""
        for name in names:
            specs.append(f"{many}{name}[{zsh_text(option['help'])}]{value}")
        if not names:
            specs.append(f"*:{zsh_text(option['names'][0])}:_files")
    return "_arguments " + " ".join(shlex.quote(spec) for spec in specs)


def zsh(table: Table) -> str:
    text = f"#compdef {table['name']}\n"
    if not table["verbs"]:
        return text + zsh_arguments(table) + "\n"
    verbs = " ".join(shlex.quote(f"{verb['name']}:{zsh_text(verb['about'])}")
                     for verb in table["verbs"])
    text += ("local context state line\n"
             "_arguments -C '1:verb:->verb' '*::argument:->rest'\n"
             "case $state in\n"
             f"  verb) local -a verbs=({verbs}); _describe verb verbs ;;\n"
             "  rest) case $words[1] in\n")
    for verb in table["verbs"]:
        text += f"    {verb['name']}) {zsh_arguments(verb)} ;;\n"
    return text + "  esac ;;\nesac\n"


def fish(table: Table) -> str:
    name = table["name"]
    text = ""
    for verb, level in levels(table):
        when = f"-n '__fish_seen_subcommand_from {verb}' " if verb else ""
        if not verb and table["verbs"]:
            when = "-n __fish_use_subcommand "
            for one in table["verbs"]:
                text += (f"complete -c {name} {when}-f -a {one['name']} "
                         f"-d {fish_quoted(one['about'])}\n")
        for option in level["options"]:
            names = [fish_name(one) for one in option["names"] if one.startswith("-")]
            if not names:
                continue
            value = " -r" if option["takes"] else ""
            if option.get("choices"):
                value = f" -x -a {fish_quoted(' '.join(option['choices']))}"
            elif value and NUMBER.match(option["type"]):
                value = " -x"
            text += (f"complete -c {name} {when}{' '.join(names)}{value} "
                     f"-d {fish_quoted(option['help'])}\n")
    return text


def fish_name(name: str) -> str:
    if name.startswith("--"):
        return f"-l {name[2:]}"
    return f"-s {name[1:]}" if len(name) == 2 else f"-o {name[1:]}"


def fish_quoted(text: str) -> str:
    return "'" + " ".join(text.split()).replace("\\", "\\\\").replace("'", "\\'") + "'"
