import ssl
import subprocess
from contextlib import ExitStack

import pytest
from fakes import ScriptedGateway


@pytest.fixture
def client(quorate_client):
    return quorate_client


@pytest.fixture
def scripted():
    """Starts gateways that end with the test."""
    with ExitStack() as stack:
        yield lambda *replies, tls=None: stack.enter_context(ScriptedGateway(replies, tls))


@pytest.fixture
def tls(tmp_path):
    """A server's context, whose certificate is in the file `ca`."""
    command = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out ca"
        " -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    )
    subprocess.run(command.split(), cwd=tmp_path, check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "ca", tmp_path / "key")
    return context
