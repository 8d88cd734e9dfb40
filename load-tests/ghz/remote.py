# mypy: allow-untyped-calls
"""Load-tests a running server. Started by load-tests/ghz/run, whose --help describes the options."""

import argparse
import collections
import concurrent.futures
import datetime
import itertools
import json
import os
import pathlib
import re
import signal
import sys
import tempfile
import threading
from collections.abc import Iterator
from typing import Any, NoReturn

import wire
from drive import NOOP, Ghz, Result, median
from endpoint import FAILED, INVALID, NO_TOOL, Endpoint, Failure
from workload import Topic, Workload

UNIT_MS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
# ghz keeps only this many latencies per run.
MAX_LATENCIES = 1_000_000
MIN_SHARE_OF_RATE = 0.9
INTERRUPTED = 130
UNINDEXED_HINT = (
    "-- lookups outside the index download from Kafka; "
    "pass --last SPAN to stay within the indexed period, or see 'whence index start'"
)
HEADING = (
    "| scenario | calls | calls/s | p50 ms | p99 ms | sampled | served by | result |\n"
    "| --- | --: | --: | --: | --: | --: | --- | --- |"
)

interrupted = threading.Event()


class Measurement:
    """The rounds of one workload. ghz decodes no responses, so extra calls with the same requests sample them."""

    def __init__(self, workload: Workload, endpoint: Endpoint, options: argparse.Namespace) -> None:
        self.workload, self.endpoint, self.options = workload, endpoint, options
        self.requests = itertools.cycle(workload.requests)
        self.rounds: list[Result] = []
        self.sampled = 0
        self.sample_errors: list[str] = []
        self.statuses: collections.Counter[str] = collections.Counter()
        self.origins: collections.Counter[str] = collections.Counter()

    def run(self, ghz: Ghz, duration_ms: int) -> Result:
        options = self.options
        shape = {
            "seconds": duration_ms / 1000,
            "rate": options.rate,
            "concurrency": options.concurrency,
            "connections": min(options.connections, options.concurrency),
        }
        process = ghz.start_at(self.endpoint, self.workload.method, wire.delimited(self.workload.requests), shape)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            running = pool.submit(ghz.result, process)
            try:
                last = False
                while not last:
                    concurrent.futures.wait([running], options.sample_interval / 1000)
                    last = running.done() or interrupted.is_set()
                    self.sample()
            finally:
                process.send_signal(signal.SIGINT)
        result: Result = running.result()
        self.statuses.update(result.failed())
        return result

    def sample(self) -> None:
        self.sampled += 1
        try:
            origins = self.workload.check(self.endpoint.call(self.workload.method, next(self.requests)))
            self.origins.update([] if self.workload.method.startswith(NOOP) else origins)
        except Failure as error:
            self.sample_errors.append(str(error))

    def failures(self) -> Iterator[str]:
        for status, count in self.statuses.items():
            yield f"{count} calls ended with {status}"
        if self.sample_errors:
            yield f"{len(self.sample_errors)} of {self.sampled} samples had errors, such as: {self.sample_errors[0]}"
        if not all(one.calls for one in self.rounds):
            yield "no call completed"
        if self.options.max_p99 and max(one.p99 for one in self.rounds) > self.options.max_p99:
            yield f"the p99 of a round exceeds {self.options.max_p99} ms"
        if median(self.rounds, "rate") < MIN_SHARE_OF_RATE * self.options.rate:
            yield f"reached less than {MIN_SHARE_OF_RATE:.0%} of --rate"

    def figures(self) -> dict[str, Any]:
        failures = list(self.failures())
        return {
            "passed": not failures,
            "failures": failures,
            "calls": sum(one.calls for one in self.rounds),
            "calls_per_second": median(self.rounds, "rate"),
            "p50_ms": median(self.rounds, "p50"),
            "p99_ms": median(self.rounds, "p99"),
            "latencies_complete": all(one.calls <= MAX_LATENCIES for one in self.rounds),
            "sampled": self.sampled,
            "sampled_origins": dict(self.origins),
        }

    def row(self) -> str:
        figures = self.figures()
        numbers = "{calls} | {calls_per_second:.0f} | {p50_ms:.2f} | {p99_ms:.2f} | {sampled}".format(**figures)
        origins = ", ".join(f"{name} {count / self.origins.total():.0%}" for name, count in self.origins.most_common())
        result = "passed" if figures["passed"] else "**failed**: " + "; ".join(figures["failures"])
        if not figures["latencies_complete"]:
            result += " (latencies cover a round's first million calls; use more, shorter --rounds)"
        return f"| {self.workload.name} | {numbers} | {origins or '–'} | {result} |"


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Failure(INVALID, f"{message}; see --help")


def span(text: str) -> int:
    match = re.fullmatch(r"(\d+)(ms|s|m|h|d)", "0s" if text == "0" else text)
    if not match:
        raise argparse.ArgumentTypeError("expected a whole number and a unit, such as 100ms, 30s or 2h")
    return int(match[1]) * UNIT_MS[match[2]]


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError("expected a whole number above 0")
    return int(text)


def positive_span(text: str) -> int:
    return positive(str(span(text)))


def parse() -> argparse.Namespace:
    parser = Parser(allow_abbrev=False)
    add = parser.add_argument
    add("--ghz", required=True)
    for name in ("server", "tls-ca", "tls-cert", "tls-key", "tls-server-name"):
        add(f"--{name}", default=os.environ.get("WHENCE_" + name.upper().replace("-", "_"), ""))
    add("--tls", nargs="?", type=str.lower, const="true", default=os.environ.get("WHENCE_TLS") or "false")
    add("--token-file", type=pathlib.Path)
    add("--timeout", type=positive_span, default="30s")
    add("--source", default="")
    add("--topic", required=True)
    add("--scratch-group")
    add("--partitions-per-call", type=lambda text: [positive(one) for one in text.split(",")])
    add("--last", type=positive_span)
    add("--accept-staleness", type=span)
    add("--duration", type=positive_span)
    add("--warm-up", type=span)
    add("--rounds", type=positive, default=1)
    add("--concurrency", type=positive, default=16)
    add("--connections", type=positive, default=4)
    add("--rate", type=positive, default=0)
    add("--max-p99", type=positive_span)
    add("--sample-interval", type=positive_span, default="200ms")
    add("--noop", action="store_true")
    add("--quick", action="store_true")
    add("--json", type=pathlib.Path)
    options, unknown = parser.parse_known_args()
    if unknown:
        # The value is omitted, because it can be a token.
        parser.error(f"{unknown[0].partition('=')[0]} is not an option for a running server")
    if options.duration is None:
        options.duration = 2000 if options.quick else 20_000
    if options.warm_up is None:
        options.warm_up = 0 if options.quick else 5000
    return options


def read_token(file: pathlib.Path | None) -> str:
    text = os.environ.get("WHENCE_TOKEN", "")
    if file:
        try:
            data = file.read_bytes()
        except OSError:
            raise Failure(INVALID, "--token-file: cannot read the file; check its path and permissions") from None
        text = data.decode("utf-16" if data.startswith((b"\xff", b"\xfe")) else "utf-8-sig", errors="replace")
    token = re.sub(r"(?i)^Bearer +", "", text.strip())
    if file and not token:
        raise Failure(INVALID, "--token-file: the file is empty")
    # ghz would evaluate {{ as a template, and quote it in errors.
    if token and (not re.fullmatch(r"[!-~]+", token) or "{{" in token):
        raise Failure(INVALID, "expected one token of printable ASCII, without spaces or {{")
    return token


def endpoint_of(options: argparse.Namespace) -> Endpoint:
    if not re.fullmatch(r"([\w.-]+|\[[0-9a-fA-F:.]+\]):\d+", options.server):
        raise Failure(INVALID, "set --server or WHENCE_SERVER to HOST:PORT")
    if options.tls not in ("true", "false"):
        raise Failure(INVALID, "--tls and WHENCE_TLS must be true or false")
    if bool(options.tls_cert) != bool(options.tls_key):
        raise Failure(INVALID, "set both --tls-cert and --tls-key, or neither")
    tls = (options.tls_ca, options.tls_cert, options.tls_key, options.tls_server_name)
    secure = options.tls == "true" or any(tls)
    return Endpoint(options.server, options.timeout / 1000, secure, *tls, read_token(options.token_file))


def plan(topic: Topic, options: argparse.Namespace) -> list[Workload]:
    partitions, times = topic.discover(options.last)
    counts = dict.fromkeys(options.partitions_per_call or (1, min(100, len(partitions))))
    workloads = [topic.lookups(partitions, times, count) for count in counts]
    if options.scratch_group is not None:
        workloads.append(topic.commits(options.scratch_group))
    length = datetime.timedelta(seconds=len(times) // 1000)
    print(f"-- {topic.name}: {len(partitions)} partitions, times {times[0]} to {times[-1]} ({length})", file=sys.stderr)
    # An index covers the newest times, so the oldest one shows whether it covers them all.
    if "broker" in topic.origins(times[0]):
        print(UNINDEXED_HINT, file=sys.stderr)
    if options.max_p99 and not options.rate:
        print("-- without --rate, callers pause while the server stalls, so --max-p99 can miss it", file=sys.stderr)
    return workloads


def measure(ghz: Ghz, measurements: list[Measurement], options: argparse.Namespace) -> None:
    """Alternates between the measurements, so that a change in conditions affects each."""
    for measurement in measurements:
        if options.warm_up and not interrupted.is_set():
            measurement.run(ghz, options.warm_up)
    for measurement in measurements * options.rounds:
        if not interrupted.is_set():
            measurement.rounds.append(measurement.run(ghz, options.duration))


def run(options: argparse.Namespace) -> int:
    endpoint = endpoint_of(options)
    topic = Topic(endpoint, options.source, options.topic, options.accept_staleness)
    workloads = plan(topic, options)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, lambda *_: interrupted.set())
    print(HEADING, flush=True)
    figures = {}
    with tempfile.TemporaryDirectory() as private:
        ghz = Ghz(options.ghz, pathlib.Path(private))
        for workload in workloads:
            baseline = [topic.noop(workload)] if options.noop and workload.name.startswith("lookup") else []
            measurements = [Measurement(one, endpoint, options) for one in (workload, *baseline)]
            measure(ghz, measurements, options)
            for measurement in measurements:
                if measurement.rounds:
                    print(measurement.row(), flush=True)
                    figures[measurement.workload.name] = measurement.figures()
    if options.json:
        options.json.write_text(json.dumps(figures, indent=2) + "\n")
    if not all(one["passed"] for one in figures.values()):
        return FAILED
    return INTERRUPTED if interrupted.is_set() else 0


def main() -> int:
    # ghz must take the same route as curl.
    os.environ.update(NO_PROXY="*", no_proxy="*")
    try:
        return run(parse())
    except (Failure, OSError) as error:
        print(f"load-tests/ghz/run: {error}", file=sys.stderr)
        return error.code if isinstance(error, Failure) else NO_TOOL
    except KeyboardInterrupt:
        return INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
