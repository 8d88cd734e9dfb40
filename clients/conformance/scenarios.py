"""Runs the installed libraries through rebalances, a server restart and failures, against a real broker.

Each library has a program `scenarios SERVER COMMAND...` that looks up 2024-03-09T02:00:30Z:

  consume BOOTSTRAP GROUP once|keep|wait TOPIC...  prints its assignments and committed records until it gets input;
                              `wait` also waits for input between the lookup and the subscription
  queries                     prints the result and the marks of each input line; see QUERIES
  records TOPIC               prints the records of one hour, and waits for input after the first
  reset RELAY GROUP           plans a reset of `orders`, and applies it through the relay
  failures UNREACHABLE GROUP  prints the reasons of failing calls, a deleted-record mark, and two other errors
"""

import base64
import contextlib
import functools
import json
import os
import re
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import libraries
import relay

START_MS = 1_709_949_600_000  # 2024-03-09T02:00Z; record N of a partition is N seconds later.
LIMIT_SECONDS = 120

# A query is a topic and options. It reads a window (`from` and `for` are in seconds), or looks up a `start` offset.
# The programs set their timeout last, so `source` and `committed` also test chained options.
# `saved` reads the window of the first query of that topic with this option.
QUERIES = {
    "orders": "records=20",
    "orders source=missing": "UNKNOWN_SOURCE",
    "trimmed for=15": "records=5 deleted",
    "transactions": "records=5",
    "transactions committed": "records=2 open-records open-window",
    "transactions committed uncommitted": "records=5",
    "transactions committed-reader from=60": "records=0",
    "transactions committed-reader lateness=5": "records=2 open-records",
    "transactions committed for=3": "records=2",
    "transactions committed-reader": "records=2 open-records",
    "transactions committed-reader for=3": "records=2",
    "framed contains=FAILED": "records=1 as-bytes",
    "payments where=/status": "records=0",
    "payments where=/state": "records=0 absent",
    "future start": "offset=0 future",
    "large from=70": "NOT_FOLLOWED",
    "large from=70 bytes=100000000": "records=11",
    "large from=70 lateness=5": "records=10 bounded",
    "large from=70 lateness=5 bytes=0": "records=10 bounded",
}


class Mismatch(Exception):
    pass


def wait_until(condition: Callable[[], object], describe: Callable[[], str]) -> None:
    deadline = time.monotonic() + LIMIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise Mismatch(f"timed out:\n{describe()[-3000:]}")
        time.sleep(0.05)


class Process:
    def __init__(self, command: list[str], directory: Path, **variables: str) -> None:
        self._log = tempfile.NamedTemporaryFile()
        environment = dict(os.environ, PYTHONUNBUFFERED="1", **variables)
        self.process = subprocess.Popen(
            command, cwd=directory, env=environment, stdin=subprocess.PIPE, stdout=self._log, stderr=subprocess.STDOUT
        )

    def output(self) -> str:
        return Path(self._log.name).read_text(encoding="utf-8")

    def lines(self, kind: str) -> list[str]:
        return re.findall(rf"(?m)^{kind} (.*)\n", self.output())

    def send(self, line: str) -> None:
        assert self.process.stdin
        self.process.stdin.write(f"{line}\n".encode())
        self.process.stdin.flush()

    def request(self, line: str) -> str:
        """Sends a line, and returns the result or the error reason that the process prints for it."""
        kind = "(?:result|reason)"
        count = len(self.lines(kind))
        self.send(line)
        wait_until(lambda: len(self.lines(kind)) > count, self.output)
        return self.lines(kind)[count]

    def finish(self, *patterns: str) -> None:
        """Sends a line of input, waits for a clean exit, and requires the patterns in the output."""
        self.process.communicate(b"\n", timeout=LIMIT_SECONDS)
        missing = [pattern for pattern in patterns if not re.search(pattern, self.output())]
        if self.process.returncode or missing:
            raise Mismatch(f"exit code {self.process.returncode}, missing {missing}:\n{self.output()[-3000:]}")

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class Server:
    """A writable server without an index, so that a large window is always bounded."""

    def __init__(self, whence: Path, directory: Path, bootstrap: str, free_port: Callable[[], int]) -> None:
        self.port, self.http_port, self.bootstrap, self.free_port = free_port(), free_port(), bootstrap, free_port
        self.address = f"localhost:{self.port}"
        self._directory = directory
        self._command = [str(whence), "serve", "--no-embedded", "--kafka", f"kafka={bootstrap}", "--data", "scenarios"]
        self._command += ["--port", str(self.port), "--http-port", str(self.http_port)]
        self._command += [f"-Dwhence.kafka.kafka.{each}" for each in ("start=never", "writable=true", "scan-budget=2M")]
        self.start()

    def start(self, *options: str) -> None:
        self.process = Process([*self._command, *options], self._directory)
        wait_until(lambda: self.get("/q/health/ready"), self.process.output)

    def get(self, path: str) -> str:
        with contextlib.suppress(OSError), urllib.request.urlopen(f"http://localhost:{self.http_port}{path}") as body:
            return str(body.read().decode())
        return ""

    def call(self, method: str, **fields: object) -> Any:
        url = f"http://localhost:{self.http_port}/whence.v1.{method}"
        request = urllib.request.Request(url, json.dumps(fields).encode(), {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=LIMIT_SECONDS) as body:
            response = body.read().decode()
        if '"error"' in response:
            raise Mismatch(f"{method}: {response}")
        return json.loads(response)

    def create(self, topic: str, partitions: int) -> None:
        self.call("LogService/CreateTopic", topic=topic, partitionCount=partitions)

    def append(self, topic: str, partition: int, seconds: range, value: Callable[[int], str] = str) -> list[str]:
        """Returns the lines that a consumer prints for the records, if their offsets equal their seconds."""
        records = [
            {"timestampMs": START_MS + 1000 * n, "value": base64.b64encode(value(n).encode()).decode()} for n in seconds
        ]
        self.call("LogService/Append", entries=[{"topic": topic, "partition": partition, "records": records}])
        return [f"{topic} {partition} {n}" for n in seconds]


class Installation:
    def __init__(
        self, language: str, index: int, server: Server, kafka: Process, cleanup: contextlib.ExitStack
    ) -> None:
        self.language, self.name, self.server = language, f"{language}{index}", server
        self._index, self._kafka, self._cleanup = index, kafka, cleanup

    def start(self, program: str, *arguments: str, **variables: str) -> Process:
        command = [*libraries.commands(self.language, program)[self._index], *arguments]
        process = Process(command, libraries.PROJECTS / self.language, **variables)
        self._cleanup.callback(process.kill)
        return process

    def scenario(self, *arguments: str) -> Process:
        return self.start("scenarios", self.server.address, *arguments)

    def readme(self) -> None:
        variables = {"SERVER": self.server.address, "BOOTSTRAP": self.server.bootstrap, "GROUP": f"readme-{self.name}"}
        self.start("readme", **variables).finish(
            r"first offset: 30\n",
            r"(?i)records: 40 deleted: false\n(payments [01] 35 .*2024-03-09.02:00:35.*\n){2}\w+-",
            r"orders-1 .*-> \D*50",
            r"rejected: REGRESSION\n",
            r"lag: 280 ",
        )

    def rebalance(self) -> None:
        """The group has read everything. One consumer rewinds it, and a second joins and leaves."""
        topics, group = [f"{self.name}-a", f"{self.name}-b"], f"rebalance-{self.name}"
        partitions = [(topic, partition) for topic in topics for partition in (0, 1)]
        for topic in topics:
            self.server.create(topic, 2)
        expected = [line for each in partitions for line in self.server.append(*each, range(35))[30:]]
        entries = [{"topic": topic, "partition": partition, "nextOffset": 35} for topic, partition in partitions]
        self.server.call("GroupOffsetsService/CommitOffset", group=group, entries=entries)
        consumers = [self.scenario("consume", self.server.bootstrap, group, "once", *topics)]

        def read() -> list[str]:
            return sorted(line for consumer in consumers for line in consumer.lines("record"))

        def describe() -> str:
            return "\n--\n".join(consumer.output() for consumer in consumers)

        def consume_more(seconds: range) -> None:
            expected.extend(line for each in partitions for line in self.server.append(*each, seconds))
            wait_until(lambda: set(read()) >= set(expected), describe)

        wait_until(lambda: set(read()) >= set(expected), describe)
        consumers.append(self.scenario("consume", self.server.bootstrap, group, "keep", *topics))
        wait_until(lambda: all(each.lines("assigned")[-1:] == ["2"] for each in consumers), describe)
        consume_more(range(35, 38))
        consumers[1].finish("record")
        wait_until(lambda: consumers[0].lines("assigned")[-1] == "4", describe)
        consume_more(range(38, 41))
        consumers[0].finish()
        if read() != sorted(expected):
            raise Mismatch(f"records were read twice or out of range:\n{describe()}")

    def queries(self) -> None:
        process = self.scenario("queries")
        results = {query: process.request(query) for query in QUERIES}
        self._kafka.request(f"create new-{self.name}")
        results["new topic"] = process.request(f"new-{self.name} start")
        process.finish()
        if wrong := results.items() - {**QUERIES, "new topic": "offset=0"}.items():
            raise Mismatch(f"unexpected results: {sorted(wrong)}")

    def recreated_topic(self) -> None:
        """A read-committed reader must not mistake the shorter log for an open transaction."""
        topic, process = f"recreated-{self.name}", self.scenario("queries")
        self.server.create(topic, 1)
        self.server.append(topic, 0, range(40))
        results = [process.request(f"{topic} saved")]
        self.server.call("LogService/DeleteTopic", topic=topic)
        self.server.create(topic, 1)
        self.server.append(topic, 0, range(1))
        results += [process.request(f"{topic} saved {reader}") for reader in ("", "committed-reader")]
        process.finish()
        if results != ["records=10", "STALE_TOPIC", "STALE_TOPIC"]:
            raise Mismatch(f"unexpected results: {results}")

    def index_marks(self) -> None:
        process = self.scenario("queries")
        process.request("compacted source=events")
        process.finish("result records=1 compacted untimed\n")

    def added_partition(self) -> None:
        topic = f"grown-{self.name}"
        self.server.create(topic, 1)
        consumer = self.scenario("consume", self.server.bootstrap, topic, "wait", topic)
        wait_until(lambda: consumer.lines("resolved"), consumer.output)
        self._kafka.request(f"grow {topic}")
        consumer.send("")
        wait_until(lambda: consumer.lines("record"), consumer.output)
        consumer.finish(f"record {topic} 1 0")

    def lost_response(self) -> None:
        with relay.Relay(self.server.port, self.server.free_port(), lost_answers=1) as lossy:
            self.scenario("reset", f"localhost:{lossy.listen_on}", f"reset-{self.name}").finish("applied 30 30\n")
        if len(lossy.sent) < 2:
            raise Mismatch("the reset was not sent again")

    def failures(self) -> None:
        unreachable = f"localhost:{self.server.free_port()}"
        reasons = "".join(
            f"reason {each}\n" for each in ("CONFLICT", "UNKNOWN_TOPIC", "UNKNOWN_GROUP", "FALLBACK_NOT_ACCEPTED")
        )
        process = self.scenario("failures", unreachable, f"failures-{self.name}")
        process.finish(
            reasons,
            "(?i)deleted true",
            "omitted: 10 are not JSON",
            f"(?i)Whence at {unreachable}: UNAVAILABLE.*refused",
        )


def create_topics(server: Server) -> list[str]:
    """Returns the records of `large` in the window: 50 MB, which exceeds every flow control window, and a late one."""
    server.create("payments", 2)
    for partition in (0, 1):
        server.append(
            "payments", partition, range(100), lambda n: json.dumps({"status": "failed" if n == 35 else "ok"})
        )
    server.create("trimmed", 1)
    server.append("trimmed", 0, range(50), lambda _: "not JSON")
    server.call("LogService/TrimLog", entries=[{"topic": "trimmed", "partition": 0, "beforeOffset": 40}])
    server.create("framed", 1)
    server.append("framed", 0, range(30, 32), lambda n: "\0\0\0\0\7" + ("\fFAILED" if n == 30 else "\2"))
    server.create("future", 1)
    soon = int(time.time()) - START_MS // 1000 + 3000
    server.append("future", 0, range(soon, soon + 1))
    server.create("large", 1)
    batches = (server.append("large", 0, range(n, n + 50), lambda _: "x" * 14_000) for n in range(0, 4000, 50))
    lines = [line for batch in batches for line in batch]
    server.append("large", 0, range(100, 101))
    return [*lines[30:3630], "large 0 4000"]


def restart(server: Server, installations: list[Installation], expected: list[str]) -> Iterator[Callable[[], None]]:
    """Kills the server under all iterators at once, and yields the check of each."""
    readers = [each.scenario("records", "large") for each in installations]
    wait_until(
        lambda: all(each.lines("record") or each.process.poll() is not None for each in readers),
        lambda: "\n--\n".join(each.output() for each in readers),
    )
    server.process.kill()
    server.start()

    def exports() -> float:
        counts = re.findall(r'whence_calls_seconds_count\{rpc="ExportRecords".*\} (\S+)', server.get("/q/metrics"))
        return sum(map(float, counts))

    def check(reader: Process) -> None:
        before = exports()
        reader.finish("(?i)bounded true")
        if reader.lines("record") != expected:
            raise Mismatch(f"expected {len(expected)} records in order, got {len(reader.lines('record'))}")
        wait_until(lambda: exports() > before, lambda: "the iterator finished without the restarted server")

    for reader in readers:
        yield functools.partial(check, reader)


def add_indexed_source(server: Server) -> None:
    """Restarts the server with an event-time index of a compacted topic, whose second record has no event time."""
    server.call("LogService/CreateTopic", topic="compacted", config={"cleanup.policy": "compact"})
    values = [base64.b64encode(json.dumps(each).encode()).decode() for each in ({"at": START_MS + 30_000}, {})]
    records = [{"key": value, "value": value} for value in values]
    server.call("LogService/Append", entries=[{"topic": "compacted", "partition": 0, "records": records}])
    server.process.kill()
    settings = (f"bootstrap={server.bootstrap}", "topics=compacted", "start=earliest", "event-time=value:/at")
    server.start(*(f"-Dwhence.kafka.events.{each}" for each in settings))
    query = {"topic": "compacted", "position": {"atOrAfter": {"epochMs": START_MS}}}

    def is_indexed() -> bool:
        with contextlib.suppress(Mismatch, OSError):
            response = server.call("ResolverService/ResolveTimestamp", source="events", queries=[query])
            return {"untimedCount", "compactionCheckAgeMs"} <= set(response["results"][0]["answers"][0])
        return False

    wait_until(is_indexed, server.process.output)


def run(languages: list[str], server: Server) -> dict[str, list[list[str]]]:
    """Returns the problems of each scenario, by language, and stops the server."""
    problems: dict[str, list[list[str]]] = {language: [] for language in languages}

    def record(installation: Installation, name: str, check: Callable[[], None]) -> None:
        try:
            check()
            problems[installation.language].append([])
        except (Mismatch, subprocess.TimeoutExpired) as error:
            problems[installation.language].append([f"{installation.name} {name}: {error}"])

    with contextlib.ExitStack() as cleanup:
        cleanup.callback(lambda: server.process.kill())
        expected = create_topics(server)
        kafka = Process([*libraries.TESTKIT, "io.whence.testkit.TopicChanges", server.bootstrap], libraries.ROOT)
        cleanup.callback(kafka.kill)
        server.create("transactions", 1)
        kafka.request("transact transactions")
        installations = [
            Installation(language, index, server, kafka, cleanup)
            for language in languages
            for index in range(len(libraries.commands(language, "scenarios")))
        ]
        for each in installations:
            for check in (
                each.readme,
                each.rebalance,
                each.queries,
                each.recreated_topic,
                each.added_partition,
                each.lost_response,
                each.failures,
            ):
                record(each, check.__name__, check)
        for each, finish in zip(installations, restart(server, installations, expected), strict=True):
            record(each, "restart", finish)
        add_indexed_source(server)
        for each in installations:
            record(each, "index_marks", each.index_marks)
    return problems
