"""Prepares the input of Zensical: the pages, the files that they link to, the Javadoc and the navigation.

The site has the layout of the repository. So a path that the product prints is also the address of its page, with
.html for .md. A linked source file or directory gets a page of its own, so that the site needs no code host.
"""

import argparse
import json
import os
import re
import shutil
import sys
import zipfile
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

import dialect
import navigation

HERE = Path(__file__).parent
INDEX = Path("docs/README.md")
LOGO = Path("ops/src/main/resources/io/triadmq/ops/console/web/logo.svg")
IMAGE_SUFFIXES = {".png", ".svg", ".jpg", ".gif"}
BUILD_OUTPUT = {"target", "node_modules", "__pycache__"}
# The languages whose name in Pygments differs from the suffix of their files.
LANGUAGES = {".gradle": "groovy", ".yml": "yaml", ".conf": "properties", "": "text"}
JAVADOC = {
    "Client": "triadmq-client",
    "Spring Boot starter": "triadmq-spring-boot-starter",
    "Testkit": "triadmq-testkit",
}


class Pages:
    """Writes pages, and everything that their links reach. All paths are relative to the checkout."""

    def __init__(self, checkout: Path, destination: Path) -> None:
        self.broken_links: list[str] = []
        self._checkout = checkout.resolve()
        self._destination = destination
        self._staged: dict[Path, Path] = {}
        self._unwritten_pages: list[Path] = []

    def add(self, path: Path) -> None:
        """Stages a page. A list holds the linked pages, because recursion through them would overflow the stack."""
        self._stage(path)
        while self._unwritten_pages:
            self._write_page(self._unwritten_pages.pop())

    def _stage(self, path: Path) -> Path:
        """Stages a file or directory once, and returns the path of the staged file."""
        source = self._checkout / path
        if (source / "README.md").is_file():
            return self._stage(path / "README.md")
        if path in self._staged:
            return self._staged[path]

        if path.suffix in IMAGE_SUFFIXES:
            self._staged[path] = path
            shutil.copyfile(source, self._output(path))
        elif path.suffix == ".md":
            self._staged[path] = path
            self._unwritten_pages.append(path)
        elif source.is_dir():
            self._staged[path] = path / "index.md"
            self._write_listing(path)
        else:
            self._staged[path] = path.with_name(path.name.lstrip(".") + ".md")
            self._write_source(path)
        return self._staged[path]

    def _write_page(self, path: Path) -> None:
        text = (self._checkout / path).read_text(encoding="utf-8")
        text = dialect.replace_link_targets(text, lambda target: self._follow(path, target))
        front_matter = {"language": "zh" if "zh-CN" in str(path) else "en", "diagrams": "```mermaid" in text}
        self._write(path, front_matter, dialect.to_python_markdown(text))

    def _write_source(self, path: Path) -> None:
        code = (self._checkout / path).read_text(encoding="utf-8").rstrip()
        longest_fence = max(map(len, re.findall("`+", code)), default=0)
        fence = "`" * max(3, longest_fence + 1)
        language = LANGUAGES.get(path.suffix, path.suffix[1:])
        self._write_appendix(path, f"{fence}{language}\n{code}\n{fence}")

    def _write_listing(self, path: Path) -> None:
        items = []
        for child in sorted((self._checkout / path).iterdir()):
            if child.name.startswith(".") or child.name in BUILD_OUTPUT:
                continue
            if child.is_dir():
                items.append(f"- `{child.name}/`")
            else:
                items.append(f"- [`{child.name}`]({quote(self._stage(path / child.name).name)})")
        self._write_appendix(path, "\n".join(items))

    def _write_appendix(self, path: Path, body: str) -> None:
        """Source code would crowd the manual out of the search results."""
        front_matter = {"title": path.name, "search": {"exclude": True}, "hide": ["toc"]}
        self._write(self._staged[path], front_matter, f"# `{path.name}`\n\nIn the repository: `{path}`\n\n{body}\n")

    def _follow(self, page: Path, target: str) -> str:
        """Stages the target of a link, and returns the link to the staged file. Zensical checks the anchor."""
        url = urlsplit(target)
        if url.scheme or not url.path:
            return target
        source = (self._checkout / page.parent / unquote(url.path)).resolve()
        if not source.exists() or not source.is_relative_to(self._checkout):
            self.broken_links.append(f"{page}: the link {target} leads to no file of the repository")
            return target
        link = quote(os.path.relpath(self._stage(source.relative_to(self._checkout)), page.parent))
        return f"{link}#{url.fragment}" if url.fragment else link

    def _write(self, path: Path, front_matter: object, text: str) -> None:
        # JSON is valid YAML.
        self._output(path).write_text(f"---\n{json.dumps(front_matter)}\n---\n\n{text}", encoding="utf-8")

    def _output(self, path: Path) -> Path:
        output = self._destination / path
        output.parent.mkdir(parents=True, exist_ok=True)
        return output


def unpack_javadoc(repository: Path, destination: Path) -> navigation.Navigation:
    entries: navigation.Navigation = []
    for title, artifact in JAVADOC.items():
        jars = list(repository.glob(f"io/triadmq/{artifact}/*/*-javadoc.jar"))
        if len(jars) != 1:
            sys.exit(f"expected one Javadoc jar of {artifact} in {repository}, but found {len(jars)}")
        with zipfile.ZipFile(jars[0]) as jar:
            # Zensical would make pages of the licence texts that end in .md.
            for name in jar.namelist():
                extracted = Path(jar.extract(name, destination / "javadoc" / artifact))
                if extracted.suffix == ".md":
                    extracted.rename(extracted.with_suffix(".txt"))
        repair_javadoc(destination / "javadoc" / artifact)
        entries.append({title: f"javadoc/{artifact}/index.html"})
    return entries


def repair_javadoc(directory: Path) -> None:
    """Maven runs Javadoc with --no-fonts, but the stylesheet still imports them."""
    file = directory / "resource-files/stylesheet.css"
    if file.is_file():
        text = file.read_text(encoding="utf-8")
        file.write_text(text.replace("@import url('fonts/dejavu.css');", ""), encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("work", type=Path, help="the directory that receives zensical.yml and the pages")
    parser.add_argument("--javadoc", type=Path, help="a Maven repository with the Javadoc jars")
    arguments = parser.parse_args()
    checkout: Path = arguments.checkout
    work: Path = arguments.work
    destination = work / "pages"

    pages = Pages(checkout, destination)
    for page in [checkout / "README.md", *sorted(checkout.glob("docs/**/*.md"))]:
        pages.add(page.relative_to(checkout))
    if pages.broken_links:
        sys.exit("\n".join(pages.broken_links))

    entries: navigation.Navigation = [{"Home": "README.md"}, {"The manual": str(INDEX)}]
    entries += navigation.from_index((checkout / INDEX).read_text(encoding="utf-8"), str(INDEX.parent))
    if arguments.javadoc:
        entries.append({"Javadoc": unpack_javadoc(arguments.javadoc, destination)})

    (destination / "assets").mkdir()
    shutil.copy(checkout / LOGO, destination / "assets")
    shutil.copy(HERE / "site.css", destination / "assets")
    shutil.copytree(HERE / "overrides", work / "overrides")
    settings = (HERE / "zensical.yml").read_text(encoding="utf-8")
    (work / "zensical.yml").write_text(f"{settings}\nnav: {json.dumps(entries)}\n", encoding="utf-8")


if __name__ == "__main__":
    main()
