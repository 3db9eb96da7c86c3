# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A distribution's packages, through the steps that download and install them."""

import pytest

from tests.support.module_results import output
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import Run, change
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import STAGING, at_move, upgrading

TARGET = {"version": "3.7.3"}
NOT_HELD = {"not_held": ["kv"]}
# The answers before and after the hold.
GETS_HELD = [NOT_HELD, {}]


def download(free=2048, damaged="", binaries="usr/bin/etcd", version="3.7.3", **answers):
    def find(call):
        return output("1\n\n1" if "--field" in call.text else damaged if "--extract" in call.text else binaries)

    state, space = upgrading().context(), {"free": free}
    return play("install.stage_version", state, find=find, probes=space, host_info={"version": version}, **answers)


def install(manager="apt", **options):
    run = Run("upgrade", upgrade_to="3.6.16", **options)
    run.variables["ansible_facts"] = {"pkg_mgr": manager}
    return run


def test_packages_are_downloaded_and_tested_but_not_installed():
    step = download()
    assert "--download-only" in step.args("apt-get")["argv"]
    assert [call.check_mode for call in step.all("apt present")] == [True]
    assert step.args("host_info")["program"] == f"{STAGING}/unpacked/usr/bin/etcd"
    assert [one["path"] for one in step.args("member_change stage")["renames"]] == ["/usr/bin/etcd"]


@pytest.mark.parametrize(
    ("fault", "outcome", "unpacks"),
    [
        ({"free": 2047}, "too_little_room", False),
        ({"damaged": "etcd.deb"}, "binary_unavailable", True),
        ({"version": "3.6.16"}, "binary_unavailable", True),
    ],
)
def test_packages_that_cannot_be_used_are_deleted(fault, outcome, unpacks):
    step = download(**fault)
    assert (step.outcome, any("--extract" in call.text for call in step.calls)) == (outcome, unpacks)
    assert step.calls[-1].args == {"paths": [STAGING]}


@pytest.mark.parametrize("answers", [{"binaries": ""}, {"setup": {"ansible_facts": {"ansible_pkg_mgr": "dnf"}}}])
def test_without_downloaded_packages_no_binary_is_staged(answers):
    assert download(**answers).args("member_change stage")["renames"] == []


@pytest.mark.parametrize(("manager", "module"), [("apt", "apt"), ("dnf", "package")])
def test_an_installation_starts_no_unit_and_ends_with_a_hold(manager, module):
    step = play("install.stage_version", install(manager, service="orders").context(), host_packages=GETS_HELD)
    mask, installation, _before, hold, _after = step.calls
    assert (mask.args["masked"], installation.module, hold.label) == (True, module, "apt-mark hold")
    assert installation.args.get("policy_rc_d") == 101 or installation.environment["SYSTEMD_OFFLINE"] == "1"
    assert installation.environment["NEEDRESTART_SUSPEND"] == "1"


FEDORA = {"architecture": "x86_64", "name": "Fedora 43", "ids": ["fedora"], "version": "43"}


def test_the_installed_package_of_a_file_is_released_first_and_then_held():
    run = install("dnf", system=FEDORA, packages=["/srv/etcd-3.6.16.rpm"])
    answers = [{"locks": {"kv": ["kv-3.*"]}}, *GETS_HELD]
    step = play("install.stage_version", run.context(), host_packages=answers)
    actions = [call.text.removeprefix("dnf versionlock ") for call in step.calls if call.module != "host_packages"]
    assert actions[1:] == ["delete kv kv-3.*", "package present", "delete kv", "add kv"]


@pytest.mark.parametrize(("holds", "outcome"), [(True, "binary_unavailable"), (False, "ok")])
def test_packages_that_dnf_cannot_hold_are_installed_only_without_a_hold(holds, outcome):
    run = install("dnf", system=FEDORA, hold_packages=holds)
    step = play("install.stage_version", run.context(), dnf={"rc": 1, "stderr": "No such command: versionlock."})
    is_installed = any(call.module == "package" for call in step.calls)
    assert (step.outcome, is_installed) == (outcome, not holds)


def test_a_failed_hold_fails_the_installation():
    failure = {"apt-mark hold": {"rc": 100, "stderr": "E: Could not get lock"}, "host_packages": GETS_HELD}
    assert play("install.stage_version", install("apt").context(), **failure).outcome == "binary_unavailable"


@pytest.mark.parametrize("installed", [NOT_HELD, {"names": []}])
def test_a_hold_that_the_package_manager_does_not_list_fails_the_installation(installed):
    step = play("install.stage_version", install("dnf", system=FEDORA).context(), host_packages=installed)
    assert step.outcome == "binary_unavailable"


def test_another_instance_keeps_the_unit_of_the_package_as_it_was():
    run = install(service="orders", neighbors=[instance(enabled=False)])
    assert play("install.stage_version", run.context()).args("systemd_service") == {
        "name": "etcd.service",
        "enabled": False,
    }


@pytest.mark.parametrize(("version", "outcome"), [("3.7.3", "ok"), ("3.6.16", "verification_failed")])
def test_a_member_is_not_restarted_into_a_package_with_another_version(version, outcome):
    state = at_move(upgrading(), "upgrade", 1, change=change())
    step = play("members.restart", state, etcd_restart=TARGET, host_info={"version": version})
    assert (step.outcome, "etcd_restart" in step.labels) == (outcome, outcome == "ok")
