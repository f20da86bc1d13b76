"""Finds the test classes of a checkout, and the files on which the result of each class depends."""

import re
from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property

from checkout import Checkout, digest_of, is_manual, is_script, is_test_source

# The names that the root POM gives to Surefire.
TEST_SUFFIXES = ("Test", "IT", "Properties")
LITERAL_OR_COMMENT = re.compile(
    r'"""(?:\\.|[^\\])*?"""|"(?:\\.|[^"\\])*"|\'(?:\\.|[^\'\\])*\'|//[^\n]*|/\*.*?\*/', re.DOTALL
)
TOP_LEVEL_TYPE = re.compile(r"^(?:[a-z-]+ )*(?:class|@?interface|enum|record) (\w+)", re.MULTILINE)
QUALIFIED_NAME = re.compile(r"\b(?:[a-z]\w*\.)+[A-Z]\w*")
SIMPLE_NAME = re.compile(r"\b[A-Z]\w*")
# A test reads a file through a literal without blanks. A sentence that names a page is an expected message.
MANUAL_PATH = re.compile(r'"[\w./-]*(?:\bdocs\b[\w./%-]*|\.md)"')
SCRIPT_PATH = re.compile(r'"[\w./-]*\.(?:ci|github)\b[\w./-]*"')
# Its rules also read the sources of all tests.
HOUSE_RULES = "tests/house-rules"


@dataclass(frozen=True)
class Source:
    """A Java file below src/test/java."""

    path: str
    code: str
    """The text without its comments."""

    @property
    def module(self) -> str:
        return self.path.partition("/src/test/java/")[0]

    @property
    def class_name(self) -> str:
        return self.path.partition("/src/test/java/")[2].removesuffix(".java").replace("/", ".")

    @property
    def package(self) -> str:
        return self.class_name.rpartition(".")[0]

    @property
    def is_test(self) -> bool:
        return self.class_name.endswith(TEST_SUFFIXES)

    @cached_property
    def names_the_manual(self) -> bool:
        return MANUAL_PATH.search(self.code) is not None

    @cached_property
    def names_a_script(self) -> bool:
        return SCRIPT_PATH.search(self.code) is not None


class Sources:
    """The test sources of all modules, and their references to each other."""

    def __init__(self, checkout: Checkout) -> None:
        self._checkout = checkout
        self._all = [
            Source(path, without_comments(checkout.text(path)))
            for path in checkout.paths
            if is_test_source(path) and path.endswith(".java")
        ]
        self.tests = [source for source in self._all if source.is_test]
        self._declaring: dict[str, list[Source]] = defaultdict(list)
        for source in self._all:
            for name in TOP_LEVEL_TYPE.findall(source.code):
                self._declaring[f"{source.package}.{name}"].append(source)
        self._references: dict[str, list[Source]] = {}
        self._shared_digests: dict[str, str] = {}

    def named(self, class_name: str) -> list[Source]:
        """Returns the source of a class, or the sources of PACKAGE.* and of the packages below it."""
        if class_name.endswith(".*"):
            found = [source for source in self._all if source.class_name.startswith(class_name[:-1])]
        else:
            found = self._declaring.get(class_name, [])
        if not found:
            raise LookupError(f"no test source declares {class_name}")
        return found

    def used_by(self, start: Source) -> list[Source]:
        """Returns this source, and every test source that it names directly or through others."""
        reached = {start.path: start}
        unread = [start]
        while unread:
            for source in self._referenced_by(unread.pop()):
                if source.path not in reached:
                    reached[source.path] = source
                    unread.append(source)
        return list(reached.values())

    def may_have_tag(self, test: Source, tag: str) -> bool:
        return any(f'Tag("{tag}")' in source.code for source in self.used_by(test))

    def digest(self, test: Source) -> str:
        """Returns a hash of the files that can change the result of a test class.

        Every class depends on all files but the manual, the scripts of .ci and the sources of tests. Of these sources,
        it depends on those that it names, and on every fixture of its module, because JUnit and Spring can find a
        fixture that nothing names. A class that reads the manual depends on all files, because pages link to sources.
        """
        used = self.used_by(test)
        if any(source.names_the_manual for source in used):
            shared = "everything"
        elif test.module == HOUSE_RULES or any(source.names_a_script for source in used):
            shared = "code"
        else:
            shared = test.module + "/"
        if shared not in self._shared_digests:
            files = self._shared_files(test.module) if shared.endswith("/") else self._checkout.select(shared)
            self._shared_digests[shared] = self._checkout.digest(files)
        return digest_of([self._shared_digests[shared], self._checkout.digest(source.path for source in used)])

    def _shared_files(self, module: str) -> list[str]:
        fixtures = [source.path for source in self._all if source.module == module and not source.is_test]
        others = [path for path in self._checkout.paths if not (is_test_source(path) and path.endswith(".java"))]
        return fixtures + [path for path in others if not (is_manual(path) or is_script(path))]

    def _referenced_by(self, source: Source) -> list[Source]:
        if source.path not in self._references:
            names = set(QUALIFIED_NAME.findall(source.code))
            names.update(f"{source.package}.{name}" for name in SIMPLE_NAME.findall(source.code))
            self._references[source.path] = [found for name in names for found in self._declaring.get(name, [])]
        return self._references[source.path]


def without_comments(java: str) -> str:
    return LITERAL_OR_COMMENT.sub(lambda match: " " if match[0].startswith("/") else match[0], java)
