"""Fixtures for pytest, which finds this module by its entry point."""

from collections.abc import Iterator

import pytest

from . import Client, testing

# Machines that run tests are often busy.
_TIMEOUT_SECONDS = 60


@pytest.fixture(scope="session")
def quorate_server() -> Iterator[testing.Server]:
    """The session's Quorate server."""
    with testing.server() as server:
        yield server


@pytest.fixture
def quorate_tenant(quorate_server: testing.Server) -> Iterator[testing.Tenant]:
    """A new tenant, which QUORATE_URL and QUORATE_TOKEN select during the test."""
    with quorate_server.tenant() as tenant, pytest.MonkeyPatch.context() as patch:
        patch.setenv("QUORATE_URL", tenant.url)
        patch.setenv("QUORATE_TOKEN", tenant.token)
        yield tenant


@pytest.fixture
def quorate_client(quorate_tenant: testing.Tenant) -> Iterator[Client]:
    """A client of the test's tenant."""
    with Client(quorate_tenant.url, quorate_tenant.token, timeout=_TIMEOUT_SECONDS) as client:
        yield client
