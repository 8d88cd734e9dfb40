"""A server's address and credentials, for ghz and for single gRPC calls with curl."""

import dataclasses
import pathlib
import re
import subprocess
import tempfile
import urllib.parse

# The exit codes of load-tests/ghz/run.
FAILED, INVALID, NO_ACCESS, NOT_FOUND, NO_TOOL = 1, 2, 3, 4, 6
STATUSES = {
    "3": (INVALID, "invalid request"),
    "5": (NOT_FOUND, "not found"),
    "7": (NO_ACCESS, "access denied"),
    "12": (NO_ACCESS, "the server lacks this RPC"),
    "14": (NO_ACCESS, "unavailable"),
    "16": (NO_ACCESS, "pass a valid token in WHENCE_TOKEN or --token-file"),
}


class Failure(Exception):
    """A one-line message and an exit code."""

    def __init__(self, code: int, message: str) -> None:
        super().__init__(" ".join(message.split()))
        self.code = code


@dataclasses.dataclass(frozen=True)
class Endpoint:
    address: str
    timeout: float = 10
    tls: bool = False
    ca: str = ""
    cert: str = ""
    key: str = ""
    server_name: str = ""
    token: str = dataclasses.field(default="", repr=False)

    def ghz_config(self) -> dict[str, object]:
        """Includes the token, so it belongs in a private file."""
        return {
            "host": self.address,
            "timeout": f"{self.timeout:.3f}s",
            "insecure": not self.tls,
            "cacert": self.ca,
            "cert": self.cert,
            "key": self.key,
            "cname": self.server_name,
            "metadata": {"authorization": f"Bearer {self.token}"} if self.token else {},
        }

    def call(self, method: str, request: bytes) -> bytes:
        """Calls SERVICE.METHOD or SERVICE/METHOD, and raises Failure unless the status is OK."""
        headers = ["content-type: application/grpc", "te: trailers", f"grpc-timeout: {self.timeout * 1000:.0f}m"]
        if self.token:
            headers.append(f"authorization: Bearer {self.token}")
        frame = b"\0" + len(request).to_bytes(4, "big") + request
        with tempfile.TemporaryDirectory() as private:
            sent, received = pathlib.Path(private, "sent"), pathlib.Path(private, "received")
            sent.write_text("\n".join(headers))
            command = [*self._curl(method), "-H", f"@{sent}", "-D", str(received), "--data-binary", "@-"]
            # In its own session, curl finishes its call after Ctrl-C.
            done = subprocess.run(command, input=frame, capture_output=True, start_new_session=True)
            text = received.read_text(errors="replace") if received.exists() else ""
        trailers = dict(re.findall(r"^grpc-(status|message): *(.*)$", text, re.MULTILINE))
        if "status" not in trailers:
            cause = (done.stderr.decode(errors="replace") or text).partition("\n")[0].strip()
            raise Failure(
                NO_ACCESS,
                f"no gRPC response from {self.address} {'with' if self.tls else 'without'} TLS; "
                f"check --server and the --tls options: {cause}",
            )
        if trailers["status"] != "0":
            code, summary = STATUSES.get(trailers["status"], (FAILED, f"gRPC status {trailers['status']}"))
            raise Failure(code, f"{summary}: {urllib.parse.unquote(trailers.get('message', ''))}")
        return done.stdout[5:]

    def _curl(self, method: str) -> list[str]:
        command = ["curl", "-q", "-gsS", "--noproxy", "*", "--max-time", str(self.timeout + 1)]
        command.append("--http2" if self.tls else "--http2-prior-knowledge")
        for option, file in (("--cacert", self.ca), ("--cert", self.cert), ("--key", self.key)):
            if file:
                command += [option, file]
        if self.server_name:
            command += ["--connect-to", f"::{self.address}"]
        path = re.sub(r"\.(?=\w+$)", "/", method)
        return [*command, f"{'https' if self.tls else 'http'}://{self.server_name or self.address}/{path}"]
