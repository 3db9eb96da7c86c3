# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A wrong clock, and the certificates that only seem invalid because of it."""

import re
import time

import pytest

from tests.unit.plugins.module_utils._core.diagnosis.incidents import NOW, Incident
from tests.unit.plugins.module_utils._core.role.runs import HOSTS

DAY = 86400
RENEWAL = ["deploy", "rotate_certificates"]


def text(seconds):
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(seconds))


def incident(clocks, days_left=90, hosts=HOSTS, problem=""):
    """`clocks` has the days by which a host or the controller is ahead. The certificates are an hour old."""
    made = Incident()
    end = NOW + days_left * DAY
    dates = {"not_before": text(min(NOW - 3600, end - DAY)), "not_after": text(end), "expires_at": end}
    requested = NOW + clocks.get("controller", 0) * DAY
    for host in hosts:
        now = NOW + clocks.get(host, 0) * DAY
        file = {"path": "/pki/peer.crt", "ca": False, "problem": problem, **dates}
        made.evidence(host, began=now, ended=now, now=text(now), certificates=[file])
        expiring = {"path": file["path"], "days": int((end - now) // DAY), "ca": False, "common_name": ""}
        made.observed(host).update(requested=[requested - 1, requested + 1])
        made.observed(host).update(expiring=[expiring] if expiring["days"] < 30 else [])
    return made.excluded(*(host for host in HOSTS if host not in hosts)) if hosts != HOSTS else made


def outcome(made):
    findings = [finding for finding in made.findings() if finding["code"] != "host_not_inspected"]
    offered = re.findall(r"quorum\.etcd\.(\w+)", " ".join(finding["next_step"] for finding in findings))
    return [finding["code"] for finding in findings], offered


@pytest.mark.parametrize(
    ("clocks", "hosts"),
    [
        pytest.param({"h2": -1}, HOSTS, id="behind"),
        pytest.param({"h2": 365}, HOSTS, id="ahead"),
        pytest.param({"h1": 365, "h2": 365}, HOSTS, id="half ahead"),
        pytest.param(dict.fromkeys(HOSTS, -1), HOSTS, id="all behind"),
        pytest.param({"h1": -1}, ("h1",), id="only host behind"),
        pytest.param({"h1": 365}, ("h1",), id="only host ahead"),
    ],
)
def test_a_wrong_clock_gets_no_renewal(clocks, hosts):
    assert outcome(incident(clocks, hosts=hosts)) == (["certificate_unusable", "clock_skew"], [])


def test_a_certificate_from_the_future_gets_no_new_cas_even_if_all_clocks_agree():
    assert outcome(incident(dict.fromkeys((*HOSTS, "controller"), -1))) == (["certificate_unusable"], [])


@pytest.mark.parametrize("clocks", [{"controller": -1}, {"controller": 365}, {"h2": 70}], ids=str)
def test_a_wrong_clock_that_invalidates_nothing_is_only_a_warning(clocks):
    assert outcome(incident(clocks)) == (["clock_skew"], [])


def test_a_controller_may_differ_by_a_few_minutes():
    assert outcome(incident({"controller": 300 / DAY})) == ([], [])


@pytest.mark.parametrize("clocks", [{"h2": 365}, {"controller": -365}, {"controller": 365}], ids=str)
def test_an_expired_certificate_keeps_its_renewal_beside_a_wrong_clock(clocks):
    assert outcome(incident(clocks, days_left=-1)) == (["certificate_expired", "clock_skew"], RENEWAL)


def test_a_certificate_that_expires_soon_is_reported_beside_a_wrong_clock():
    codes, offered = outcome(incident({"h1": 2}, days_left=10.5, hosts=("h1",)))
    assert (sorted(codes), offered) == (["certificate_expires", "clock_skew"], RENEWAL)


def test_a_wrong_clock_does_not_hide_a_wrong_key():
    assert outcome(incident({"h2": -1}, problem="wrong key")) == (["certificate_unusable", "clock_skew"], RENEWAL)
