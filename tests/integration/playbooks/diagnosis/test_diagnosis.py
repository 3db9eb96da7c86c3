# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault of a process or a host gets its code, and its next step repairs the cluster."""

from __future__ import annotations

import pytest

from tests.integration.playbooks.incidents import (
    BINARY,
    PKI,
    REMOVE_DROP_INS,
    START,
    STOP,
    cause_of,
    drop_in,
    fails_after,
    follow,
)
from tests.support.findings import evidence_of, findings_in
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

SETTINGS = "/etc/etcd/etcd.env"
SQUAT = "systemd-run --unit=squatter --socket-property=ListenStream=2380 sleep 600"
# The fault, a part of its evidence, and the repair that the next step describes in words.
FAILED_STARTS = {
    "port_in_use": (SQUAT, ":2380", "systemctl stop squatter.socket squatter.service"),
    "invalid_settings": (f"echo ETCD_MAX_WALS=many >> {SETTINGS}", "ETCD_MAX_WALS", f"sed -i /=many/d {SETTINGS}"),
    "certificate_unusable": (f"cp {PKI}/server.key {PKI}/peer.key", f"{PKI}/peer.crt", "true"),
    "out_of_memory": (drop_in("LimitAS=4G"), "", REMOVE_DROP_INS),
    "cause_unknown": (
        f"printf '#!/bin/sh\\necho panic: a new bug; sleep 0.2; exit 2' > {BINARY}",
        "panic: a new bug",
        f"install /usr/bin/etcd {BINARY}",
    ),
}


def test_a_stopped_majority(site):
    site.on_all(STOP, ["n1", "n2"])
    assert follow(site, cause_of(site, "member_stopped", "n1", "n2")) == ["deploy"]


def test_a_frozen_process(site):
    site.shell("n1", "systemctl kill --signal=STOP etcd")
    assert follow(site, cause_of(site, "member_frozen", "n1")) == ["kill"]


@pytest.mark.parametrize("code", sample(FAILED_STARTS, 2))
def test_a_failed_start(site, code):
    fault, evidence, repair = FAILED_STARTS[code]
    site.shell("n1", fails_after(fault))
    cause = cause_of(site, code, "n1")
    assert evidence in evidence_of(cause)
    site.shell("n1", repair)
    assert follow(site, cause) == ["deploy"]


def test_a_host_clock_that_is_ahead(site):
    """Only Python's, because containers share the system clock."""
    path = "$(python3 -c 'import sitecustomize; print(sitecustomize.__file__)')"
    site.shell("n3", f"echo 'import time; time.time = lambda now=time.time: now() + 600' >> {path}")
    found = findings_in(site.run("status"))
    site.shell("n3", f"sed -i '$d' {path}")
    assert [one["member"] for one in found if one["code"] == "clock_skew"] == ["n3"]


@pytest.mark.parametrize("days", [-1, 36500])
def test_a_clock_outside_the_validity_of_the_certificates_gets_no_renewal(site, days):
    path = "$(python3 -c 'import sitecustomize; print(sitecustomize.__file__)')"
    site.shell("n3", f"echo 'import time; time.time = lambda now=time.time: now() + {days * 86400}' >> {path}")
    found = findings_in(site.run("status"))
    site.shell("n3", f"sed -i '$d' {path}")
    about_time = [one for one in found if one["code"].startswith(("certificate", "clock"))]
    assert [(one["code"], one["member"]) for one in about_time] == [
        ("certificate_unusable", "n3"),
        ("clock_skew", "n3"),
    ]
    assert "rotate_certificates" not in str(found)


def test_a_play_gets_the_findings(site):
    def role(entry_point):
        return {"include_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": entry_point}}

    def show(variable):
        return {"name": "Code", "debug": {"msg": f"{{{{ {variable}.findings[0].code }}}}"}}

    rescued = {"block": [role("restart")], "rescue": [show("ansible_failed_result")]}
    site.shell("n3", STOP)
    ended = site.run(site.write_play(tasks=[role("status"), show("etcd_cluster_diagnosis"), rescued]))
    site.shell("n3", START)
    assert [task.result["msg"] for task in ended if task.name == "Code" and task.host == "n1"] == ["member_stopped"] * 2
