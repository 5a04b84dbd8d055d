"""Fixtures for pytest, which finds this module by its entry point."""

import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from weakref import WeakKeyDictionary

import pytest

from . import Client, testing
from ._gateways import forbidden

# Machines that run tests are often busy.
_TIMEOUT_SECONDS = 60
_ISOLATION = "quorate_isolation"
_early_servers: WeakKeyDictionary[pytest.Config, testing.Server] = WeakKeyDictionary()


def pytest_addoption(parser: pytest.Parser) -> None:
    description = "When the cluster of QUORATE_URL is out of reach: session, fixture or none"
    parser.addini(_ISOLATION, description, default="fixture")


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Runs before conftest.py, which can import the application."""
    _isolate_session(early_config)


def pytest_configure(config: pytest.Config) -> None:
    """A plugin that conftest.py loads has missed the earlier hook."""
    _isolate_session(config)


def _isolate_session(config: pytest.Config) -> None:
    isolation = config.getini(_ISOLATION)
    if isolation not in ("session", "fixture", "none"):
        raise pytest.UsageError(f"{_ISOLATION} must be session, fixture or none, not {isolation}")
    if isolation == "session" and config not in _early_servers:
        cleanup = ExitStack()
        config.add_cleanup(cleanup.close)
        try:
            server = _early_servers[config] = cleanup.enter_context(testing.server())
        except RuntimeError as error:
            raise pytest.UsageError(str(error)) from error
        cleanup.enter_context(_selected_tenant(server, config))


@contextmanager
def _selected_tenant(server: testing.Server, config: pytest.Config) -> Iterator[testing.Tenant]:
    urls = os.environ.get("QUORATE_URL", "").split(",")
    others = [url for url in urls if url.strip().rstrip("/") != server.url]
    with (
        forbidden([] if config.getini(_ISOLATION) == "none" else others),
        server.tenant() as tenant,
        pytest.MonkeyPatch.context() as patch,
    ):
        patch.setenv("QUORATE_URL", tenant.url)
        patch.setenv("QUORATE_TOKEN", tenant.token)
        yield tenant


@pytest.fixture(scope="session")
def quorate_server(pytestconfig: pytest.Config) -> Iterator[testing.Server]:
    """The session's Quorate server."""
    if pytestconfig in _early_servers:
        yield _early_servers[pytestconfig]
    else:
        with testing.server() as server:
            yield server


@pytest.fixture
def quorate_tenant(
    quorate_server: testing.Server, pytestconfig: pytest.Config
) -> Iterator[testing.Tenant]:
    """A new tenant, which QUORATE_URL and QUORATE_TOKEN select during the test."""
    with _selected_tenant(quorate_server, pytestconfig) as tenant:
        yield tenant


@pytest.fixture
def quorate_client(quorate_tenant: testing.Tenant) -> Iterator[Client]:
    """A client of the test's tenant."""
    with Client(quorate_tenant.url, quorate_tenant.token, timeout=_TIMEOUT_SECONDS) as client:
        yield client
