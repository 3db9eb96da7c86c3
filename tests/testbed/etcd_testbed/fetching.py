# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetches missing etcd releases, each from its first working source.

A lock per release serializes concurrent processes and clones, so each release is fetched once. It is added to the cache
by an atomic rename.
"""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from . import cache, catalogue, debian_packages, go_modules, official_archive, releases
from .release_cache import FetchFailed

LOCK_TIMEOUT = 1800
"""Timeout for another process that is fetching the same release."""
PARALLEL_BUILDS = 2
"""The maximum number of concurrent Go builds. They overlap well, because each has serial and parallel phases."""
DEFAULT_SOURCES = (go_modules.SOURCE, official_archive.SOURCE)

_builds = threading.Semaphore(PARALLEL_BUILDS)


@dataclass(frozen=True)
class Fetched:
    """The result of a fetch: its source and duration, or the error."""

    version: str
    source: str | None
    problem: str = ""
    seconds: float = 0.0


def missing(wanted: Iterable[str] = ()) -> list[str]:
    """Returns the wanted versions that are not installed. Defaults to the whole catalogue.

    Raises LookupError for a minor version that is not in the catalogue.
    """
    installed = releases.available()
    versions = [catalogue.exact(version) for version in wanted] or list(catalogue.load())
    return [version for version in dict.fromkeys(versions) if version not in installed]


def fetch(versions: Sequence[str], tell: Callable[[Fetched], None]) -> None:
    """Fetches the versions in parallel and passes each result to the callback. Failures are not raised."""
    known = catalogue.load()
    with ThreadPoolExecutor(max(1, len(versions))) as pool:
        for _ in pool.map(lambda version: tell(_try_fetch(version, _sources(version, known))), versions):
            pass


def maintained() -> releases.Release | None:
    """Returns this machine's default release if it is maintained or the user selected it, or else ``None``."""
    if not releases.available():
        return None
    default = releases.find()
    return default if os.environ.get(releases.OVERRIDE) or default.numbers >= catalogue.OLDEST_MAINTAINED else None


def fetch_maintained() -> releases.Release:
    """Fetches one maintained release, without root. Raises ReleaseMissing with the error of every source.

    Downloads come first, because a build takes minutes: etcd's latest archive, then Debian's packages.
    """
    latest = catalogue.exact(catalogue.LATEST)
    packaged = [
        (version, source)
        for version, sources in reversed(catalogue.load().items())
        for source in sources
        if source.startswith(debian_packages.SOURCE) and catalogue.numbers(version) >= catalogue.OLDEST_MAINTAINED
    ]
    problems = []
    for version, source in ((latest, official_archive.SOURCE), *packaged, (latest, go_modules.SOURCE)):
        problems.append(_try_fetch(version, [source]).problem)
        # Debian may package a newer release than the catalogue lists.
        if release := maintained():
            return release
    raise releases.ReleaseMissing(
        f"cannot fetch a maintained etcd ({'; '.join(dict.fromkeys(problems))}); "
        f"check the network connection, or set {releases.OVERRIDE} to an etcd binary"
    )


def _sources(version: str, known: Mapping[str, Sequence[str]]) -> Iterable[str]:
    """Returns the sources to try for a version, in order. They always include the official archive."""
    return dict.fromkeys((*known.get(version, DEFAULT_SOURCES), official_archive.SOURCE))


def _try_fetch(version: str, sources: Iterable[str]) -> Fetched:
    started = time.monotonic()
    try:
        with cache.locked(f"etcd-{version}", LOCK_TIMEOUT):
            source, problem = _try_sources(sources, version)
    except cache.CacheUnusable as unusable:
        source, problem = None, str(unusable)
    return Fetched(version, source, problem, time.monotonic() - started)


def _try_sources(sources: Iterable[str], version: str) -> tuple[str | None, str]:
    """Fetches the version unless it is cached. Returns (its source, ""), or (None, the errors of all sources)."""
    if cached := releases.cached().get(version):
        return cached.source, ""
    problems = []
    for source in sources:
        try:
            _fetch_from(source, version)
        except FetchFailed as failed:
            problems.append(f"{source}: {failed}")
        except OSError as failed:
            problems.append(f"{source}: {failed.filename or releases.CACHE}: {failed.strerror}")
        else:
            return source, ""
    return None, "; ".join(problems)


def _fetch_from(source: str, version: str) -> None:
    if source == go_modules.SOURCE:
        with _builds:
            go_modules.fetch(version)
    elif source == official_archive.SOURCE:
        official_archive.fetch(version)
    else:
        debian_packages.fetch(source.removeprefix(debian_packages.SOURCE), version)
