import os
import subprocess
import sys
from pathlib import Path

import pytest
from fakes import PATIENCE, reply


def run(program, **variables):
    command = [sys.executable, Path(__file__).with_name("gevent_programs.py"), program]
    ended = subprocess.run(
        command, env=os.environ | variables, timeout=2 * PATIENCE, capture_output=True, text=True
    )
    assert ended.returncode == 0, ended.stderr
    assert "Traceback" not in ended.stderr


def test_a_child_follows_its_map_and_leaves_the_parent_its_lock_and_events(quorate_tenant):
    run("patch_before_the_fork")


def test_a_child_stops_renewing_the_lease_of_its_parent(scripted):
    gateway = scripted(reply({"id": "7", "ttl_ms": 600}))
    run("renewal_is_due_in_the_child", QUORATE_URL=gateway.url, QUORATE_TOKEN="token")


@pytest.mark.parametrize("program", ["patch_after_the_first_call", "patch_during_a_call"])
def test_https_works_after_a_late_patch(scripted, tls, tmp_path, program):
    url, ca = scripted(reply(1), tls=tls).url, str(tmp_path / "ca")
    run(program, QUORATE_URL=url, QUORATE_TOKEN="token", QUORATE_CA=ca)
