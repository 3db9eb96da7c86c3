# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import requirements

from tests.support.ansible_playbook import ROOT
from tests.support.fast_yaml import load_yaml
from tools.matrix import CORES

ROLE = ROOT / "roles" / "etcd_cluster"


@pytest.mark.parametrize("version", ["2.14.0rc1", "2.14.18", "2.23.0.dev0", "2.100.1", "3.0.0"])
def test_a_supported_ansible_core_is_accepted(version):
    assert requirements.check_ansible_core(version) is None


@pytest.mark.parametrize("version", ["2.9.27", "2.13.13"])
def test_an_older_ansible_core_is_refused(version):
    refusal = requirements.check_ansible_core(version)
    assert (refusal.code, version in refusal.message) == ("ansible_unsupported", True)


@pytest.mark.parametrize(("version", "is_refused"), [("2.7", True), ("3.7", True), ("3.8", False), ("3.10", False)])
def test_a_host_needs_python_3_8(version, is_refused):
    refusal = requirements.check_host_python("n1", "/usr/bin/python", version)
    assert (refusal and refusal.code) == ("python_unsupported" if is_refused else None)


def test_the_metadata_and_the_role_name_the_same_oldest_version():
    oldest = requirements.OLDEST_ANSIBLE_CORE
    assert next(iter(CORES)) == oldest
    assert load_yaml((ROOT / "meta/runtime.yml").read_text())["requires_ansible"] == f">={oldest}.0"
    assert load_yaml((ROLE / "meta/main.yml").read_text())["galaxy_info"]["min_ansible_version"] == oldest
    for name in ("phases/options.yml", "phases/too_old.yml", "recover.yml"):
        assert oldest in (ROLE / "tasks" / name).read_text()


@pytest.mark.parametrize(
    ("version", "count"), [("2.14.18", 0), ("{newest}.9", 0), ("{newest}.0.dev0", 0), ("2.100.0.dev0", 1), ("3.0.0", 1)]
)
def test_only_an_ansible_core_after_the_tested_ones_gets_a_warning(version, count):
    assert list(CORES)[-1] == requirements.NEWEST_ANSIBLE_CORE
    assert len(requirements.ansible_core_warnings(version.format(newest=list(CORES)[-1]))) == count
