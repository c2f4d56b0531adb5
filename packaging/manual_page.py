"""Manual pages, made of the options of a program.

An option table is what the program prints with --options-json,
see harness/base/options/options_json.h.
"""
import re
from typing import Any

Table = dict[str, Any]


def escaped(text: str) -> str:
    """As it has to stand in a page: no character of it is a command."""
    text = text.replace("\\", "\\e").replace("-", "\\-")
    return "\n".join("\\&" + line if line.startswith((".", "'")) else line
                     for line in text.split("\n"))


def verbatim(text: str) -> str:
    return f".nf\n{escaped(text.strip(chr(10)))}\n.fi\n"


def paragraphs(text: str) -> str:
    """Paragraphs that are separated by empty lines, to be filled by the formatter."""
    return "".join(f".PP\n{escaped(' '.join(part.split()))}\n"
                   for part in text.split("\n\n") if part)


def title(name: str, version: str, about: str) -> str:
    # A page that is made of the same input is the same page: no date.
    return (f'.TH {escaped(name.upper())} 1 "" "atrest {escaped(version)}" "User Commands"\n'
            f".SH NAME\n{escaped(name)} \\- {escaped(about)}\n")


def is_argument(option: Table) -> bool:
    return not option["names"][0].startswith("-")


def value_of(option: Table) -> str:
    """What stands behind the option on a command line; "" for a flag."""
    if not option["takes"]:
        return ""
    kind = "NUMBER" if re.match(r"U?INT|FLOAT", option["type"]) else option["type"]
    return "|".join(option.get("choices", [])) or kind


def option_entry(option: Table) -> str:
    names = ", ".join(f"\\fB{escaped(name)}\\fR" for name in option["names"])
    value = "" if is_argument(option) else value_of(option)
    text = escaped(" ".join(option["help"].split()))
    if option.get("default"):
        text += f" (default: {escaped(option['default'])})"
    if option.get("required"):
        text += " (required)"
    return f".TP\n{names}{f' {chr(92)}fI{escaped(value)}{chr(92)}fR' if value else ''}\n{text}\n"


def grouped_options(verb: Table) -> str:
    """The options of a verb under the headings of its help."""
    groups = {"Arguments": "", "Options": ""}
    for option in verb["options"]:
        if "--help" not in option["names"]:
            heading = "Arguments" if is_argument(option) else option["group"]
            groups[heading] = groups.get(heading, "") + option_entry(option)
    return "".join(f".PP\n\\fI{escaped(heading)}:\\fR\n{entries}"
                   for heading, entries in groups.items() if entries)


def synopsis(command: str, table: Table) -> str:
    words = [f".B {escaped(command)}\n[\\fIOPTION\\fR]..."]
    for option in table["options"]:
        if is_argument(option):
            name = f"\\fI{escaped(option['names'][0].upper())}\\fR"
            name += "..." if option["takes"] > 1 else ""
            words.append(name if option.get("required") else f"[{name}]")
    return " ".join(words) + "\n"


def page(table: Table, version: str) -> str:
    """The page of a program and all its verbs."""
    name = table["name"]
    text = title(name, version, re.sub(rf"^{re.escape(name)}: ", "", table["about"]))
    text += ".SH SYNOPSIS\n"
    if table["verbs"]:
        text += f".B {escaped(name)}\n\\fICOMMAND\\fR [\\fIOPTION\\fR]...\n"
    else:
        text += synopsis(name, table)
    text += ".SH DESCRIPTION\n" + paragraphs(table["details"])
    text += ".SH OPTIONS\n" + "".join(map(option_entry, table["options"]))
    group = None
    for verb in table["verbs"]:
        if verb["group"] != group:
            group = verb["group"]
            text += f".SH {escaped(group.upper())}\n"
        text += f".SS {escaped(verb['name'])}\n{escaped(verb['about'])}.\n.PP\n"
        text += synopsis(f"{name} {verb['name']}", verb) + paragraphs(verb["details"])
        text += grouped_options(verb)
        if verb["footer"] != table["footer"]:
            text += ".PP\n" + verbatim(verb["footer"])
    if table["footer"]:
        text += ".SH NOTES\n" + verbatim(table["footer"])
    return text


def page_of_usage(name: str, about: str, usage: str, version: str) -> str:
    """The page of a program whose own help has all there is to say, as it prints it."""
    return title(name, version, about) + ".SH DESCRIPTION\n" + verbatim(usage)
