# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ranges of the advisories, and that no version rule is only documented."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import features, versions
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.advisories import ADVISORIES

# The name, affected versions and unaffected versions, in the order of ADVISORIES.
RANGES = [
    ("", "3.4.45 3.5.37 3.6.18 3.7.5", "3.5.38 3.6.19 3.7.6"),
    ("", "3.4.45 3.5.0 3.5.35", "3.5.36 3.6.0 3.7.0"),
    ("", "3.4.45 3.5.36 3.6.17 3.7.4", "3.5.37 3.6.18 3.7.5"),
    ("GHSA-xg4h-6gfc-h4m8", "3.4.45 3.5.32 3.6.13 3.7.0", "3.5.33 3.6.14 3.7.1"),
    ("GHSA-6vch-q96h-7gc3", "3.3.25 3.4.45 3.5.32 3.6.13 3.7.0", "3.5.33 3.6.14 3.7.1"),
    ("GHSA-3wh4-j44w-pg92", "3.4.25 3.4.45 3.5.8 3.5.31 3.6.0 3.6.12", "3.3.27 3.4.24 3.5.7 3.5.32 3.6.13 3.7.0"),
    ("CVE-2026-44283", "3.4.43 3.5.29 3.6.10", "3.4.44 3.5.30 3.6.11 3.7.0"),
    ("CVE-2026-33413", "3.4.41 3.5.27 3.6.8", "3.4.42 3.5.28 3.6.9 3.7.0"),
    ("CVE-2026-33343", "3.4.41 3.5.27 3.6.8", "3.4.42 3.5.28 3.6.9 3.7.0"),
    ("CVE-2023-32082", "3.4.25 3.5.8", "3.4.26 3.5.9 3.6.0"),
    ("CVE-2021-28235", "3.4.24 3.5.7", "3.4.25 3.5.8 3.6.0"),
]


@pytest.mark.parametrize(("advisory", "expected"), list(zip(ADVISORIES, RANGES, strict=True)))
def test_affected_versions(advisory, expected):
    name, affected, unaffected = expected
    releases = f"{affected} {unaffected} 3.8.0".split()
    assert advisory.name == name
    assert [release for release in releases if advisory.affects(versions.parse(release))] == affected.split()


def test_every_version_rule_is_read_by_a_plugin():
    unread = {name for name, value in vars(versions).items() if isinstance(value, versions.VersionRule)}
    for path in Path(versions.__file__).parents[3].rglob("*.py"):
        source = path.read_text()
        if not any(name in source for name in unread):
            continue
        for node in ast.walk(ast.parse(source)):
            if isinstance(node, ast.Attribute):
                unread.discard(node.attr)
            elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load):
                unread.discard(node.id)
    assert unread == set()


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, None),
        ({"listen-client-urls": "http://a:1", "discovery": "https://b"}, []),
        ({"listen-metrics-urls": "http://a:1,https://a:2"}, [features.TLS]),
        ({"listen-peer-urls": ["unixs://a:1"]}, [features.TLS]),
        ({"listen-client-urls": "https://a:1", "client-crl-file": "/crl"}, [features.TLS]),
        ({"listen-client-http-urls": "https://a:1"}, [features.TLS]),
        (
            {"listen-client-http-urls": "https://a:1", "client-crl-file": "/crl"},
            [features.TLS, features.SPLIT_PORT_CRL],
        ),
    ],
)
def test_features_follow_from_the_settings(settings, expected):
    assert features.configured_features(settings) == expected
