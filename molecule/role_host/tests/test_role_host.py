# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every member runs as configured, and the existing host configuration is preserved."""

from __future__ import annotations

import re

import pytest


def test_learner_is_promoted_and_peer_url_is_updated(nodes):
    members = nodes[0].members()
    assert {member["name"]: member["peerURLs"][0].rsplit(":", 1)[1] for member in members} == {
        "etcd1": "2380",
        "etcd2": "2380",
        "etcd3": "2390",
    }
    assert not [member["name"] for member in members if member.get("isLearner")]


def test_member_runs_with_the_current_unit(host):
    """Includes the member that systemd restarted after the crash."""
    pid = host.check_output("systemctl show --property MainPID --value etcd")
    limits = host.file(f"/proc/{pid}/limits").content_string
    assert re.findall("^Max open files +([0-9]+) +([0-9]+)", limits, re.MULTILINE) == [("10000", "10000")]
    assert host.check_output("systemctl show --property NeedDaemonReload etcd") == "NeedDaemonReload=no"


def test_process_and_data_belong_to_the_etcd_user(host):
    assert host.process.get(comm="etcd").user == "etcd"
    assert host.check_output("find /var/lib/etcd ! -user etcd") == ""


def test_existing_account_is_preserved_and_missing_one_is_created(node):
    *_names, home, shell = node.host.check_output("getent passwd etcd").split(":")
    expected = {"etcd1": ("/srv/etcd", "/bin/sh"), "etcd3": ("/var/lib/etcd", "/usr/sbin/nologin")}
    assert (home, shell) == expected.get(node.name, (home, shell))


def test_packages_are_held_to_prevent_simultaneous_restarts(host):
    assert host.check_output("apt-mark showhold").split() == ["etcd-client", "etcd-server"]


@pytest.mark.parametrize(
    ("unit", "restarts"), [("etcd.service", "no"), ("etcd2.service", "yes"), ("sshd.service", "yes")]
)
def test_needrestart_skips_etcd(host, unit, restarts):
    """The needrestart configuration is Perl code."""
    program = (
        "our %nrconf; defined(do q(/etc/needrestart/conf.d/quorum-etcd-etcd.conf)) or die; my %rc = "
        "%{$nrconf{override_rc}}; print((grep { $ARGV[0] =~ /$_/ and not $rc{$_} } keys %rc) ? q(no) : q(yes))"
    )
    assert host.check_output("perl -e %s %s", program, unit) == restarts
