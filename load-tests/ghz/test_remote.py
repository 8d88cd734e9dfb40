"""Runs load-tests/ghz/run against the packaged server, with mutual TLS and a policy."""

import argparse
import contextlib
import hashlib
import io
import json
import os
import pathlib
import signal
import subprocess
import tempfile
import time
import unittest
from unittest import mock

import remote
import wire
import workload
from drive import COMMIT, CREATE_TOPIC, HERE, Result
from endpoint import Endpoint, Failure
from server import Server

JAR = HERE.parents[1] / "target/quarkus-app/quarkus-run.jar"
NAME = "whence.test"
PERMISSIONS = {"reader": ["lookup"], "committer": ["commit"], "owner": ["admin", "write", "commit"]}
FIRST_MS = int(time.time() - 7200) * 1000
TIMES = [FIRST_MS + second * 1000 for second in range(20)]


def token(name: str) -> str:
    return f"secret-of-{name}"


def policy() -> str:
    scope = {"sources": ["*"], "topics": ["orders*"], "groups": ["*"]}
    tokens = [{"name": name, "sha256": hashlib.sha256(token(name).encode()).hexdigest()} for name in PERMISSIONS]
    grants = [{"principals": [f"token:{name}"], "permissions": PERMISSIONS[name], **scope} for name in PERMISSIONS]
    return json.dumps({"tokens": tokens, "grants": grants})


class RemoteTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.dir = pathlib.Path(scratch.name)
        cert, key = str(cls.dir / "cert.pem"), str(cls.dir / "key.pem")
        openssl = f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN={NAME} -addext subjectAltName=DNS:{NAME}"
        subprocess.run([*openssl.split(), "-out", cert, "-keyout", key], check=True, capture_output=True)
        (cls.dir / "policy.yaml").write_text(policy())
        settings = {
            "whence.grpc.tls.certificate": cert,
            "whence.grpc.tls.key": key,
            "whence.grpc.tls.client-ca": cert,
            "whence.access.policy": cls.dir / "policy.yaml",
        }
        cls.server = Server(JAR, cls.dir / "data", settings)
        cls.addClassCleanup(cls.server.close)
        cls.owner = Endpoint(f"127.0.0.1:{cls.server.port}", 60, True, cert, cert, key, NAME, token("owner"))
        cls.create("orders")

    @classmethod
    def create(cls, topic: str) -> None:
        """The last of the four partitions stays empty."""
        cls.owner.call(CREATE_TOPIC, wire.create_topic(topic, 4, {}))
        cls.owner.call("whence.v1.LogService/Append", wire.append(topic, 3, TIMES))

    def start(self, *options: str, user: str = "reader") -> subprocess.Popen[str]:
        environment = os.environ | {
            "WHENCE_SERVER": self.owner.address,
            "WHENCE_TOKEN": token(user),
            "WHENCE_TLS_CA": self.owner.ca,
            "WHENCE_TLS_CERT": self.owner.cert,
            "WHENCE_TLS_KEY": self.owner.key,
            "WHENCE_TLS_SERVER_NAME": NAME,
        }
        command = [HERE / "run", "--topic=orders", "--quick", "--duration=1s", "--concurrency=1", *options]
        process = subprocess.Popen(
            command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        self.addCleanup(process.terminate)
        return process

    def finish(self, process: subprocess.Popen[str], code: int, text: str) -> str:
        output, _ = process.communicate(timeout=300)
        self.assertEqual(process.returncode, code, output)
        self.assertIn(text, output)
        self.assertNotIn(token(""), output)
        return output

    def await_answers(self, process: subprocess.Popen[str], total: float) -> None:
        while process.poll() is None and self.server.metric("whence_answers_total") < total:
            time.sleep(0.1)

    def writes(self) -> float:
        return self.server.metric("whence_commits_total") + self.server.metric("whence_appends_total")

    def test_lookup_permission_passes(self) -> None:
        results, token_file = self.dir / "results.json", self.dir / "token"
        token_file.write_text(token("reader") + "\r\n", encoding="utf-16")
        process = self.start(f"--json={results}", f"--token-file={token_file}", user="unknown")
        self.finish(process, 0, f"4 partitions, times {TIMES[0]} to {TIMES[-1]}")
        figures = json.loads(results.read_text())
        self.assertEqual(list(figures), ["lookup-1", "lookup-4"])
        self.assertTrue(all(one["calls"] and one["sampled"] for one in figures.values()))
        self.assertNotIn(token(""), results.read_text())

    def test_no_group_writes_nothing(self) -> None:
        before = self.writes()
        self.finish(self.start("--partitions-per-call=2", user="owner"), 0, "lookup-2")
        self.assertEqual(self.writes(), before)

    def test_scratch_group_commits_and_stays_usable(self) -> None:
        before = self.writes()
        self.finish(self.start("--partitions-per-call=1", "--scratch-group=load-test", user="committer"), 0, "commit-4")
        self.assertGreater(self.writes(), before + 8)
        workload.Topic(self.owner, "", "orders").require_scratch("load-test")

    def test_real_group_is_not_written(self) -> None:
        self.owner.call(COMMIT, wire.commit("billing-load-test", "orders", 1, 5))
        before = self.writes()
        self.finish(self.start("--scratch-group=billing", user="owner"), 2, "must contain")
        self.finish(self.start("--scratch-group=billing-load-test", user="owner"), 2, "another client")
        self.assertEqual(self.writes(), before)

    def test_error_inside_ok_during_load_fails(self) -> None:
        self.create("orders-deleted")
        before = self.server.metric("whence_answers_total")
        process = self.start("--topic=orders-deleted", "--duration=5m")
        self.await_answers(process, before + 100)
        self.owner.call("whence.v1.LogService/DeleteTopic", wire.message([(2, "orders-deleted")]))
        process.terminate()
        self.assertNotIn("calls ended with", self.finish(process, 1, "samples had errors, such as: partition failed"))

    def test_partition_and_commit_errors_are_detected(self) -> None:
        with self.assertRaisesRegex(Failure, "partition failed"):
            workload.check_lookup(self.owner.call(workload.RESOLVE, wire.resolve("orders", 5, FIRST_MS)), 5)
        with self.assertRaisesRegex(Failure, "commit failed"):
            workload.check_commit(self.owner.call(COMMIT, wire.commit("beyond", "orders", 4, 5)), 4)

    def test_unsupported_max_timestamp_ends_range_now(self) -> None:
        topic = workload.Topic(self.owner, "", "orders")
        unsupported = wire.message([(3, [(6, [(12, [(1, workload.UNSUPPORTED)])])])])
        responses = [wire.message([(2, FIRST_MS + 99)]), topic.resolve((1, [(1, 0)])), unsupported]
        with mock.patch.object(workload.Topic, "resolve", side_effect=responses):
            self.assertEqual(topic.discover(None), ([0, 1, 2, 3], range(FIRST_MS, FIRST_MS + 100)))

    def test_stalled_server_exceeds_p99(self) -> None:
        before = self.server.metric("whence_answers_total")
        process = self.start("--partitions-per-call=1", "--rate=200", "--max-p99=500ms", "--duration=5m")
        self.await_answers(process, before + 100)
        self.server.process.send_signal(signal.SIGSTOP)
        try:
            time.sleep(1.5)
        finally:
            self.server.process.send_signal(signal.SIGCONT)
        self.await_answers(process, before + 500)
        process.terminate()
        self.finish(process, 1, "the p99 of a round exceeds 500 ms")

    def test_missed_rate_fails(self) -> None:
        lookups = workload.Topic(self.owner, "", "orders").lookups([0], range(1), 1)
        measurement = remote.Measurement(lookups, self.owner, argparse.Namespace(rate=100, max_p99=None))
        for rate, failures in ((90, []), (89, ["reached less than 90% of --rate"])):
            measurement.rounds = [Result({"statusCodeDistribution": {"OK": rate}, "rps": rate})]
            self.assertEqual(list(measurement.failures()), failures)

    def test_partial_index_suggests_last_and_p99_suggests_rate(self) -> None:
        def origins(time_ms: int) -> list[str]:
            return ["memory", "broker" if time_ms < TIMES[1] else "memory"]

        def hints(rate: int) -> str:
            options = argparse.Namespace(last=None, partitions_per_call=[1], scratch_group=None, max_p99=1, rate=rate)
            with contextlib.redirect_stderr(io.StringIO()) as output:
                remote.plan(workload.Topic(self.owner, "", "orders"), options)
            return output.getvalue()

        self.assertNotRegex(hints(100), "--last|--rate")
        self.assertIn("without --rate", hints(0))
        with mock.patch.object(workload.Topic, "origins", side_effect=origins):
            self.assertIn("pass --last", hints(100))

    def test_wrong_setting_prints_one_line(self) -> None:
        self.owner.call(CREATE_TOPIC, wire.create_topic("orders-empty", 1, {}))
        self.finish(self.start(user="unknown"), 3, "valid token")
        for options, code, text in (
            (f"--server=127.0.0.1:{self.server.http_port}", 3, "check --server"),
            ("--tls-server-name=other.test", 3, "other.test"),
            ("--tls-ca= --tls-cert= --tls-key= --tls-server-name=", 3, "without TLS"),
            ("--topic=hidden", 3, "hidden"),
            ("--scratch-group=denied-load-test", 3, "commit"),
            ("--source=missing", 4, "missing"),
            ("--topic=orders-missing", 4, "query failed"),
            ("--topic=orders-empty", 4, "no records"),
            ("--last=1h", 4, "within --last"),
            ("--partitions-per-call=5", 2, "only 4"),
            (f"--token={token('reader')}", 2, "--token is not an option"),
        ):
            with self.subTest(options):
                self.assertEqual(self.finish(self.start(*options.split()), code, text).count("\n"), 1)
