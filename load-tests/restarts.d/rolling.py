# mypy: allow-untyped-calls
"""Restarts each node of a three-node cluster while ghz sends 100-partition lookups through HAProxy. Exits with 1 if a
call or a partition fails, a node logs an error, or the nodes' metrics do not account for every result.
Logs are in target/rolling-logs."""

import argparse
import collections
import concurrent.futures
import contextlib
import json
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from http.client import HTTPException

import servers
from drive import PARTITIONS, RECORDS, SHUTDOWN, START_MS, STEP_MS, TOPIC

HOME = pathlib.Path(__file__).resolve().parents[2]
# Each node serves this many calls before the next restart.
CALLS_PER_STEP = 300


def outcomes(node: servers.Server) -> collections.Counter[str]:
    """Counts the at_or_after results that a node has returned since its startup."""
    with urllib.request.urlopen(f"http://127.0.0.1:{node.http_port}/q/metrics", timeout=10) as response:
        text = response.read().decode()
    counts: collections.Counter[str] = collections.Counter()
    for outcome, labels, value in re.findall(r'^whence_answers_total\{outcome="(\w+)"(.*)\} (\S+)$', text, re.M):
        if "at_or_after" in labels or outcome == "failed":
            counts[outcome] += round(float(value))
    return counts


def await_condition(description: str, process: subprocess.Popen[bytes], condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + servers.START_SECONDS
    while not condition():
        if process.poll() is not None or time.monotonic() > deadline:
            raise servers.Failed(f"gave up waiting for {description}")
        time.sleep(0.5)


def await_calls(node: servers.Server, load: subprocess.Popen[bytes]) -> None:
    await_condition(f"calls to {node.name}", load, lambda: outcomes(node).total() >= CALLS_PER_STEP * PARTITIONS)


def restart(node: servers.Server) -> collections.Counter[str]:
    """Returns the last counts of the stopped process."""
    counts = outcomes(node)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        stopping = pool.submit(node.stop, kill=False)
        while not concurrent.futures.wait([stopping], 0.25).done:
            with contextlib.suppress(OSError, HTTPException):
                counts |= outcomes(node)
    seconds, code = stopping.result()
    if code != 0:
        raise servers.Failed(f"{node.name} exited with {code}")
    node.start()
    print(f"-- {node.name} stopped in {seconds:.1f} s and was ready in {node.await_ready():.1f} s", file=sys.stderr)
    return counts


def start_nodes(stack: contextlib.ExitStack, options: argparse.Namespace, work: pathlib.Path) -> list[servers.Server]:
    topic = (TOPIC, PARTITIONS, RECORDS, START_MS, STEP_MS)
    kafka = servers.Cluster(options.java, options.class_path, HOME, work, topic)
    stack.callback(kafka.close)
    settings = servers.settings_of(HOME / "k8s/base/settings.env", SHUTDOWN) | {
        "whence.embedded.enabled": "false",
        "whence.kafka.prod.bootstrap": kafka.bootstrap(),
        "whence.cluster.name": "rolling",
    }
    logs = HOME / "target/rolling-logs"
    logs.mkdir(exist_ok=True)
    nodes = [servers.Server(f"node-{number}", options.java, options.jar, work, settings) for number in range(3)]
    for node in nodes:
        node.start()
        stack.callback(node.close)
        stack.callback(shutil.copy, node.log, logs)
    for node in nodes:
        node.await_ready()
    return nodes


def start_proxy(stack: contextlib.ExitStack, nodes: list[servers.Server], work: pathlib.Path) -> str:
    """Starts HAProxy with the manual's configuration and these nodes. Returns its address."""
    (port,) = servers.free_ports(1)
    manual = "".join(re.findall(r"(?s)```haproxy\n(.*?)```", (HOME / "docs/transport.md").read_text()))
    config = re.sub(r"(?m)^ +server .*\n", "", re.sub(r"bind \S+", f"bind 127.0.0.1:{port}", manual))
    for node in nodes:
        config += f"  server {node.name} 127.0.0.1:{node.port} proto h2 port {node.http_port} check-proto h1\n"
    (work / "haproxy.cfg").write_text(config)
    proxy = subprocess.Popen(["haproxy", "-db", "-n", "1000", "-f", work / "haproxy.cfg"])
    stack.callback(servers.end, proxy)

    def is_listening() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    await_condition("HAProxy", proxy, is_listening)
    return f"127.0.0.1:{port}"


def run(stack: contextlib.ExitStack, options: argparse.Namespace) -> bool:
    work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=options.dir))).resolve()
    nodes = start_nodes(stack, options, work)
    command = [str(HOME / "load-tests/ghz/run"), f"--server={start_proxy(stack, nodes, work)}", f"--topic={TOPIC}"]
    command += [f"--partitions-per-call={PARTITIONS}", "--warm-up=0", "--duration=1d", f"--json={work}/load.json"]
    command += [f"--rate={options.rate}"] if options.rate else []
    load = subprocess.Popen(command, env=servers.environment())
    stack.callback(load.wait)
    stack.callback(load.terminate)
    counts: collections.Counter[str] = collections.Counter()
    for node in nodes:
        await_calls(node, load)
    for node in nodes * options.rounds:
        counts += restart(node)
        await_calls(node, load)
    load.terminate()
    load.wait()
    for node in nodes:
        counts += outcomes(node)
    (figures,) = json.loads((work / "load.json").read_text()).values()
    # Two at_or_after lookups precede the load.
    expected = (figures["calls"] + figures["sampled"] + 2) * PARTITIONS
    print(f"\nThe nodes counted {counts.total()} of {expected} results, and {counts['failed']} failed: {dict(counts)}")
    problems = [line for node in nodes for line in node.problems()]
    for line in problems:
        print(line)
    return figures["passed"] and counts["found"] + counts["after_end"] == counts.total() == expected and not problems


def main() -> None:
    parser = argparse.ArgumentParser(prog="load-tests/rolling", description=__doc__)
    for name in ("--java", "--jar", "--class-path"):
        parser.add_argument(name, help=argparse.SUPPRESS)
    parser.add_argument("--dir", help="directory for temporary data")
    parser.add_argument("--rounds", type=int, default=1, help="restarts per node (default 1)")
    parser.add_argument("--rate", type=int, help="calls per second (default: 16 callers without a pause)")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        with contextlib.ExitStack() as stack:
            passed = run(stack, options)
    except servers.Failed as error:
        sys.exit(f"load-tests/rolling: {error}")
    print("passed" if passed else "FAILED")
    sys.exit(0 if passed else 1)


if __name__ == "__main__":
    main()
