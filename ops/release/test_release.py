"""Builds a release of the current commit with a throwaway key, and uses its files as a new user would.

The release gate runs this. With TRIAD_RELEASE_OUT=DIRECTORY, the files of the release stay in that directory.
"""

import hashlib
import json
import os
import re
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path
from xml.etree import ElementTree

from signing import KEY, throwaway_key

CHECKOUT = Path(__file__).resolve().parents[2]
URL = "https://example.org/triadmq"
IMAGE = "registry.example.org:5000/team/triadmq"
LIBRARIES = ["triadmq-client", "triadmq-protocol-shaded", "triadmq-spring-boot-starter", "triadmq-testkit"]
# These JVMs live too short for the second JIT compiler.
QUICK_JVM = {"JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"}


class ReleaseTest(unittest.TestCase):
    environment: dict[str, str]
    directory: Path
    files: Path
    version: str
    archive: Path
    bundle: Path
    site: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.environment = cls.enterClassContext(throwaway_key()) | QUICK_JVM
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="my downloads ")))
        cls.files = Path(os.environ.get("TRIAD_RELEASE_OUT", cls.directory / "release")).resolve()
        cls.version = ElementTree.parse(CHECKOUT / "pom.xml").findtext("{*}version", "")
        cls.execute(CHECKOUT / "ops/release/build", "--key", KEY, "--url", URL, "--image", IMAGE, "--out", cls.files)

        cls.archive = cls.directory / f"triadmq-{cls.version}"
        cls.site = cls.directory / f"triadmq-{cls.version}-site"
        cls.bundle = cls.directory / "bundle"
        cls.execute("tar", "-xzf", cls.file(".tar.gz"))
        cls.execute("tar", "-xzf", cls.file("-site.tar.gz"))
        with zipfile.ZipFile(cls.file("-central-bundle.zip")) as bundle:
            bundle.extractall(cls.bundle)

    def test_signed_checksums_cover_every_file(self) -> None:
        self.execute("gpg", "--verify", self.files / "SHA256SUMS.asc", self.files / "SHA256SUMS")
        verified = self.execute("sha256sum", "--check", "SHA256SUMS", directory=self.files)

        suffixes = [".tar.gz", ".cdx.json", "-central-bundle.zip", "-chart.tgz", "-site.tar.gz"]
        self.assertCountEqual([f"{self.file(suffix).name}: OK" for suffix in suffixes], verified.splitlines())

    def test_bundle_has_the_files_that_maven_central_requires_and_no_others(self) -> None:
        required = [self.artifact("triadmq-bom", ".pom")]
        for library in LIBRARIES:
            required += [self.artifact(library, suffix) for suffix in (".pom", ".jar", "-sources.jar", "-javadoc.jar")]

        self.assertCountEqual(
            [f"{file}{suffix}" for file in required for suffix in ("", ".asc", ".md5", ".sha1")],
            [str(file) for file in self.bundle.rglob("*") if file.is_file()],
        )
        for file in required:
            content = file.read_bytes()
            self.execute("gpg", "--verify", f"{file}.asc", file)
            for algorithm in ("md5", "sha1"):
                self.assertEqual(
                    hashlib.new(algorithm, content).hexdigest(), Path(f"{file}.{algorithm}").read_text().strip()
                )
            self.assertTrue(content == (self.archive / "repository" / file.relative_to(self.bundle)).read_bytes(), file)

    def test_poms_have_what_maven_central_requires_and_need_nothing_unpublished(self) -> None:
        for artifact in [*LIBRARIES, "triadmq-bom"]:
            with self.subTest(artifact):
                pom = ElementTree.parse(self.artifact(artifact, ".pom"))
                for element in pom.iter():
                    element.tag = element.tag.partition("}")[2]

                for path in ("name", "description", "licenses/license/url", "developers/developer/name"):
                    self.assertTrue(pom.findtext(path), path)
                addresses = [pom.findtext(path) for path in ("url", "scm/url", "scm/connection")]
                self.assertEqual([URL, URL, f"scm:git:{URL}.git"], addresses)
                self.assertEqual([], pom.findall("parent") + pom.findall("repositories"))
                for dependency in pom.findall(".//dependency[groupId='io.triadmq']"):
                    self.assertIn(dependency.findtext("artifactId"), LIBRARIES)
                    self.assertEqual(self.version, dependency.findtext("version"))

    def test_sbom_lists_every_jar_of_the_archive(self) -> None:
        sbom = json.loads(self.file(".cdx.json").read_text(encoding="utf-8"))
        listed = {digest["content"] for component in sbom["components"] for digest in component.get("hashes", [])}
        jars = [jar for jar in self.archive.rglob("*.jar") if not jar.stem.endswith(("-sources", "-javadoc"))]

        self.assertEqual("CycloneDX", sbom["bomFormat"])
        self.assertGreater(len(jars), 50)
        self.assertEqual([], [jar.name for jar in jars if hashlib.sha256(jar.read_bytes()).hexdigest() not in listed])

    def test_chart_renders_with_the_image_of_the_release(self) -> None:
        rendered = self.execute("helm", "template", "mq", self.file("-chart.tgz"), "--set", "allowAnonymous=true")

        self.assertEqual({f"{IMAGE}:{self.version}"}, set(re.findall(r'image: "(.*)"', rendered)))

    def test_site_has_the_javadoc(self) -> None:
        for page in (
            "triadmq-client/io/triadmq/client/produce/Producer.html",
            "triadmq-spring-boot-starter/io/triadmq/spring/TriadTemplate.html",
            "triadmq-testkit/io/triadmq/testkit/TriadMqExtension.html",
        ):
            self.assertTrue((self.site / "javadoc" / page).is_file(), page)

    def test_site_loads_nothing_from_another_host(self) -> None:
        remote = re.compile(r'<(?:script|link|img)\b[^>]*\b(?:src|href)="(?:https?:)?//[^"]*')
        for page in self.site.rglob("*.html"):
            self.assertEqual([], remote.findall(page.read_text(encoding="utf-8")), page)

    def test_starter_project_passes_with_maven_and_an_empty_local_repository(self) -> None:
        project = self.archive / "examples/starter-project"
        local_repository = f"-Dmaven.repo.local={self.directory / 'maven'}"

        for mode in ("TRIADMQ_TRANSACTION_OUTBOX=false", "TRIADMQ_TRANSACTION_OUTBOX=true"):
            with self.subTest(mode):
                command = ("env", mode, CHECKOUT / "mvnw", "-B", "-ntp", local_repository, "test")
                output = self.execute(*command, directory=project, with_errors=True)

                self.assert_passed(project / "target/surefire-reports", output)

    def test_repository_installs_and_uploads_every_artifact(self) -> None:
        local = self.directory / "installed"
        remote = self.directory / "uploaded"
        options = [f"-Dmaven.repo.local={local}", f"-Durl={remote.as_uri()}", "-DrepositoryId=team"]

        self.execute(CHECKOUT / "mvnw", "-B", "-ntp", "-f", "repository", "deploy", *options, directory=self.archive)

        for file in [*self.bundle.rglob("*.jar"), *self.bundle.rglob("*.pom")]:
            for repository in (local, remote):
                copy = repository / file.relative_to(self.bundle)
                self.assertTrue(file.read_bytes() == copy.read_bytes(), copy)

    def test_starter_project_passes_with_gradle_and_an_empty_cache(self) -> None:
        project = self.archive / "examples/starter-project"

        command = ("gradle", "--no-daemon", "--gradle-user-home", self.directory / "gradle", "test")
        output = self.execute(*command, directory=project, with_errors=True)

        self.assert_passed(project / "build/test-results/test", output)

    def assert_passed(self, reports: Path, output: str) -> None:
        """The tests have passed, and no JVM has printed a warning."""
        suite = ElementTree.parse(reports / "TEST-shop.OrdersTest.xml").getroot()
        self.assertNotRegex(output + "".join(suite.itertext()), "WARNING: |VM warning: ")
        self.assertNotEqual("0", suite.attrib["tests"])
        self.assertEqual(["0", "0", "0"], [suite.attrib[count] for count in ("failures", "errors", "skipped")])

    def artifact(self, name: str, suffix: str) -> Path:
        return self.bundle / "io/triadmq" / name / self.version / f"{name}-{self.version}{suffix}"

    @classmethod
    def file(cls, suffix: str) -> Path:
        return cls.files / f"triadmq-{cls.version}{suffix}"

    @classmethod
    def execute(cls, *command: str | Path, directory: Path | None = None, with_errors: bool = False) -> str:
        result = subprocess.run(
            command, cwd=directory or cls.directory, env=cls.environment, capture_output=True, text=True, timeout=1200
        )
        if result.returncode != 0:
            raise AssertionError(f"{command} failed:\n{result.stdout[-6000:]}{result.stderr[-6000:]}")
        return result.stdout + result.stderr if with_errors else result.stdout
