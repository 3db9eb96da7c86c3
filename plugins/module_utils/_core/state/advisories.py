# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The vulnerabilities in etcd's own code, and the feature that each of them needs."""

from __future__ import annotations

import typing as t

from .features import AUTHENTICATION, NAMED_GATEWAY, SPLIT_PORT_CRL, TLS
from .versions import Minor, Version, VersionRule


class Advisory(t.NamedTuple):
    """A vulnerability of etcd.

    name: its CVE or GHSA identifier; empty if none is known.
    feature: the optional feature that a cluster must use to be vulnerable.
    rule: the description and the affected versions.
    introduced: the first affected patch of each minor version to which the feature was backported.
    """

    name: str
    feature: str
    rule: VersionRule
    introduced: t.Mapping[Minor, int] = {}

    def affects(self, version: Version) -> bool:
        return self.rule.affects(version) and version[2] >= self.introduced.get(version[:2], 0)


# etcd PR 23150 to 23152, which followed the releases 3.5.37, 3.6.18 and 3.7.5.
GATEWAY_LENDS_NAME = Advisory(
    "",
    NAMED_GATEWAY,
    VersionRule(
        "a client of the HTTP gateway can act as the common name of the member's certificate, without a login",
        {(3, 4): None, (3, 5): 38, (3, 6): 19, (3, 7): 6},
    ),
)

# The fixed versions are from CHANGELOG/CHANGELOG-3.x.md in etcd's repository, unless a comment names the source. Where
# 3.4 has no fix, its last release has the faulty code.
ADVISORIES = (
    GATEWAY_LENDS_NAME,
    # etcd PR 22386; 3.5.36 server/etcdserver/apply.go Alarm keeps the applier that checks permissions.
    Advisory(
        "",
        AUTHENTICATION,
        VersionRule(
            "after a NOSPACE alarm, any user can delete keys, change users and roles, and disable authentication",
            {(3, 4): None, (3, 5): 36},
        ),
    ),
    # mkGteRange in 3.5.37, 3.6.18 and 3.7.5. server/auth/range_perm_cache.go checks such a request for one key only.
    Advisory(
        "",
        AUTHENTICATION,
        VersionRule(
            "a request with an explicitly empty range end may extend from a permitted key to all later keys",
            {(3, 4): None, (3, 5): 37, (3, 6): 18, (3, 7): 5},
        ),
    ),
    Advisory(
        "GHSA-xg4h-6gfc-h4m8",
        AUTHENTICATION,
        VersionRule(
            "a user who may read one key can watch all later keys", {(3, 4): None, (3, 5): 33, (3, 6): 14, (3, 7): 1}
        ),
    ),
    Advisory(
        "GHSA-6vch-q96h-7gc3",
        TLS,
        VersionRule(
            "unfinished TLS handshakes never time out, and can exhaust a member's memory",
            {(3, 4): None, (3, 5): 33, (3, 6): 14, (3, 7): 1},
        ),
    ),
    Advisory(
        "GHSA-3wh4-j44w-pg92",
        SPLIT_PORT_CRL,
        VersionRule(
            "with listen-client-http-urls, the gRPC port accepts revoked certificates",
            {(3, 4): None, (3, 5): 32, (3, 6): 13},
            since=(3, 4, 25),
        ),
        introduced={(3, 5): 8},
    ),
    # etcd PR 21681 to 21683.
    Advisory(
        "CVE-2026-44283",
        AUTHENTICATION,
        VersionRule(
            "a put in a transaction can read the previous value or attach a lease without permission",
            {(3, 4): 44, (3, 5): 30, (3, 6): 11},
        ),
    ),
    Advisory(
        "CVE-2026-33413",
        AUTHENTICATION,
        VersionRule("several APIs can be used without authorization", {(3, 4): 42, (3, 5): 28, (3, 6): 9}),
    ),
    Advisory(
        "CVE-2026-33343",
        AUTHENTICATION,
        VersionRule("nested transactions bypass the permission checks", {(3, 4): 42, (3, 5): 28, (3, 6): 9}),
    ),
    # etcd PR 15814 and 15815.
    Advisory(
        "CVE-2023-32082",
        AUTHENTICATION,
        VersionRule("a user can list the keys of a lease without permission to read them", {(3, 4): 26, (3, 5): 9}),
    ),
    Advisory(
        "CVE-2021-28235",
        AUTHENTICATION,
        VersionRule("a password is not cleared after the login, and can leak", {(3, 4): 25, (3, 5): 8}),
    ),
)
