"""Usage: writer.py write|check DIRECTORY GATEWAY...

An application that knows only api.key and ca.pem in the directory. "write" puts new keys until the file "stop" appears, and
exits with 3 if a put has failed. "check" reads all acknowledged keys.

Like a load balancer, it tries the next gateway if a connection fails. An error response fails the put at once.
"""

import http.client
import ssl
import sys
import time
import uuid
from pathlib import Path


class Application:
    def __init__(self, directory: Path, gateways: list[str]) -> None:
        tls = ssl.create_default_context(cafile=directory / "ca.pem")
        self.connections = [http.client.HTTPSConnection(host, 8443, timeout=20, context=tls) for host in gateways]
        self.headers = {"Authorization": "Bearer " + (directory / "api.key").read_text().strip()}
        self.acknowledged = directory / "acknowledged"
        self.stop = directory / "stop"

    def send(self, method: str, key: str, body: str | None) -> tuple[int, str]:
        failures = []
        for _ in range(len(self.connections)):
            connection = self.connections[0]
            try:
                connection.request(method, "/v1/kv/" + key, body, self.headers)
                response = connection.getresponse()
                return response.status, response.read().decode()
            except (OSError, http.client.HTTPException) as error:
                failures.append(f"{connection.host}: {error!r}")
                self.next_gateway()
        return 0, "; ".join(failures)

    def next_gateway(self) -> None:
        self.connections[0].close()
        self.connections.append(self.connections.pop(0))

    def write(self) -> int:
        succeeded = failed = 0
        with self.acknowledged.open("a") as log:
            while not self.stop.exists():
                key = uuid.uuid4().hex
                status, text = self.send("PUT", key, key[::-1])
                if status in (200, 201):
                    succeeded += 1
                    print(key, file=log, flush=True)
                else:
                    failed += 1
                    if failed <= 3:
                        print(f"{time.strftime('%T')} a put has failed: {status} {text}", flush=True)
                time.sleep(0.2)
        print(f"{succeeded} puts were acknowledged, and {failed} have failed")
        return 3 if failed or not succeeded else 0

    def check(self) -> int:
        keys = self.acknowledged.read_text().split()
        wrong = [(key, found) for key in keys if (found := self.send("GET", key, None)) != (200, key[::-1])]
        print(f"{len(keys) - len(wrong)} of {len(keys)} acknowledged keys are right", *wrong[:3])
        return 1 if wrong or not keys else 0


if __name__ == "__main__":
    application = Application(Path(sys.argv[2]), sys.argv[3:])
    sys.exit(application.write() if sys.argv[1] == "write" else application.check())
