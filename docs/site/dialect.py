"""Converts GitHub's Markdown, which the repository has, to that of MkDocs."""

import re
from collections.abc import Callable

CODE_BLOCK = re.compile(r"(^ *```.*?^ *```)", re.MULTILINE | re.DOTALL)
CODE_OR_LINK = re.compile(r"`[^`]*`|\]\(([^):#\s]+)(#[^)\s]*)?\)")
ITEM = re.compile(r" *(?:-|\d+\.) +")


def map_links(text: str, change: Callable[[str], str]) -> str:
    """Replaces the path of each relative link that is not within code."""
    def link(match: re.Match[str]) -> str:
        if match[1] is None:
            return match[0]
        return f"]({change(match[1])}{match[2] or ''})"

    parts = CODE_BLOCK.split(text)
    parts[::2] = [CODE_OR_LINK.sub(link, part) for part in parts[::2]]
    return "".join(parts)


def convert(text: str) -> str:
    """Rewrites what MkDocs would otherwise show wrongly, without a warning."""
    text = re.sub(r"(?m)^( *```\w+) (.+)", r'\1 title="\2"', text)
    text = re.sub(r"(?m)^\|.*", lambda row: unescape_code(row[0]), text)
    parts = CODE_BLOCK.split(text)
    # A line that begins with a map of Erlang is no heading.
    parts[::2] = [part.replace("\n#{", " #{") for part in parts[::2]]
    return indent_lists("".join(parts))


def unescape_code(row: str) -> str:
    return re.sub(r"`[^`]*`", lambda code: code[0].replace(r"\|", "|"), row)


def indent_lists(text: str) -> str:
    """Gives each level four spaces, and each item an empty line before it."""
    lines = []
    columns: list[int] = []  # where the content of each open item begins
    in_code = False
    for line in text.splitlines():
        item = None if in_code else ITEM.match(line)
        if line.strip() and not in_code:
            indent = len(line) - len(line.lstrip())
            columns = [column for column in columns if column <= indent]
        if columns and line.strip():
            line = "    " * len(columns) + line[columns[-1]:]
        if item:
            lines.append("")
            columns.append(item.end())
        if line.lstrip().startswith("```"):
            in_code = not in_code
        lines.append(line)
    return "\n".join(lines) + "\n"
