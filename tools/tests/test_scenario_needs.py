# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A scenario fetches the etcd versions that it needs, and no others."""

from __future__ import annotations

from pathlib import Path

import pytest

from etcd_testbed import releases
from etcd_testbed.docker.lab import Scenario
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7
from tools.scenarios import needs
from tools.scenarios.catalogue import SCENARIOS


@pytest.fixture
def fetched_for(monkeypatch, tmp_path):
    """The arguments of `releases --brief` for a scenario, on a machine with the given versions."""

    def arguments(name, installed, **variables):
        available = {version: releases.Release(version, Path("etcd"), Path("etcdctl")) for version in installed}
        monkeypatch.setattr(releases, "available", lambda: available)
        variables |= {
            "MOLECULE_FILE": str(SCENARIOS / name / "molecule.yml"),
            "MOLECULE_SCENARIO_NAME": name,
            "MOLECULE_EPHEMERAL_DIRECTORY": str(tmp_path),
        }
        missing = needs.missing_releases(Scenario.from_environment(variables))
        return [word for need in missing for word in need.arguments[need.arguments.index("--brief") + 1 :]]

    monkeypatch.delenv(releases.OVERRIDE, raising=False)
    monkeypatch.delenv(needs.HOPS, raising=False)
    return arguments


@pytest.mark.parametrize(
    ("name", "installed", "expected"),
    [
        ("default", [], ["--fetch-maintained"]),
        ("default", ["3.4.23"], ["--fetch-maintained"]),
        ("default", [ETCD_3_6], []),
        ("role_upgrade", [], ["--fetch", "3.4.23", ETCD_3_5]),
        ("role_upgrade", ["3.4.23", "3.5.16"], ["--fetch", ETCD_3_5]),
        ("role_upgrade", ["3.4.23", ETCD_3_5], []),
        ("role_downgrade", [ETCD_3_7], ["--fetch", ETCD_3_6, ETCD_3_5]),
    ],
)
def test_only_missing_versions_are_fetched(fetched_for, name, installed, expected):
    assert fetched_for(name, installed) == expected


def test_any_patch_release_satisfies_a_selected_minor_version(fetched_for):
    assert fetched_for("default", [ETCD_3_7], ETCD_LAB_VERSION="3.6") == ["--fetch", ETCD_3_6]
    assert fetched_for("default", ["3.6.0"], ETCD_LAB_VERSION="3.6") == []


def test_hops_are_fetched(fetched_for, monkeypatch):
    monkeypatch.setenv(needs.HOPS, "3.7-3.6-3.5.30")
    assert fetched_for("role_killed", [ETCD_3_7]) == ["--fetch", ETCD_3_6, "3.5.30"]


def test_unknown_minor_version_is_refused(fetched_for):
    with pytest.raises(releases.ReleaseMissing):
        fetched_for("default", [], ETCD_LAB_VERSION="2.9")
