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
