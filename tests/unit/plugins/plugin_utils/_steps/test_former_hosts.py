# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host of a removed member."""

import pytest
from ansible.errors import AnsibleConnectionFailure

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.data.test_former_hosts import OWN, leaving
from tests.unit.plugins.module_utils._core.role.runs import PKI
from tests.unit.plugins.plugin_utils._steps.checked import play

FOUND = {"instances": [{key: OWN[key] for key in ("supervisor", "settings", "managed")}]}


def clean(name, member_id, *others, found=FOUND, **data):
    state = leaving("remove", name, *others).context()
    stored = {"data": {"member_id": member_id, **data}}
    return play("former_hosts.clean", state, host_discovery=found, member_data=stored)


@pytest.mark.parametrize(("name", "member_id", "host"), [("n3", "a3", "h3"), ("n4", "a4", "n4")])
def test_the_unit_is_disabled_and_every_copy_of_the_keys_deleted(name, member_id, host):
    (call,) = clean(name, member_id, "n4").all("host_cleanup")
    assert (call.host, call.args["units"][-1]) == (host, "etcd.service")
    assert len([path for path in call.args["paths"] if path.startswith(PKI) and "peer.key" in path]) == 3


@pytest.mark.parametrize(("member_id", "cluster_id"), [("a1", "c1"), ("a4", "other")])
def test_the_files_of_a_current_member_or_another_cluster_stay(member_id, cluster_id):
    assert clean("n4", member_id, "n4", cluster_id=cluster_id).all("host_cleanup") == []


@pytest.mark.parametrize("failure", [AnsibleConnectionFailure("no route"), error("server_error")])
def test_a_dead_host_outside_the_group_is_only_a_warning(failure):
    step = clean("n4", "a4", "n4", found=failure)
    assert (step.outcome, len(step.warnings), step.result["host"]) == ("ok", 1, "")


def test_the_controller_is_never_cleaned():
    assert clean("n4", "a4").calls == []


def test_a_unit_that_the_role_has_not_installed_is_not_disabled():
    found = {"instances": [{**FOUND["instances"][0], "managed": False}]}
    (call,) = clean("n3", "a3", found=found).all("host_cleanup")
    assert "etcd.service" not in call.args["units"]
