"""Installs each library into a copy of its seek example, and runs that against a real broker."""

import contextlib
import hashlib
import os
import re
import secrets
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import readme

ROOT = Path(__file__).resolve().parents[2]
PROJECTS = ROOT / "target/client-projects"
LOG_MANAGER = "-Djava.util.logging.manager=org.jboss.logmanager.LogManager"
JAVA = [f"{os.environ['JAVA_HOME']}/bin/java" if "JAVA_HOME" in os.environ else "java", "-XX:TieredStopAtLevel=1"]
CLASS_PATH = "target/test-classes:target/classes:target/quarkus-app/lib/main/*:target/quarkus-app/lib/boot/*"
TESTKIT = [*JAVA, LOG_MANAGER, "-cp", CLASS_PATH]
TOKEN = secrets.token_hex(24)

# Pins the lower bounds in pyproject.toml. Those releases have no wheels for Python 3.12 and later.
OLDEST_PYTHON = [
    f"{name}=={version}; python_version < '3.12'"
    for name, version in re.findall(r'"(\w+)>=([\d.]+)"', (ROOT / "clients/python/pyproject.toml").read_text())
]


def pip_install(venv: str, requirements: list[str]) -> str:
    pip = f'{venv}/bin/pip install -q --no-compile "$LIBRARY" -r requirements.txt {shlex.join(requirements)}'
    return f"python3 -m venv {venv} && {pip}"


INSTALL = {
    "python": f"{pip_install('newest', [])} && {pip_install('oldest', OLDEST_PYTHON)}",
    "go": 'go mod edit -replace "whence=$LIBRARY/whence" && go build -o bin/ ./... && go vet ./...',
    "java": 'mvn -q -B -DskipTests -f "$LIBRARY" install && mvn -q -B compile'
    " org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies",
}
LANGUAGES = set(INSTALL)


def commands(language: str, program: str) -> list[list[str]]:
    """Returns the command that runs a program of the project, for each installation of the library."""
    return {
        "python": [[f"{venv}/bin/python", f"{program}.py"] for venv in ("newest", "oldest")],
        "go": [[f"bin/{program}"]],
        "java": [[*JAVA, "-cp", "target/classes:target/dependency/*", program.capitalize()]],
    }[language]


def changed_frozen_files() -> list[str]:
    """Returns a problem for each scenario file of a release that differs from what was released."""
    return [
        f"{name} must stay as in {manifest.stem}; fix the library, or put a new scenario in a new file"
        for manifest in sorted((ROOT / "clients/conformance/frozen").iterdir())
        for digest, name in map(str.split, manifest.read_text(encoding="utf-8").splitlines())
        if hashlib.sha256((ROOT / name).read_bytes()).hexdigest() != digest
    ]


def install(language: str) -> list[str]:
    """Returns the problems. An installation that is newer than all its sources is reused."""
    library, project = ROOT / "clients" / language, PROJECTS / language
    stamp = project / "installed"
    files = subprocess.check_output(["git", "ls-files", "-co", "--exclude-standard", library, "proto"], cwd=ROOT)
    sources = [ROOT / name for name in files.decode().splitlines()]
    if stamp.exists() and all(file.exists() and file.stat().st_mtime < stamp.stat().st_mtime for file in sources):
        return []
    shutil.rmtree(project, ignore_errors=True)
    shutil.copytree(library / "seek", project)
    readme.write_program(language, library / "README.md", project)
    environment = {"MAVEN_OPTS": "-XX:TieredStopAtLevel=1", **os.environ, "LIBRARY": str(library)}
    result = subprocess.run(INSTALL[language], shell=True, cwd=project, env=environment, capture_output=True, text=True)
    if result.returncode:
        return [f"{language}: installing the library failed:\n{(result.stdout + result.stderr)[-4000:]}"]
    stamp.touch()
    return []


@contextlib.contextmanager
def broker() -> Iterator[str]:
    """Yields the address of a broker whose topic has two partitions of 100 records, one per second."""
    command = [*TESTKIT, "io.whence.testkit.SampleBroker", "2", "100"]
    with subprocess.Popen(command, cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        line = process.stdout.readline() if process.stdout else ""
        if not line:
            raise SystemExit("clients/check: the broker did not start; run 'mvn -DskipTests package' first")
        yield line.split()[0]


def server_options(directory: Path, bootstrap: str) -> list[str]:
    policy = directory / "policy.yaml"
    policy.write_text(
        f"tokens: [{{name: seek, sha256: '{hashlib.sha256(TOKEN.encode()).hexdigest()}'}}]\n"
        "grants: [{principals: ['token:seek'], permissions: [lookup], sources: ['*'], topics: ['*']}]\n"
    )
    return ["--no-embedded", "--kafka", f"kafka={bootstrap}", "--policy", str(policy)]


def check(language: str, port: int, bootstrap: str) -> list[list[str]]:
    """Returns the problems of each case, in each installation of the library."""
    programs = commands(language, "seek")
    return [problems for program in programs for problems in check_program(language, program, port, bootstrap)]


def check_program(language: str, program: list[str], port: int, bootstrap: str) -> list[list[str]]:
    def case(topic: str, time: str, token: str, expected: str) -> list[str]:
        command = [*program, f"localhost:{port}", bootstrap, topic, f"2024-03-09T{time}+00:00"]
        environment = dict(os.environ, WHENCE_TOKEN=token, PYTHONUNBUFFERED="1")
        output = ""
        with subprocess.Popen(
            command, cwd=PROJECTS / language, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        ) as process:
            for line in process.stdout or ():
                output += line.decode()
                if re.search(expected, output):
                    process.kill()  # At the end of the log, the example would wait for a record.
                    return []
        return [f"{topic} at {time}: expected {expected!r} in:\n{output}"]

    return [
        case("orders", "02:00:41.500", TOKEN, r"(?s)offsets: \D*0\D+42\D+1\D+42\D.*first record: 42\n"),
        case("orders", "03:00:00", TOKEN, r"offsets: \D*0\D+100\D+1\D+100\D"),
        case("missing", "02:00:00", TOKEN, "missing: topic 'missing'"),
        case("orders", "02:00:00", "", "(?i)unauthenticated"),
    ]
