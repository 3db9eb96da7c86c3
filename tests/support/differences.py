# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The differences between etcd releases on which tests depend.

A test with a mark such as `@pytest.mark.differs(ADDITION_BESIDE_A_DEAD_VOTER)` runs once for each distinct behavior
of that Difference. Other tests run on the newest release. `test_differences.py` verifies every entry against real
servers.

The client's tests (`tests/integration/client`) and the tests of a cluster's whole life cycle run on every release.
"""

from __future__ import annotations

import functools
import os
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

import pytest

from etcd_testbed import ReleaseMissing, catalogue, releases

RELEASES = tuple(sorted({"3.5.16", *map(catalogue.exact, ("3.3", *releases.TESTED_MINORS))}, key=releases.numbers))
"""The tested releases, oldest first: the newest of each minor version, and 3.5.16.

Debian packages 3.5.16, which behaves much like 3.4. A Difference lists further releases if they behave differently.
"""
CHOICE = "ETCD_TEST_RELEASE"
"""The environment variable that selects one release for all tests, instead of one release for each behavior."""


@dataclass(frozen=True)
class Difference:
    """A behavior of etcd that depends on its release."""

    question: str
    answers: Mapping[str, str]
    """The observed behavior of each release. Later patch releases are expected to behave the same."""
    source: str
    """The place in etcd's code or changelog that confirms the difference."""

    @property
    def asked(self) -> tuple[str, ...]:
        """The releases to test. A listed release that `releases.toml` lacks gives way to its current patch release."""
        known = catalogue.load()
        current = (
            release if release in known else catalogue.exact(catalogue.minor(release)) for release in self.answers
        )
        return tuple(dict.fromkeys(current))

    def answer(self, release: str) -> str:
        """Returns the expected behavior of a release.

        An unlisted release behaves like the next older listed release, preferably of the same minor version.
        """
        wanted = releases.numbers(release)
        older = [listed for listed in self.answers if releases.numbers(listed) <= wanted] or list(self.answers)[:1]
        same_minor = [listed for listed in older if releases.numbers(listed)[:2] == wanted[:2]]
        return self.answers[(same_minor or older)[-1]]

    def releases_to_test(self, newest: str) -> set[str]:
        """Returns one release for each distinct behavior.

        `newest` represents its own behavior. Others use their newest listed release, preferably from `RELEASES`.
        """
        listed = sorted(self.asked, key=lambda release: release in RELEASES)
        release_by_answer = {self.answer(release): release for release in listed}
        return {*release_by_answer.values()} - {release_by_answer.get(self.answer(newest))} | {newest}


GATEWAY = Difference(
    "below which path the JSON gateway serves version 3",
    {"3.3.25": "/v3beta", "3.4.23": "/v3", "3.7.3": "/v3"},
    "server/embed/serve.go (3.4.0)",
)
LEARNERS = Difference(
    "what becomes of a member that is added as a learner",
    {"3.3.25": "voter", "3.4.23": "learner", "3.7.3": "learner"},
    "CHANGELOG-3.4: learners came with 3.4.0; gRPC ignores a field that it does not know",
)
LIST_THROUGH_THE_QUORUM = Difference(
    "whether a member without a quorum tells its list to who asks for a linearizable one",
    {"3.4.23": "told", "3.5.16": "refused", "3.7.3": "refused"},
    "api/etcdserverpb/rpc.proto MemberListRequest.linearizable (3.5.0)",
)
HTTP_STATUS_OF_A_FAILED_PRECONDITION = Difference(
    "which HTTP status the gateway gives to the code 9",
    {"3.4.23": "412", "3.5.16": "400", "3.7.3": "400"},
    "grpc-gateway runtime/errors.go HTTPStatusFromCode, of the release that go.mod names",
)
ADDITION_BESIDE_A_DEAD_VOTER = Difference(
    "whether a member can be added while one of four voters is down",
    {
        "3.4.23": "refused",
        "3.5.16": "refused",
        "3.5.30": "accepted",
        "3.5.34": "accepted",
        "3.6.0": "refused",
        "3.6.16": "accepted",
        "3.7.3": "accepted",
    },
    "server/etcdserver/server.go mayAddMember; pull requests 21641, 21667, 21669 (3.5.30, 3.6.11)",
)
STORED_PROMOTION = Difference(
    "whether a voter that was promoted is a voter in the store that the next minor release reads",
    {
        "3.4.23": "voter",
        "3.5.1": "learner",
        "3.5.16": "learner",
        "3.5.30": "voter",
        "3.5.34": "voter",
        "3.6.16": "voter",
        "3.7.3": "voter",
    },
    "issue 19557 (3.5.20)",
)
UPDATE_OF_A_LEARNER = Difference(
    "what the record of a learner says after an update of its address",
    {
        "3.4.23": "voter",
        "3.5.16": "voter",
        "3.5.30": "voter",
        "3.5.34": "learner",
        "3.6.0": "voter",
        "3.6.16": "learner",
        "3.7.0": "learner",
        "3.7.3": "learner",
    },
    "server/etcdserver/api/membership/cluster.go UpdateRaftAttributes; issue 21694 (3.5.31, 3.6.12)",
)
CODE_OF_A_CALL_THAT_A_LEARNER_REFUSES = Difference(
    "which gRPC code a learner gives with `rpc not supported for learner`",
    {"3.4.23": "14", "3.5.16": "14", "3.5.34": "14", "3.6.16": "9", "3.7.3": "9"},
    "api/v3rpc/rpctypes/error.go ErrGRPCNotSupportedForLearner (3.6.0)",
)
READINESS_OF_A_LEARNER = Difference(
    "what /readyz says of a learner",
    {"3.4.23": "missing", "3.5.16": "ready", "3.5.34": "not ready", "3.6.16": "not ready", "3.7.3": "not ready"},
    "server/etcdserver/api/etcdhttp/health.go learnerCheck",
)
JOINER_OF_3_5 = Difference(
    "what becomes of etcd 3.5 that joins as a learner",
    {"3.4.23": "lives", "3.5.34": "lives", "3.6.16": "ends", "3.7.3": "ends"},
    "server/etcdserver/cluster_util.go isCompatibleWithVers: the joiner judges, after it was added",
)
JOINER_OF_3_7 = Difference(
    "what becomes of etcd 3.7.0 that joins as a learner",
    {"3.5.34": "ends", "3.6.16": "lives", "3.7.3": "lives"},
    "server/etcdserver/apply/apply.go MustUnmarshalMessage: it reads no requests of 3.5 (pull request 21263; 3.7.4)",
)
JOINER_BY_SNAPSHOT = Difference(
    "whether a learner that joins after 150 writes, where 10 entries are kept for it, gets a snapshot and so does not "
    "know the tokens that were given before",
    {"3.5.34": "knows", "3.6.16": "does not know", "3.7.3": "does not know"},
    "server/etcdserver/server.go compactRaftLog, every 100 entries (3.6.0; before, with a snapshot of 10,000 entries)",
)
PROMOTION_AT_A_FOLLOWER_WITH_AUTHENTICATION = Difference(
    "what a follower answers to a promotion while authentication is on",
    {
        "3.4.23": "refused",
        "3.5.16": "refused",
        "3.5.30": "promoted",
        "3.5.34": "promoted",
        "3.6.0": "refused",
        "3.6.16": "promoted",
        "3.7.3": "promoted",
    },
    "server/etcdserver/server.go PromoteMember (3.5.28, 3.6.6)",
)
STATUS_WITH_AUTHENTICATION = Difference(
    "to whom a member tells its status while authentication is on",
    {
        "3.4.23": "anyone",
        "3.5.16": "anyone",
        "3.5.30": "root",
        "3.5.34": "any user",
        "3.6.0": "root",
        "3.6.16": "any user",
        "3.7.3": "any user",
    },
    "server/etcdserver/api/v3rpc/maintenance.go authMaintenanceServer.Status: isPermitted (3.5.28, 3.6.0), "
    "later requireAuthInfo (3.6.9)",
)
LIST_WITH_AUTHENTICATION = Difference(
    "to whom a member tells its list of members while authentication is on",
    {
        "3.4.23": "anyone",
        "3.5.16": "anyone",
        "3.5.30": "any user",
        "3.5.34": "any user",
        "3.6.0": "anyone",
        "3.6.16": "any user",
        "3.7.3": "any user",
    },
    "server/etcdserver/server.go MemberList, requireAuthInfo",
)
HASH_OVER_THE_GATEWAY = Difference(
    "whether the JSON gateway offers the hash of the keys",
    {"3.4.23": "missing", "3.5.1": "missing", "3.5.16": "offered", "3.7.3": "offered"},
    "api/etcdserverpb/rpc.proto HashKV (3.5.2)",
)
HASH_NAMES_ITS_REVISION = Difference(
    "whether the hash of the keys comes with the revision up to which it was made",
    {"3.5.34": "no", "3.6.16": "yes", "3.7.3": "yes"},
    "api/etcdserverpb/rpc.proto HashKVResponse.hash_revision (3.6.0)",
)
STATUS_TELLS_THE_STORAGE_VERSION = Difference(
    "whether a status tells the version of the storage",
    {"3.5.34": "no", "3.6.16": "yes", "3.7.3": "yes"},
    "api/etcdserverpb/rpc.proto StatusResponse.storageVersion (3.6.0)",
)
STATUS_TELLS_THE_QUOTA = Difference(
    "whether a status tells the quota of a member that was started without one",
    {"3.5.34": "no", "3.6.0": "no", "3.6.16": "yes", "3.7.3": "yes"},
    "server/etcdserver/api/v3rpc/maintenance.go Status: 3.6.0 and 3.6.3 tell what was set, 3.6.11 the default of etcd",
)
REMOVED_VARIABLES = Difference(
    "whether ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK is read, or passed over without a word",
    {"3.4.23": "read", "3.5.34": "read", "3.6.16": "read", "3.7.3": "passed over"},
    "pkg/flags/flag.go SetFlagsFromEnv and verifyEnv; server/embed/config.go (3.7.0)",
)
ALL = (
    GATEWAY,
    LEARNERS,
    LIST_THROUGH_THE_QUORUM,
    HTTP_STATUS_OF_A_FAILED_PRECONDITION,
    ADDITION_BESIDE_A_DEAD_VOTER,
    STORED_PROMOTION,
    UPDATE_OF_A_LEARNER,
    CODE_OF_A_CALL_THAT_A_LEARNER_REFUSES,
    READINESS_OF_A_LEARNER,
    JOINER_OF_3_5,
    JOINER_OF_3_7,
    JOINER_BY_SNAPSHOT,
    PROMOTION_AT_A_FOLLOWER_WITH_AUTHENTICATION,
    STATUS_WITH_AUTHENTICATION,
    LIST_WITH_AUTHENTICATION,
    HASH_OVER_THE_GATEWAY,
    HASH_NAMES_ITS_REVISION,
    STATUS_TELLS_THE_STORAGE_VERSION,
    STATUS_TELLS_THE_QUOTA,
    REMOVED_VARIABLES,
)


def on_releases(releases: Iterable[str]) -> list[Any]:
    """Returns pytest parameters for `version`, each of which makes the fixture `etcd_cluster` use that release."""
    return [pytest.param(release, marks=pytest.mark.etcd(version=release)) for release in releases]


def sampled_from(releases: Iterable[str]) -> list[Any]:
    """Returns parameters like `on_releases`, of which a seeded sample runs at least one.

    Use this for a test that is the same on all releases.
    """
    return [
        pytest.param(release, marks=[pytest.mark.etcd(version=release), pytest.mark.sampled("version")])
        for release in releases
    ]


def rows_on_releases(rows: Iterable[Any], difference: Difference, among: Collection[str]) -> list[Any]:
    """Returns the rows, each a pytest.param with an ID, with an etcd version prepended to their values.

    Rows whose ID is in `among` are repeated for each behavior of `difference`. The others run on the newest release.
    """
    return [
        pytest.param(
            version, *row.values, id=f"{version}-{row.id}", marks=[*row.marks, pytest.mark.etcd(version=version)]
        )
        for row in rows
        for version in releases_of([difference] if row.id in among else [])
    ]


@functools.cache
def default_release() -> str:
    """Returns this machine's default etcd release, or the newest tested release if none is installed.

    Tests that depend on no Difference run on this release.
    """
    return _release_for(None)


def _release_for(minor: str | None) -> str:
    """Returns the installed release of a minor version, or else the catalog's. None selects the default version."""
    try:
        return releases.find(minor).version
    except ReleaseMissing:
        return catalogue.exact(minor or catalogue.LATEST)


@functools.cache
def one_of_each_minor(since: str = "3.3") -> tuple[str, ...]:
    """Returns one release of each tested minor version from `since` on. ETCD_TEST_RELEASE limits this to itself.

    An installed release is preferred. Otherwise a missing release is returned, and its tests are skipped.
    """
    if chosen := os.environ.get(CHOICE):
        return (chosen,) if releases.numbers(chosen) >= releases.numbers(since) else ()
    minors = dict.fromkeys(map(catalogue.minor, RELEASES))
    return tuple(_release_for(minor) for minor in minors if releases.numbers(minor) >= releases.numbers(since))


def oldest_and_newest(since: str = "3.3") -> tuple[str, ...]:
    """Returns the first and last of `one_of_each_minor`, for behavior that only etcd's dependencies could change."""
    versions = one_of_each_minor(since)
    return tuple(dict.fromkeys((*versions[:1], *versions[-1:])))


def releases_of(differences: Iterable[Difference]) -> tuple[str, ...]:
    """Returns the releases for a test, oldest first: one for each behavior of each difference, and the default."""
    if chosen := os.environ.get(CHOICE):
        return (chosen,)
    newest = default_release()
    wanted = {newest}.union(*(difference.releases_to_test(newest) for difference in differences))
    return tuple(sorted(wanted, key=releases.numbers))


def parametrize_version(metafunc: pytest.Metafunc) -> None:
    """Parametrizes `version` from a test's `differs` marks, unless the test parametrizes it explicitly.

    Call this from `pytest_generate_tests`.
    """
    parametrized = {
        name for mark in metafunc.definition.iter_markers("parametrize") for name in _argument_names(mark.args[0])
    }
    if "version" in metafunc.fixturenames and "version" not in parametrized:
        differences = [difference for mark in metafunc.definition.iter_markers("differs") for difference in mark.args]
        metafunc.parametrize("version", on_releases(releases_of(differences)))


def _argument_names(argnames: str | Iterable[str]) -> list[str]:
    return [name.strip() for name in argnames.split(",")] if isinstance(argnames, str) else list(argnames)
