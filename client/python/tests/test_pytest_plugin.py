import json
import os
import subprocess
import sys

import pytest
from fakes import PATIENCE, reply


@pytest.mark.parametrize(
    ("isolation", "fixture", "output", "real_writes"),
    [
        (None, "quorate_tenant", "quorate_isolation=session", 0),
        ("session", "", "1 passed", 0),
        ("none", "quorate_tenant", "1 passed", 1),
        (None, "", "1 passed", 1),
    ],
)
def test_a_client_that_is_created_on_import(
    scripted, quorate_server, tmp_path, isolation, fixture, output, real_writes
):
    real = scripted(reply(1))
    # This launcher reuses the running server.
    token = quorate_server.operator.headers["Authorization"].removeprefix("Bearer ")
    started = json.dumps({"url": quorate_server.url, "operator_token": token})
    files = {
        "launcher": f"#!/bin/sh\necho '{started}'",
        "shop.py": f"import quorate; client = quorate.Client(timeout={PATIENCE})",
        "conftest.py": "import shop",
        "test_shop.py": f"import shop\ndef test({fixture}): shop.client.increment('n')",
        "pytest.ini": f"[pytest]\nquorate_isolation = {isolation}" if isolation else "",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "launcher").chmod(0o700)
    shell = {"QUORATE_URL": real.url + "/", "QUORATE_TOKEN": "t", "QUORATE_COMMAND": "./launcher"}

    command = [sys.executable, "-m", "pytest", "--tb=line"]
    run = subprocess.run(command, cwd=tmp_path, env=os.environ | shell, capture_output=True)

    assert len(real.requests) == real_writes
    assert output in run.stdout.decode()
