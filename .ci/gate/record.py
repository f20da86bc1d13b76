"""Remembers which test classes have passed on which files, and how long each took."""

import json
import shutil
from pathlib import Path

from checkout import digest_of
from sources import Source, Sources


class Record:
    """The directory `passed` has one empty file for each key that has passed. The scripts add the keys of whole parts.

    A test run leaves its plan and its results in the checkout. `collect` moves them into the record, so the results of
    a run that was killed count at the next start.
    """

    def __init__(self, directory: Path, run_directory: Path) -> None:
        self._passed = directory / "passed"
        self._times = directory / "times"
        self._run = run_directory
        self._passed.mkdir(parents=True, exist_ok=True)

    def has_passed(self, key: str) -> bool:
        return (self._passed / key).exists()

    def begin(self, sources: Sources, tier: str, settings: str, tests: list[Source]) -> None:
        """Prepares a run of these classes: Surefire reads the file `excludes`, and the tests write into `results`."""
        shutil.rmtree(self._run, ignore_errors=True)
        (self._run / "results").mkdir(parents=True)
        keys = {test.class_name: class_key(sources, settings, test.class_name) for test in tests}
        others = [test.class_name.replace(".", "/") + ".java" for test in sources.tests if test.class_name not in keys]
        # A list of excludes replaces Surefire's own pattern for nested classes.
        (self._run / "excludes").write_text("\n".join(["**/*$*", *others]) + "\n", encoding="utf-8")
        plan = self._run / "plan.tmp"
        plan.write_text(json.dumps({"tier": tier, "settings": settings, "keys": keys}), encoding="utf-8")
        plan.replace(self._run / "plan.json")

    def collect(self, sources: Sources) -> None:
        """Records the results of the last run. A pass counts only if the class's files are still those of the plan."""
        plan_file = self._run / "plan.json"
        if not plan_file.exists():
            return
        plan = json.loads(plan_file.read_text(encoding="utf-8"))
        existing = {test.class_name for test in sources.tests}
        for result in (self._run / "results").iterdir():
            verdict, _, millis = result.read_text(encoding="utf-8").strip().partition(" ")
            key = plan["keys"].get(result.name)
            # A kill can leave an empty file.
            if key is None or not millis:
                continue
            self._keep_time(plan["tier"], result.name, millis)
            if verdict != "passed":
                (self._passed / key).unlink(missing_ok=True)
            elif result.name in existing and key == class_key(sources, plan["settings"], result.name):
                (self._passed / key).touch()
        plan_file.unlink()

    def times(self, tier: str) -> list[tuple[float, str]]:
        """Returns the seconds of each class's last run in this tier, the slowest first."""
        files = (self._times / tier).glob("*")
        return sorted(((int(file.read_text(encoding="utf-8") or 0) / 1000, file.name) for file in files), reverse=True)

    def _keep_time(self, tier: str, class_name: str, millis: str) -> None:
        (self._times / tier).mkdir(parents=True, exist_ok=True)
        (self._times / tier / class_name).write_text(millis, encoding="utf-8")


def class_key(sources: Sources, settings: str, class_name: str) -> str:
    """Two modules can have a class of one name. They share a key, and a pattern of Surefire selects both."""
    return digest_of([settings, class_name, *(sources.digest(test) for test in sources.named(class_name))])
