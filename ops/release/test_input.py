"""The release command refuses bad input with one error, before it builds anything."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from signing import KEY, throwaway_key

CHART = "ops/deploy/helm/triadmq/Chart.yaml"
TOOLS = ["dirname", "git", "gpg", "grep", "ls", "mkdir", "mktemp", "rm", "sed", "sha256sum", "tail", "tar", "tr"]
# The checks only look these up.
UNUSED_TOOLS = ["helm", "jar", "npm", "python3"]


class InputTest(unittest.TestCase):
    """Each test has a small checkout of version 1.2.3, whose Maven wrapper only fails."""

    keyring: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.keyring = cls.enterClassContext(throwaway_key())

    def setUp(self) -> None:
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.checkout = directory / "a checkout"
        self.out = directory / "the files"
        self.bin = directory / "bin"
        self.bin.mkdir()
        for tool in TOOLS + UNUSED_TOOLS:
            (self.bin / tool).symlink_to(shutil.which(tool if tool in TOOLS else "false") or tool)
        self.environment = self.keyring | {"PATH": str(self.bin)}

        self.write("ops/release/build", Path(__file__).with_name("build").read_text())
        self.write("ops/site/build", "#!/bin/sh\n")
        self.write("mvnw", "#!/bin/sh\necho Maven started\nexit 1\n")
        self.write("pom.xml", "<project>\n    <version>1.2.3</version>\n</project>\n")
        self.write(CHART, 'version: 1.2.3\nappVersion: "1.2.3"\n')
        self.git("init")
        self.commit()

    def test_good_input_reaches_the_build_and_a_failed_build_leaves_no_files(self) -> None:
        self.git("tag", "--annotate", "--message=release", "v1.2.3")
        self.git("tag", "reviewed")

        result = self.release("--tag", "v1.2.3")

        self.assertEqual(1, result.returncode)
        self.assertIn("Maven started", result.stderr)
        self.assertEqual([], list(self.out.iterdir()))

    def test_uncommitted_file(self) -> None:
        self.write("notes.txt", "")
        self.assert_refused("differ from it:\n?? notes.txt")

    def test_unknown_key(self) -> None:
        self.assert_refused("cannot sign with the key 'nobody@example.org'", "--key", "nobody@example.org")

    def test_wrong_passphrase(self) -> None:
        self.environment["RELEASE_KEY_PASSPHRASE"] = "wrong"
        self.assert_refused(f"cannot sign with the key '{KEY}'")

    def test_missing_tools(self) -> None:
        (self.bin / "helm").unlink()
        (self.bin / "npm").unlink()
        self.assert_refused("not on the PATH: helm npm")

    def test_named_tag_of_another_version(self) -> None:
        self.assert_refused("the tag v1.2.4 differs from the version in pom.xml; expected v1.2.3", "--tag", "v1.2.4")

    def test_commit_with_the_tag_of_another_version(self) -> None:
        self.git("tag", "v1.2.4")
        self.assert_refused("the tag v1.2.4 differs")

    def test_tag_on_another_commit(self) -> None:
        self.git("tag", "v1.2.3")
        self.commit()
        self.assert_refused("the current commit does not have the tag v1.2.3", "--tag", "v1.2.3")

    def test_chart_of_another_version(self) -> None:
        self.write(CHART, 'version: 1.2.3\nappVersion: "1.2.2"\n')
        self.commit()
        self.assert_refused("the Helm chart has the appVersion 1.2.2")

    def test_snapshot_version(self) -> None:
        self.write("pom.xml", "    <version>1.2.3-SNAPSHOT</version>\n")
        self.commit()
        self.assert_refused("cannot be released")

    def test_output_directory_with_files(self) -> None:
        self.out.mkdir()
        (self.out / "older").touch()
        self.assert_refused("is not an empty directory")

    def test_bad_options(self) -> None:
        self.assert_refused("plain https address", "--url", "git@example.org:triadmq.git")
        self.assert_refused("without a tag, not 'example.org/triadmq:1.2.3'", "--image", "example.org/triadmq:1.2.3")
        self.assert_refused("--tag needs a value", "--tag")
        self.assert_refused("unknown option '--sign'", "--sign")

    def assert_refused(self, message: str, *options: str) -> None:
        result = self.release(*options)
        self.assertIn(message, result.stderr)
        self.assertEqual((2, "", 1), (result.returncode, result.stdout, result.stderr.count("ops/release/build: ")))

    def release(self, *options: str) -> subprocess.CompletedProcess[str]:
        command = [str(self.checkout / "ops/release/build"), "--key", KEY, "--url", "https://example.org/triadmq"]
        command += ["--image", "example.org/triadmq", "--out", str(self.out), *options]
        return subprocess.run(command, env=self.environment, capture_output=True, text=True, check=False)

    def write(self, name: str, text: str) -> None:
        file = self.checkout / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def commit(self) -> None:
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message=test")

    def git(self, *arguments: str) -> None:
        command = ["git", "-c", "user.name=Test", "-c", f"user.email={KEY}", *arguments]
        environment = {"PATH": str(self.bin), "GIT_CONFIG_NOSYSTEM": "1"}
        subprocess.run(command, cwd=self.checkout, env=environment, check=True, capture_output=True)
