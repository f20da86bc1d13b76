"""Runs the real scripts of the record in a small repository. A shell script stands in for Maven and its test JVMs."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import selection
from checkout import Checkout
from sources import Sources

SCRIPTS = Path(__file__).resolve().parents[1]
BROKER_CLASS = "broker/src/main/java/io/triadmq/Broker.java"
BROKER_TESTS = "broker/src/test/java/io/triadmq/"
FILES = {
    ".gitignore": "target/\n",
    "pom.xml": "<version>1.0.0</version>",
    "broker/pom.xml": "<version>1.0.0</version>",
    "docs/README.md": "# A page\n",
    BROKER_CLASS: "class Broker {}",
    BROKER_TESTS + "Fixture.java": "final class Fixture {}",
    BROKER_TESTS + "GroupIT.java": 'class GroupIT { /* "docs/README.md" */ String error = "see docs/README.md"; }',
    BROKER_TESTS + "SecureGroupIT.java": "final class SecureGroupIT extends GroupIT {}",
    "client/src/test/java/io/triadmq/client/Page.java": 'class Page { Path file = Path.of("../docs/README.md"); }',
    "client/src/test/java/io/triadmq/client/PageTest.java": "class PageTest { Page page; }",
    "client/src/test/java/io/triadmq/client/SendTest.java": "class SendTest {}",
}
ALL_CLASSES = ["GroupIT", "SecureGroupIT", "PageTest", "SendTest"]

# Runs the classes that are not excluded. It fails the class $FAILING, and kills the whole gate in the class $KILLED_IN.
MAVEN = """#!/bin/sh
status=0
for file in $(git ls-files '*IT.java' '*Test.java' | sed 's,.*/java/,,'); do
    grep -qxF "$file" target/test-run/excludes && continue
    class=$(basename "$file" .java)
    [ "$class" != "${KILLED_IN:-}" ] || kill -9 0
    echo "$class" >>"$RAN"
    verdict=passed
    [ "$class" != "${FAILING:-}" ] || verdict=failed status=1
    echo "$verdict ${#class}000" >"target/test-run/results/$(echo "${file%.java}" | tr / .)"
done
[ -z "${EDITED:-}" ] || echo "// edited" >>"$EDITED"
exit $status
"""
GATE = """
set -u
. .ci/steps.sh
. .ci/remember.sh
log() { echo "$1" >>"$RAN"; }
part chaos product log chaos "${SEED:-1}"
part tests everything run_classes default ""
finish
"""


class RepositoryTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="my checkout ")))
        self.root = self.directory / "main"
        for path, text in FILES.items():
            self.write(path, text)
        self.write("mvnw", MAVEN)
        (self.root / "mvnw").chmod(0o755)
        shutil.copytree(SCRIPTS / "gate", self.root / ".ci/gate")
        for script in ("record", "remember.sh", "steps.sh"):
            shutil.copy(SCRIPTS / script, self.root / ".ci")
        self.git("init", "-q")
        self.git("add", ".")
        self.git("-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-qm", "Release")

    def write(self, path: str, text: str) -> None:
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text, encoding="utf-8")

    def change(self, path: str) -> None:
        self.write(path, FILES.get(path, "") + "\n// changed")

    def git(self, *arguments: str) -> None:
        subprocess.run(["git", *arguments], cwd=self.root, check=True)


class RecordTest(RepositoryTest):
    def test_second_run_repeats_nothing_also_in_another_clone(self) -> None:
        self.assertEqual(["chaos", *ALL_CLASSES], self.gate())
        self.git("clone", "-q", ".", "../other")
        self.root = self.directory / "other"

        self.assertEqual([], self.gate())

    def test_mode_always_skips_nothing_and_records_its_passes(self) -> None:
        self.gate(mode="always")

        self.assertEqual([], self.gate())
        self.assertEqual(["chaos", *ALL_CLASSES], self.gate(mode="always"))

    def test_killed_run_continues_with_the_class_that_was_running(self) -> None:
        self.assertEqual(["chaos", "GroupIT", "SecureGroupIT"], self.gate(exit_code=-9, KILLED_IN="PageTest"))

        self.assertEqual(["PageTest", "SendTest"], self.gate())

    def test_failed_class_runs_again_alone(self) -> None:
        self.gate(exit_code=1, FAILING="SendTest")

        self.assertEqual(["SendTest"], self.gate())

    def test_failure_withdraws_an_earlier_pass(self) -> None:
        self.gate()
        self.gate(exit_code=1, mode="always", FAILING="SendTest")

        self.assertEqual(["SendTest"], self.gate())

    def test_changed_page_repeats_only_its_readers(self) -> None:
        self.assertEqual(["PageTest"], self.gate_after_change("docs/README.md"))

    def test_changed_broker_class_repeats_everything(self) -> None:
        self.assertEqual(["chaos", *ALL_CLASSES], self.gate_after_change(BROKER_CLASS))

    def test_new_file_of_an_unknown_kind_repeats_everything(self) -> None:
        self.assertEqual(["chaos", *ALL_CLASSES], self.gate_after_change("native/library.c"))

    def test_changed_test_repeats_its_subclasses_and_the_readers_of_the_manual(self) -> None:
        self.assertEqual(
            ["GroupIT", "SecureGroupIT", "PageTest"], self.gate_after_change(BROKER_TESTS + "GroupIT.java")
        )

    def test_changed_fixture_repeats_its_whole_module(self) -> None:
        self.assertEqual(
            ["GroupIT", "SecureGroupIT", "PageTest"], self.gate_after_change(BROKER_TESTS + "Fixture.java")
        )

    def test_changed_seed_repeats_its_part(self) -> None:
        self.gate()

        self.assertEqual(["chaos"], self.gate(SEED="2"))

    def test_file_that_changes_during_a_run_leaves_no_pass_for_either_content(self) -> None:
        self.gate(EDITED=BROKER_CLASS)
        self.assertEqual(["chaos", *ALL_CLASSES], self.gate())

        self.git("checkout", "-q", ".")
        self.assertEqual(ALL_CLASSES, self.gate())

    def test_run_whose_tests_may_skip_themselves_does_not_count(self) -> None:
        self.gate(CI="false")

        self.assertEqual(["chaos", *ALL_CLASSES], self.gate())

    def test_times_begin_with_the_slowest_class(self) -> None:
        self.gate()

        times = subprocess.check_output([self.root / ".ci/record", "times", "default"], env=self.environment())
        self.assertEqual([b"13.0", b"io.triadmq.SecureGroupIT"], times.split()[:2])

    def test_input_that_does_not_exist_is_an_error(self) -> None:
        command = [str(self.root / ".ci/record"), "key", "borker"]
        result = subprocess.run(command, env=self.environment(), capture_output=True, text=True, check=False)

        self.assertEqual(1, result.returncode)
        self.assertIn("borker", result.stderr)

    def gate_after_change(self, path: str) -> list[str]:
        self.gate()
        self.change(path)
        return self.gate()

    def gate(self, exit_code: int = 0, **variables: str) -> list[str]:
        """Returns the parts and the classes that ran."""
        ran = self.directory / "ran"
        ran.write_text("", encoding="utf-8")
        result = subprocess.run(
            ["sh", "-c", GATE],
            cwd=self.root,
            env=self.environment() | {"RAN": str(ran), "mode": "missing"} | variables,
            start_new_session=True,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        self.assertEqual(exit_code, result.returncode, result.stdout + result.stderr)
        return ran.read_text(encoding="utf-8").split()

    def environment(self) -> dict[str, str]:
        record = str(self.directory / "record")
        return dict(os.environ) | {"TRIAD_GATE_RECORD": record, "TMPDIR": str(self.directory), "CI": "true"}


class SelectionTest(RepositoryTest):
    def test_changed_class_selects_the_tests_of_its_module(self) -> None:
        self.change(BROKER_CLASS)

        self.assertEqual(["GroupIT", "SecureGroupIT"], self.selected())

    def test_changed_test_source_selects_its_users(self) -> None:
        self.change("client/src/test/java/io/triadmq/client/Page.java")

        self.assertEqual(["PageTest"], self.selected())

    def test_new_version_and_a_changed_page_select_nothing(self) -> None:
        self.write("pom.xml", "<version>1.0.1</version>")
        self.write("broker/pom.xml", "<version>1.0.1</version>")
        self.change("docs/README.md")

        self.assertEqual([], self.selected())

    def test_new_library_in_the_root_pom_selects_everything(self) -> None:
        self.write("pom.xml", "<version>1.0.1</version><netty.version>5</netty.version>")

        self.assertEqual(ALL_CLASSES, self.selected())

    def test_further_jdbc_combinations_run_only_after_a_change_of_their_code(self) -> None:
        self.write(selection.JDBC_COMBINATIONS[0], "")
        sources = Sources(Checkout(self.root))

        for changed, expected in ((BROKER_CLASS, False), (selection.JDBC_CODE[0] + "Table.java", True)):
            for select in (selection.for_release, selection.of_changes):
                chosen = [test.path for test in select(sources, [changed])]
                self.assertEqual(expected, selection.JDBC_COMBINATIONS[0] in chosen, changed)

    def test_every_listed_path_exists_in_the_project(self) -> None:
        paths = Checkout(SCRIPTS.parent).paths
        elsewhere = [path for code, tests in selection.TESTED_ELSEWHERE.items() for path in (*code, *tests)]

        for listed in (*selection.JDBC_COMBINATIONS, *selection.IN_EVERY_PATCH, *elsewhere):
            self.assertTrue(any(path.startswith(listed) for path in paths), listed)

    def selected(self) -> list[str]:
        checkout = Checkout(self.root)
        chosen = selection.of_changes(Sources(checkout), checkout.changed_since("HEAD"))
        return [test.class_name.rpartition(".")[2] for test in chosen]
