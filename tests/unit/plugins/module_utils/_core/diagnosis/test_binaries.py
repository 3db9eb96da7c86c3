# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A binary that cannot be executed is a cause of its own, and `deploy` is its repair only where it installs again."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.exits import classify_exit
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import Objection, Offer

from tests.support.findings import follow
from tests.unit.plugins.module_utils._core.diagnosis.incidents import IN_USE, NO_RESPONSE, Incident
from tests.unit.plugins.module_utils._core.role.runs import HOSTS

STEP = "etcd.service: Failed at step EXEC spawning /usr/bin/etcd: "
ARCHIVE = {"install_from": "archive", "version": "3.6.9"}


def broken(incident, kind="no_program", hosts=("h3",), path=""):
    for host in hosts:
        binary = path or incident.context(host).desired["binary"]
        incident.down(host, f"{STEP}Exec format error", binary_fault={"path": binary, "kind": kind, "detail": "/opt"})
    return incident


def repair(incident, **fields):
    """Returns whether the next step begins with the playbook, and its commands."""
    (cause, *_others) = (found for found in incident.findings(**fields) if found["code"] == "binary_unusable")
    commands = follow(cause, lambda *_command: None, lambda *_playbook: [])
    return cause["next_step"].startswith("Install it again"), commands


@pytest.mark.parametrize("kind", ["missing", "no_program", "truncated", "other_machine"])
def test_deploy_installs_a_damaged_binary_from_its_archive(kind):
    assert repair(broken(Incident(**ARCHIVE), kind)) == (True, ["deploy"])


def test_deploy_repairs_all_members_after_a_power_loss():
    incident = broken(Incident(**ARCHIVE), hosts=HOSTS)
    incident.response = NO_RESPONSE
    assert incident.codes()[:3] == ["binary_unusable"] * 3
    assert repair(incident) == (True, ["deploy"])


@pytest.mark.parametrize(
    ("kind", "commands"), [("no_permission", ["chmod"]), ("noexec", ["mount"]), ("no_interpreter", []), ("denied", [])]
)
def test_other_faults_are_repaired_before_the_start(kind, commands):
    assert repair(broken(Incident(**ARCHIVE), kind)) == (False, [*commands, "deploy"])


@pytest.mark.parametrize("source", ["package", "present"])
def test_deploy_does_not_install_from_other_sources(source):
    incident = broken(Incident(install_from=source))
    assert repair(incident) == (False, ["deploy"])
    assert ("--reinstall" in incident.findings()[0]["next_step"]) is (source == "package")


def test_deploy_does_not_install_a_binary_that_only_the_unit_names():
    assert repair(broken(Incident(**ARCHIVE), path="/former/etcd")) == (False, ["deploy"])
    assert repair(broken(Incident("unit"))) == (False, ["restart"])


@pytest.mark.parametrize("other", [Incident.gone, Incident.emptied, lambda incident, host: incident.down(host, IN_USE)])
def test_binary_is_repaired_by_hand_if_another_member_would_stop_deploy(other):
    assert repair(other(broken(Incident(**ARCHIVE)), "h2")) == (False, ["systemctl"])


def test_binary_is_repaired_by_hand_if_deploy_would_refuse():
    objections = {Offer("deploy"): Objection("ca_stale", "it is stale", "Copy it.")}
    assert repair(broken(Incident(**ARCHIVE)), objections=objections) == (False, ["systemctl"])


@pytest.mark.parametrize(
    ("line", "code"),
    [
        (f"{STEP}Exec format error", "binary_unusable"),
        (f"{STEP}Permission denied", "binary_unusable"),
        ("etcd.service: Main process exited, code=exited, status=203/EXEC", "binary_unusable"),
        ("etcd.service: Failed at step CHDIR spawning /usr/bin/etcd: No such file or directory", "invalid_settings"),
    ],
)
def test_log_alone_does_not_blame_a_setting_or_the_data(line, code):
    assert classify_exit(line).code == code
