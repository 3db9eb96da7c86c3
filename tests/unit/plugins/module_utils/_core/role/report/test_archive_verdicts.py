# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A WAL archive is called restorable, and its restore is advised, only if `restore` would accept it."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import offers_in
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import (
    archive_verdicts,
    verified_diagnosis,
)

from tests.support.module_results import refused
from tests.unit.plugins.module_utils._core.archive.test_health import STATUS
from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, Incident, planners_answering
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS

TOO_NEW = "version_unsupported"


def archiving(incident, *versions):
    """The first hosts have an archive of these etcd versions. All hosts have etcd 3.6."""
    for host, version in zip(HOSTS, versions, strict=False):
        incident.observed(host)["jobs"] = {"archive": {**STATUS, "uploaded_version": version}}
    return incident


def codes(incident, *, on_new_hosts=True):
    verdicts = archive_verdicts(incident.context(), incident.seen(), on_new_hosts=on_new_hosts)
    return {member: refusal and refusal.code for member, refusal in verdicts.items()}


def test_each_archive_is_compared_with_the_installed_etcd_unless_its_version_is_unknown():
    assert codes(Incident()) == {}
    assert codes(archiving(Incident(), "3.6.18", "3.7.5", None)) == {"n1": None, "n2": TOO_NEW}


def test_one_host_with_an_older_etcd_prevents_the_restore():
    incident = archiving(Incident(), "3.6.18", "3.5.34")
    incident.observed("h3")["version"] = "3.5.34"
    assert codes(incident) == {"n1": TOO_NEW, "n2": None}


def test_the_version_of_the_inventory_counts_for_hosts_without_etcd():
    incident = archiving(Incident(version="3.5.34"), "3.6.18")
    assert codes(incident) == {"n1": TOO_NEW}
    assert codes(incident, on_new_hosts=False) == {"n1": None}
    incident.observed("h3")["version"] = None
    assert codes(incident, on_new_hosts=False) == {"n1": TOO_NEW}


def test_the_status_of_an_earlier_release_gets_the_version_from_the_backups_record():
    incident = archiving(Incident(), None)
    incident.observed()["backups"] = {"newest": {"path": "/b/monday.db", "storage_version": "3.7.0"}}
    assert codes(incident) == {"n1": TOO_NEW}


@pytest.mark.parametrize(
    ("origin", "code"), [("unit", None), ("pod", None), ("process", "managed_elsewhere"), ("k3s", "managed_elsewhere")]
)
def test_another_tools_members_must_be_startable(origin, code):
    assert codes(archiving(Incident(origin), "3.6.18")) == {"n1": code}


@pytest.mark.parametrize(("image", "code"), [("", "binary_unavailable"), ("etcd:3.6", None)])
def test_another_tools_members_need_a_binary_or_an_image(image, code):
    incident = archiving(Incident().discover(instance(image=image)), "3.6.18")
    incident.observed("h3")["version"] = None
    assert codes(incident) == {"n1": code}


def test_a_refusal_of_the_group_needs_no_version():
    assert codes(archiving(Incident().discover(instance(), "h3"), None)) == {"n1": "managed_elsewhere"}


def test_the_inventory_must_have_the_name_of_the_cluster():
    incident = archiving(Incident(), "3.6.18")
    for host in HOSTS:
        incident.observed(host)["history"]["record"]["name"] = "other"
    assert codes(incident) == {"n1": "cluster_name_mismatch"}


@pytest.mark.parametrize(
    ("password", "accept", "code"),
    [("", [], "root_password_unknown"), ("secret", [], None), ("", ["root_password_unknown"], None)],
)
def test_a_backup_with_authentication_needs_a_login(password, accept, code):
    incident = archiving(Incident(accept=accept), "3.6.18")
    incident.shared["root_password"] = password
    incident.observed()["backups"] = {"newest": {"authentication": True}}
    assert codes(incident) == {"n1": code}


def test_an_unreachable_host_is_no_obstacle():
    assert codes(archiving(Incident().gone("h3"), "3.6.18")) == {"n1": None}


@pytest.mark.parametrize(("cluster_id", "expected"), [("c1", {"n1": None}), ("restored", {})])
def test_the_archive_of_a_replaced_cluster_is_not_restorable(cluster_id, expected):
    incident = archiving(Incident(), "3.6.18")
    incident.response = {**incident.cluster(), "cluster_id": cluster_id}
    assert codes(incident) == expected


@pytest.mark.parametrize(
    ("incident", "versions", "is_advised"),
    [
        ({}, ["3.6.18"], True),
        ({}, ["3.7.5"], False),
        ({}, ["3.7.5", "3.6.18"], True),
        ({}, ["3.7.5", None], True),
        ({"version": "3.5.34"}, ["3.6.18"], True),
        ({"origin": "process"}, ["3.6.18"], False),
    ],
)
def test_a_restore_is_advised_unless_these_hosts_would_refuse_every_archive(incident, versions, is_advised):
    incident = archiving(Incident(**incident), *versions)
    for host in HOSTS:
        incident.down(host, CRC, damage=["the database is damaged"])
    planners = planners_answering(refused("no_survivor"))
    seen = incident.seen()

    outage = verified_diagnosis(incident.context(), seen, planners).findings[0]

    assert ("restore" in [offer.playbook for offer in offers_in(outage.next_step, seen.context)]) == is_advised
    assert outage.next_step
