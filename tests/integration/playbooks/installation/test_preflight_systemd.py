# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_preflight beside a member that the role deployed, in an unprivileged container with systemd."""

from __future__ import annotations

import pytest

from tests.support.site import Site, hosts_with_systemd
from tests.support.step_parts import function_task

pytestmark = pytest.mark.expensive

SETTINGS = "/etc/etcd/etcd.env"
UNIT = "/etc/systemd/system/etcd.service"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("preflight")
    with hosts_with_systemd(folder, "n1") as hosts:
        site = Site(folder, hosts)
        site.play("deploy")
        yield site


def command(line):
    return {"ansible.builtin.shell": line, "register": "ran"}


def check(refused_for="", **options):
    return expect(function_task("member_preflight.preflight", **{"service": "etcd", **options}), refused_for)


def check_schedule(calendar, refused_for=""):
    return expect(function_task("member_preflight.check_schedule", calendar=calendar), refused_for)


def expect(call, refused_for):
    """A task that fails unless the call passes, or refuses with `refused_for` in its message."""
    refused = f"(result.error | default({{}})).get('code') == 'preflight_failed' and {refused_for!r} in result.msg"
    return {
        **call,
        "register": "result",
        "failed_when": f"not ({refused})" if refused_for else "result is failed or result.get('warnings') is truthy",
    }


def with_lines(section, lines):
    return f"{{{{ ran.stdout }}}}\n[{section}]\n{lines}\n"


def test_trial_runs_as_the_service_user(site):
    member = {"program": "{{ ran.stdout }}", "settings_file": SETTINGS, "user": "etcd", "group": "etcd"}
    jwt = {"ETCD_AUTH_TOKEN": "jwt,sign-method=HS256,priv-key=/etc/etcd/pki/server.key"}
    other_user = member | {"user": "nobody", "group": "nogroup"}
    site.play_tasks(
        "n1",
        command("command -v etcd"),
        check(**member, client_cert="/etc/etcd/pki/client.crt", client_key="/etc/etcd/pki/client.key"),
        check(**other_user),
        check(**member, environment=jwt),
        check("auth-token", **other_user, environment=jwt),
        check("etcd_cluster_system_user", **member | {"user": "missing"}),
        command("! ls /tmp /var/tmp /run | grep quorum-etcd-scratch"),
    )


def test_only_the_service_may_hold_an_address(site):
    wildcard = {"ETCD_LISTEN_CLIENT_URLS": "https://0.0.0.0:2379"}
    site.play_tasks(
        "n1",
        check(environment=wildcard),
        check("already in use", environment=wildcard, service="systemd-journald"),
        check("already in use", environment=wildcard, service="missing"),
        check("Cannot assign", environment={"ETCD_LISTEN_CLIENT_URLS": "https://192.0.2.1:2379"}),
    )


def test_only_a_changed_quota_is_compared_with_the_database(site):
    lowered = {"settings_file": SETTINGS, "staged": {SETTINGS: "/root/small.env"}}
    site.play_tasks(
        "n1",
        command(f"(cat {SETTINGS}; echo ETCD_QUOTA_BACKEND_BYTES=4096) > /root/small.env"),
        command(f"(cat {SETTINGS}; echo ETCD_QUOTA_BACKEND_BYTES=1000000) > /root/enough.env"),
        check("NOSPACE", **lowered),
        check(settings_file="/root/enough.env"),
        command("systemctl stop etcd"),
        check("NOSPACE", **lowered),
        check(settings_file="/root/small.env"),
        command("systemctl start etcd"),
    )


def test_unit_is_verified(site):
    bad_in_service = ("MemoryMaxx=1G", "MemoryMax=lots", "WorkingDirectory=relative", "ProtectProc=maybe")
    bad_in_unit = ("AssertPathExists=/missing", "ConditionHost=other", "Requires=no.service", "BindsTo=rescue.service")
    harmless = "ConditionPathExists=/etc/%N\nAssertPathExists=|/no\nRequires=-.mount basic.target\nWants=no.service"
    moved = with_lines("Service", "ExecStart=\nExecStart=/opt/etcd")
    site.play_tasks(
        "n1",
        command(f"printf '[Service]\\nOldMistake=1\\n' >> {UNIT}; cat {UNIT}"),
        check(unit=with_lines("Service", "MemoryLimit=1G\nKillMode=none\nExecStartPre=-/missing")),
        check(unit=with_lines("Unit", harmless)),
        check(unit="{{ ran.stdout | replace('OldMistake=1', '') }}", service="first"),
        check(unit=moved, staged={"/opt/etcd": "/opt/.etcd.staged"}),
        check("not executable", unit=moved),
        *(check(line, unit=with_lines("Service", line)) for line in bad_in_service),
        *(check(line, unit=with_lines("Unit", line)) for line in bad_in_unit),
    )


def test_calendar_is_verified(site):
    bad = ("*-*-* */6:00:00", "2020-01-01", "--help")
    site.play_tasks(
        "n1", check_schedule("Mon-Fri 03:00"), *(check_schedule(one, "etcd_cluster_backup_schedule") for one in bad)
    )


def test_service_in_a_restart_loop_may_hold_an_address(site):
    url = "http://127.0.0.1:2479"
    site.play_tasks(
        "n1",
        command(
            "systemd-run --unit looping --uid etcd -p Restart=always -p RestartSec=0 -p RuntimeMaxSec=0.3 "
            "-p KillSignal=KILL -p StartLimitIntervalSec=0 etcd --data-dir /tmp/looping "
            f"--listen-peer-urls http://127.0.0.1:2480 --listen-client-urls {url} --advertise-client-urls {url}"
        ),
        check(service="looping", environment={"ETCD_LISTEN_CLIENT_URLS": url}) | {"loop": list(range(10))},
        command("test $(systemctl show --value -p NRestarts looping) -gt 0 && systemctl stop looping"),
    )
