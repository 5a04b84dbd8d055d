import json
import os
import subprocess
import sys

import pytest
from fakes import PATIENCE, reply

IMPORTED = "shop.client.increment('n')"
CHILD = "import quorate; quorate.Client(timeout=1).increment('n')"


@pytest.mark.parametrize(
    ("isolation", "test", "output"),
    [
        (None, f"def test(quorate_tenant): {IMPORTED}", "quorate_isolation=session"),
        (None, f"def test(): {IMPORTED}", "quorate_isolation=session"),
        (None, IMPORTED, "quorate_isolation=session"),
        (
            None,
            f"def test(): assert subprocess.call([sys.executable, '-c', {CHILD!r}])",
            "1 passed",
        ),
        ("session", f"def test(): {IMPORTED}", "1 passed"),
        ("none", f"def test(): {IMPORTED}", "must be session or fixture"),
    ],
)
def test_no_test_reaches_the_cluster_of_the_shell(
    scripted, quorate_server, tmp_path, isolation, test, output
):
    real = scripted(reply(1))
    # This launcher reuses the running server.
    token = quorate_server.operator.headers["Authorization"].removeprefix("Bearer ")
    started = json.dumps({"url": quorate_server.url, "operator_token": token})
    files = {
        "launcher": f"#!/bin/sh\necho '{started}'",
        "shop.py": f"import quorate; client = quorate.Client(timeout={PATIENCE})",
        "conftest.py": "import shop",
        "test_shop.py": f"import shop, subprocess, sys\n{test}",
        "pytest.ini": f"[pytest]\nquorate_isolation = {isolation}" if isolation else "",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "launcher").chmod(0o700)
    shell = {"QUORATE_URL": real.url + "/", "QUORATE_TOKEN": "t", "QUORATE_COMMAND": "./launcher"}

    command = [sys.executable, "-m", "pytest", "--tb=line"]
    run = subprocess.run(command, cwd=tmp_path, env=os.environ | shell, capture_output=True)

    assert not real.requests
    assert output in (run.stdout + run.stderr).decode()
