"""Fixtures for pytest, which finds this module by its entry point."""

import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest

from . import Client, testing
from ._gateways import forbidden

# Machines that run tests are often busy.
_TIMEOUT_SECONDS = 60
_ISOLATION = "quorate_isolation"
# Nothing can listen on this port.
_NOWHERE = "http://127.0.0.1:0/blocked-by-pytest"
# None if only a fixture starts the server.
_EARLY_SERVER = pytest.StashKey[testing.Server | None]()


def pytest_addoption(parser: pytest.Parser) -> None:
    description = "What gets a test tenant: each fixture, or also the whole session"
    parser.addini(_ISOLATION, description, default="fixture")


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Runs before conftest.py, which can import the application."""
    _isolate_session(early_config)


def pytest_configure(config: pytest.Config) -> None:
    """A plugin that conftest.py loads has missed the earlier hook."""
    _isolate_session(config)


def _isolate_session(config: pytest.Config) -> None:
    if _EARLY_SERVER in config.stash:
        return
    isolation = config.getini(_ISOLATION)
    if isolation not in ("session", "fixture"):
        raise pytest.UsageError(f"{_ISOLATION} must be session or fixture, not {isolation}")
    config.stash[_EARLY_SERVER] = None
    cleanup = ExitStack()
    config.add_cleanup(cleanup.close)
    cleanup.enter_context(_blocked_shell())
    if isolation == "session":
        try:
            server = config.stash[_EARLY_SERVER] = cleanup.enter_context(testing.server())
        except RuntimeError as error:
            raise pytest.UsageError(str(error)) from error
        cleanup.enter_context(_selected_tenant(server))


@contextmanager
def _blocked_shell() -> Iterator[None]:
    """Replaces the variables too, because child processes and other clients read them."""
    urls = os.environ.get("QUORATE_URL", "")
    with forbidden([_NOWHERE, *urls.split(",")]), pytest.MonkeyPatch.context() as patch:
        if urls:
            patch.setenv("QUORATE_URL", _NOWHERE)
        if os.environ.get("QUORATE_TOKEN") or os.environ.get("QUORATE_ISSUER_TOKEN_FILE"):
            patch.setenv("QUORATE_TOKEN", "blocked-by-pytest")
            patch.delenv("QUORATE_ISSUER_TOKEN_FILE", raising=False)
        yield


@contextmanager
def _selected_tenant(server: testing.Server) -> Iterator[testing.Tenant]:
    # The application may have set the variable on import, for example from a .env file.
    urls = os.environ.get("QUORATE_URL", "").split(",")
    others = [url for url in urls if url.strip().rstrip("/") != server.url]
    with forbidden(others), server.tenant() as tenant, pytest.MonkeyPatch.context() as patch:
        patch.setenv("QUORATE_URL", tenant.url)
        patch.setenv("QUORATE_TOKEN", tenant.token)
        patch.delenv("QUORATE_TENANT", raising=False)
        yield tenant


@pytest.fixture(scope="session")
def quorate_server(pytestconfig: pytest.Config) -> Iterator[testing.Server]:
    """The session's Quorate server."""
    if early := pytestconfig.stash[_EARLY_SERVER]:
        yield early
    else:
        with testing.server() as server:
            yield server


@pytest.fixture
def quorate_tenant(quorate_server: testing.Server) -> Iterator[testing.Tenant]:
    """A new tenant, which QUORATE_URL and QUORATE_TOKEN select during the test."""
    with _selected_tenant(quorate_server) as tenant:
        yield tenant


@pytest.fixture
def quorate_client(quorate_tenant: testing.Tenant) -> Iterator[Client]:
    """A client of the test's tenant."""
    with Client(quorate_tenant.url, quorate_tenant.token, timeout=_TIMEOUT_SECONDS) as client:
        yield client
