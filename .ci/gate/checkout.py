"""The files of a checkout, sorted by what they can affect."""

import hashlib
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path

# These scripts install the tools and start every test. The other scripts of .ci affect only the parts that name them.
SHARED_SCRIPTS = (".ci/install", ".ci/sdks", ".ci/steps.sh", ".ci/remember.sh", ".ci/parts.sh")
NEVER_SHIPPED = (".ci/", ".github/", "bench/", "tests/")


def is_manual(path: str) -> bool:
    return path.startswith("docs/") or (path.endswith(".md") and "/src/" not in path)


def is_test_source(path: str) -> bool:
    return "/src/test/java/" in path


def is_script(path: str) -> bool:
    """Whether only a part or a test that names this file can depend on it."""
    return path.startswith((".ci/", ".github/")) and path not in SHARED_SCRIPTS


def is_product(path: str) -> bool:
    """Whether the file goes into the servers, the clients, the chaos harness or their archive."""
    return not (is_manual(path) or "/src/test/" in path or path.startswith(NEVER_SHIPPED))


FILE_SETS: dict[str, Callable[[str], bool]] = {
    "everything": lambda path: True,
    "manual": is_manual,
    "code": lambda path: not is_manual(path),
    "product": is_product,
    "java": lambda path: path.endswith((".java", "pom.xml")) or path.startswith(".mvn/"),
}


class Checkout:
    """The files as they are on disk, with uncommitted changes. Files that git ignores do not count."""

    def __init__(self, root: Path) -> None:
        self.root = root
        listed = self._git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
        self.paths = sorted({path for path in listed if (root / path).is_file()})
        self._digests: dict[str, str] = {}

    def select(self, name: str) -> list[str]:
        """Returns the files of a set in FILE_SETS, or one file, or the files of a directory."""
        if name in FILE_SETS:
            return [path for path in self.paths if FILE_SETS[name](path)]
        found = [path for path in self.paths if path == name or path.startswith(name + "/")]
        if not found:
            raise LookupError(f"the input {name} is neither in the checkout nor one of {', '.join(FILE_SETS)}")
        return found

    def text(self, path: str) -> str:
        return (self.root / path).read_text(encoding="utf-8", errors="replace")

    def digest(self, paths: Iterable[str]) -> str:
        """Returns a hash of the names, the contents and the execute permissions of these files."""
        return digest_of(f"{path} {self._file_digest(path)}" for path in sorted(set(paths)))

    def changed_since(self, commit: str) -> list[str]:
        """Returns the added, changed and deleted files, without those in which only the project's version differs."""
        tracked = self._git("diff", "-z", "--name-only", "--no-renames", commit, "--")
        untracked = self._git("ls-files", "-z", "--others", "--exclude-standard")
        old_version = project_version(self._git("show", f"{commit}:pom.xml"))
        new_version = project_version(self.text("pom.xml"))
        existed = set(self._git("ls-tree", "-z", "-r", "--name-only", commit).split("\0"))

        def has_only_a_new_version(path: str) -> bool:
            if old_version == new_version or path not in existed or path not in self.paths:
                return False
            old_text = self._git("show", f"{commit}:{path}")
            return old_text.replace(old_version, new_version) == self.text(path)

        return [path for path in (tracked + untracked).split("\0") if path and not has_only_a_new_version(path)]

    def _file_digest(self, path: str) -> str:
        if path not in self._digests:
            file = self.root / path
            self._digests[path] = f"{hashlib.sha256(file.read_bytes()).hexdigest()} {file.stat().st_mode & 0o100}"
        return self._digests[path]

    def _git(self, *arguments: str) -> str:
        return subprocess.run(
            ["git", *arguments], cwd=self.root, check=True, stdout=subprocess.PIPE, encoding="utf-8", errors="replace"
        ).stdout


def project_version(pom: str) -> str:
    """The root POM has no parent, so its first version is its own."""
    return pom.partition("<version>")[2].partition("<")[0]


def digest_of(lines: Iterable[str]) -> str:
    return hashlib.sha256("\n".join(lines).encode()).hexdigest()
