# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook quorum.etcd.uninstall, with private CAs. The tests share their hosts and run in order."""

import pytest

from tests.integration.playbooks.deployment import NAMES, Deployment
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

PATHS = "find /etc /opt /usr/local /srv /var/lib/systemd/timers -path '*etcd*' ! -type d | sort"
DEPENDENT = """
printf '[Unit]\\nRequires=etcd.service\\n[Service]\\nExecStart=/bin/sleep 1d\\n' > /etc/systemd/system/app.service
systemctl daemon-reload && systemctl start app
"""
TIMERS = {"backup_schedule": "daily", "maintain_schedule": "weekly", "textfile_dir": "/srv/textfiles"}
SECOND = {
    "name": "events",
    "service": "events",
    "config_dir": "/etc/events",
    "data_dir": "/var/lib/events",
    "client_port": 2381,
    "peer_port": 2382,
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("uninstall")
    with hosts_with_systemd(folder, *NAMES) as hosts:
        made = Deployment(folder, hosts, tls=False)
        made.variables.update(tls=True, certificates="private_ca", backup_before_change=True, **made.release(""))
        made.pristine = made.on_all(PATHS)
        assert made.failures("deploy", **TIMERS) == []
        made.on_all("etcdctl.sh put key kept")
        yield made


def value(site, script="etcdctl.sh"):
    return set(site.on_all(f"{script} get key --print-value-only").values())


def backups(site):
    return list((site.folder / "etcd-backups" / "etcd").glob("*.db"))


@pytest.mark.follows("uninstall_unconfirmed")
def test_the_data_is_kept_and_a_later_deploy_uses_it(site):
    site.shell("n2", DEPENDENT)
    site.shell("n1", "touch /etc/etcd/notes")
    (refused,) = site.failures("uninstall")
    summary = site.run("uninstall", *arguments_in(step_of(refused)))[-1].result["summary"]
    assert {"/etc/etcd/notes", "/var/lib/etcd/data", "/var/backups/etcd"} <= {
        one.split()[0] for one in summary["remains"]
    }
    assert [one.split()[0] for one in summary["affected"]] == ["app.service"]
    site.shell("n1", "rm -r /etc/etcd/notes /etc/etcd")
    assert (site.on_all(PATHS), len(backups(site))) == (site.pristine, 1)
    assert set(site.on_all("pgrep -x etcd; systemctl list-units --no-legend 'etcd*'").values()) == {""}
    assert site.failures("deploy") == []
    assert value(site) == {"kept"}


def test_a_killed_wipe_is_finished_and_spares_another_cluster(site):
    assert site.failures("deploy", **SECOND) == []
    site.on_all("etcdctl-events.sh put key other")
    wipe = {"forget": "etcd", "wipe_stale_data": True}
    for task in ("Record that", "Remove the timers", "Delete the files"):
        site.kill_after(task, "uninstall", "--forks=1", results=2, **wipe)
    assert site.failures("uninstall", **wipe) == []
    site.on_all("test ! -e /var/lib/etcd/data && test ! -e /etc/etcd && systemctl restart events")
    site.on_all("test ! -e /var/lib/quorum-etcd/etcd.history.json")
    assert site.failures("deploy") == []
    assert (value(site), value(site, "etcdctl-events.sh")) == ({""}, {"other"})
    assert set(site.on_all("ls /var/lib/quorum-etcd").values()) == {"etcd.history.json\nevents.history.json"}
