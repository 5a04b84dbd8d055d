"""Usage: leaked.py before|after DIRECTORY HOST...

Tries the files of an expelled machine, which are in DIRECTORY/leaked, at each port of the test's hosts. "before" shows that the
attempts can succeed, and "after" that all are refused. DIRECTORY has the current ca.pem, and a valid client's certificate.

Only a failed TLS handshake and a response that denies access count as refusals. A port that is closed or silent fails the test.
"""

import base64
import json
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

GATEWAY, ETCD, NODE, METRICS = 8443, 2379, 7101, (7201, 8201)
INTERNAL = "quorate.internal.v1.Machines/Authority"
HEALTH = "grpc.health.v1.Health/Check"
GET = "quorate.v1.Kv/Get"
KEY = b"probe"

# With TLS 1.3, a client learns of its certificate's rejection only when it sends or receives.
CURL_CLOSED = {16, 18, 35, 52, 55, 56}
GRPC_DENIED = {"7", "16"}


@dataclass(frozen=True)
class Attempt:
    what: str
    response: str
    refused: bool
    worked_before: bool


class Host:
    def __init__(self, directory: Path, address: str) -> None:
        self.directory = directory
        self.leaked = directory / "leaked"
        self.address = address

    def curl(self, url: str, options: list[str], body: bytes | None) -> tuple[int, str]:
        command = ["curl", "-sSi", "-m", "30", "--noproxy", "*", "--cacert", str(self.directory / "ca.pem"), url, *options]
        if body is not None:
            command += ["--data-binary", "@-"]
        done = subprocess.run(command, input=body or b"", capture_output=True, check=False)
        output = (done.stdout + done.stderr).decode(errors="replace")
        if done.returncode and done.returncode not in CURL_CLOSED:
            sys.exit(f"{url} can't be tried: {output}")
        return done.returncode, output

    def http(self, what: str, port: int, path: str, options: list[str], body: object = None, *, worked: bool = False) -> Attempt:
        content = None if body is None else json.dumps(body).encode()
        code, output = self.curl(f"https://{self.address}:{port}/{path}", [*options, "-H", "Content-Type: application/json"], content)
        status = output.split()[1] if code == 0 else "closed"
        # A metrics port has no routes for credentials, and etcd reports a wrong password as an invalid argument.
        denied = status in ("401", "403") or (port in METRICS and status == "404") or (port == ETCD and "authentication failed" in output)
        return Attempt(f"{what} at {self.address}:{port}/{path}", output, denied, worked)

    def grpc(self, what: str, method: str, options: list[str], *, worked: bool = False, scheme: str = "https") -> Attempt:
        message = b"\x0a" + bytes([len(KEY)]) + KEY if method == GET else b""
        options = [*options, "--http2-prior-knowledge" if scheme == "http" else "--http2", "-H", "Content-Type: application/grpc", "-H", "TE: trailers"]
        code, output = self.curl(f"{scheme}://{self.address}:{NODE}/{method}", options, len(message).to_bytes(5, "big") + message)
        status = re.search(r"grpc-status: (\d+)", output)
        denied = status[1] in GRPC_DENIED if status else code != 0 and "HTTP/2 200" not in output
        return Attempt(f"{what} at {self.address}:{NODE}/{method}", output, denied, worked)

    def text(self, name: str) -> str:
        return (self.leaked / name).read_text().split()[0]

    def certificates(self) -> Iterator[Attempt]:
        secret = ["-H", "quorate-cluster-key: " + self.text("cluster.secret")]
        for name in ("node", "gateway", "forged/h2", "forged/h1", "forged/client"):
            shown = certificate(self.leaked / name)
            yield self.grpc(f"{name}.pem", HEALTH, shown, worked=name in ("node", "gateway", "forged/client"))
            yield self.grpc(f"{name}.pem with cluster.secret", INTERNAL, shown + secret, worked=name in ("node", "gateway"))
            yield from self.data(f"{name}.pem", shown)
        yield self.grpc("cluster.secret without a certificate", INTERNAL, secret)
        yield self.grpc("cluster.secret without TLS", INTERNAL, secret, scheme="http")
        yield self.grpc("cluster.secret with a valid client's certificate", INTERNAL, secret + certificate(self.directory / "client"))

    def data(self, what: str, options: list[str], *, worked: bool = False) -> Iterator[Attempt]:
        for port in (GATEWAY, *METRICS):
            yield self.http(what, port, "v1/kv/" + KEY.decode(), options, worked=worked and port == GATEWAY)
        yield self.http(what, ETCD, "v3/kv/range", options, {"key": base64.b64encode(KEY).decode()}, worked=worked)

    def bearer(self, what: str, token: str, *, worked: bool = False) -> Iterator[Attempt]:
        header = ["-H", "Authorization: Bearer " + token]
        yield from self.data(what, header, worked=worked)
        yield self.grpc(what, GET, header + certificate(self.directory / "client"), worked=worked)

    def sessions(self) -> Iterator[Attempt]:
        file = self.leaked / "sessions.json"
        sessions = json.loads(file.read_text())
        for session in sessions:
            what = "the session in " + session["tenant"]
            claims = json.loads(base64.urlsafe_b64decode(session["access_token"].split(".")[1] + "=="))
            if claims["exp"] < time.time() + 10:
                sys.exit(f"{what} has expired by itself, so its refusal would prove nothing")
            if session["tenant"] == "system":
                yield self.http(what, GATEWAY, "admin/v1/machines", ["-H", "Authorization: Bearer " + session["access_token"]], worked=True)
            else:
                yield from self.bearer(what, session["access_token"], worked=True)
            grant = {"grant_type": "refresh_token", "refresh_token": session["refresh_token"]}
            refreshed = self.http(what, GATEWAY, "v1/auth/token", [], grant, worked=True)
            # A refresh token works once, so the later attempts need its successor.
            if '"refresh_token"' in refreshed.response:
                session.update(json.loads(refreshed.response.split("\r\n\r\n", 1)[1]))
            yield refreshed
        file.write_text(json.dumps(sessions))

    def attempts(self) -> Iterator[Attempt]:
        yield from self.certificates()
        for name in ("cluster.secret", "master.key", "backup.key", "join.token", "machine.token"):
            yield from self.bearer(name, self.text(name))
        yield from self.sessions()
        for tenant, file in (("system", "admin.password"), ("default", "default.password")):
            password = self.text(file)
            login = {"tenant": tenant, "username": "admin", "password": password}
            yield self.http(f"{file} in {tenant}", GATEWAY, "v1/auth/login", [], login, worked=True)
        yield self.http("default.password", ETCD, "v3/auth/authenticate", [], {"name": "default/admin", "password": password}, worked=True)


def certificate(path: Path) -> list[str]:
    return ["--cert", f"{path}.pem", "--key", f"{path}.key"]


def main(when: str, directory: Path, addresses: list[str]) -> int:
    attempts = [attempt for address in addresses for attempt in Host(directory, address).attempts()]
    wrong = [one for one in attempts if (one.worked_before and one.refused if when == "before" else not one.refused)]
    for attempt in wrong:
        print(f"{attempt.what} was {'refused' if attempt.refused else 'not refused'}: {attempt.response[:600]}")
    print(f"{sum(attempt.refused for attempt in attempts)} of {len(attempts)} attempts were refused")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2]), sys.argv[3:]))
