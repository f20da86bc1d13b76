"""Computes what the scripts in .ci may skip. See docs/design/testing.md#what-the-gate-remembers."""

import argparse
import os
import re
import subprocess
import sys
from pathlib import Path

import selection
from checkout import SHARED_SCRIPTS, Checkout
from record import Record, class_key
from sources import Sources

SELECTIONS = {"release": selection.for_release, "patch": selection.for_patch, "changes": selection.of_changes}
CLASS_PREFIX = "io.triadmq."


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=".ci/record", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("directory", help="print the record's directory")
    key = commands.add_parser("key", help="print a hash of some files")
    key.add_argument("inputs", nargs="+", help="a set of files, a path, or a test class with the sources that it uses")
    begin = commands.add_parser("begin", help="prepare a test run, and print the classes that it must run")
    begin.add_argument("tier")
    begin.add_argument(
        "--settings", required=True, help="the JDK and the options; a pass counts only for the same text"
    )
    begin.add_argument("--select", nargs=2, metavar=("|".join(SELECTIONS), "COMMIT"), help="default: all classes")
    begin.add_argument("--matching", default=".*", metavar="REGEX", help="only classes whose whole name matches")
    begin.add_argument("--tagged", metavar="TAG", help="only classes that can have this tag, also by inheritance")
    begin.add_argument("--skip-passed", action="store_true")
    commands.add_parser("collect", help="record the results of the last test run")
    times = commands.add_parser("times", help="print the seconds of each class, the slowest first")
    times.add_argument("tier", help="default, system, release or outbox")
    return parser.parse_args()


def record_directory() -> Path:
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    return Path(os.environ.get("TRIAD_GATE_RECORD") or cache / "triadmq/gate").absolute()


def key_of(checkout: Checkout, inputs: list[str]) -> str:
    classes = [name for name in inputs if name.startswith(CLASS_PREFIX)]
    paths = [path for name in inputs if name not in classes for path in checkout.select(name)]
    if classes:
        sources = Sources(checkout)
        paths += [used.path for name in classes for source in sources.named(name) for used in sources.used_by(source)]
    if "product" in inputs:
        paths += [path for path in checkout.paths if path in SHARED_SCRIPTS]
    return checkout.digest(paths)


def begin(checkout: Checkout, record: Record, arguments: argparse.Namespace) -> list[str]:
    sources = Sources(checkout)
    record.collect(sources)
    tests = sources.tests
    if arguments.select:
        name, commit = arguments.select
        tests = SELECTIONS[name](sources, checkout.changed_since(commit))
    tests = [test for test in tests if re.fullmatch(arguments.matching, test.class_name)]
    if arguments.tagged:
        tests = [test for test in tests if sources.may_have_tag(test, arguments.tagged)]
    if arguments.skip_passed:
        tests = [t for t in tests if not record.has_passed(class_key(sources, arguments.settings, t.class_name))]
    record.begin(sources, arguments.tier, arguments.settings, tests)
    return [test.class_name for test in tests]


def run(arguments: argparse.Namespace) -> list[str]:
    """Returns the lines to print."""
    root = Path.cwd()
    record = Record(record_directory(), root / "target/test-run")
    match arguments.command:
        case "directory":
            return [str(record_directory())]
        case "key":
            return [key_of(Checkout(root), arguments.inputs)]
        case "begin":
            return begin(Checkout(root), record, arguments)
        case "collect":
            record.collect(Sources(Checkout(root)))
            return []
        case _:
            return [f"{seconds:7.1f} {name}" for seconds, name in record.times(arguments.tier)]


try:
    sys.stdout.writelines(line + "\n" for line in run(parse_arguments()))
except (LookupError, subprocess.CalledProcessError) as error:
    sys.exit(f".ci/record: {error}")
