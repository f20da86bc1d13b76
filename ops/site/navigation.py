"""Derives the site's navigation from the manual's index, so that no other file lists the pages."""

import posixpath
import re
from dataclasses import dataclass

# Zensical's form: each entry maps one title to a page or to further entries.
type Navigation = list[dict[str, str | Navigation]]

HEADING = re.compile(r"(#{2,6}) +(.+)")
ROW_OR_ITEM = re.compile(r" *(\||- |\d+\. )")
PAGE_LINK = re.compile(r"\[([^\]]+)\]\(([^):#\s]+\.md)\)")


@dataclass(frozen=True)
class _Entry:
    sections: tuple[str, ...]
    title: str
    page: str
    in_sentence: bool


def from_index(index: str, directory: str) -> Navigation:
    """Makes a section of each heading and of each table row, and an entry of each link to a whole page.

    A page appears once. If a sentence and a table or list both link to it, the table or list decides its place.
    """
    entries = _entries(index, directory)
    chosen: dict[str, _Entry] = {}
    for entry in sorted(entries, key=lambda entry: entry.in_sentence):
        chosen.setdefault(entry.page, entry)

    navigation: Navigation = []
    for entry in entries:
        if chosen[entry.page] is entry:
            _section(navigation, entry.sections).append({entry.title: entry.page})
    return navigation


def _entries(index: str, directory: str) -> list[_Entry]:
    entries = []
    headings: list[str] = []
    for line in index.splitlines():
        if heading := HEADING.fullmatch(line):
            headings = [*headings[: len(heading[1]) - 2], _title(heading[2])]
            continue
        sections = tuple(headings)
        if line.startswith("|"):
            first_cell = line.split("|")[1]
            if "](" not in first_cell:
                sections += (_title(first_cell),)
        for text, target in PAGE_LINK.findall(line):
            page = posixpath.normpath(posixpath.join(directory, target))
            entries.append(_Entry(sections, _title(text), page, not ROW_OR_ITEM.match(line)))
    return entries


def _section(navigation: Navigation, titles: tuple[str, ...]) -> Navigation:
    """Returns the entries of the section with this path, and creates the section if it is new."""
    if not titles:
        return navigation
    for entry in navigation:
        children = entry.get(titles[0])
        if isinstance(children, list):
            return _section(children, titles[1:])
    created: Navigation = []
    navigation.append({titles[0]: created})
    return _section(created, titles[1:])


def _title(text: str) -> str:
    """Capitalizes the first word, unless it is code or has capitals of its own, as "gRPC" has."""
    text = text.strip()
    if text.split(" ")[0].islower():
        text = text[0].upper() + text[1:]
    return text.replace("`", "").replace("*", "")
