# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_cluster_version and the default packages, on hosts of each supported Debian release that have no etcd."""

from __future__ import annotations

from contextlib import contextmanager

import pytest

from etcd_testbed.docker.engine import connect
from etcd_testbed.images.build import build
from tests.support.mirror import ARCHITECTURE, serving
from tests.support.site import Site, failed, hosts_with_systemd
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]

SUITES = {11: "bullseye", 12: "bookworm", 13: "trixie"}
RESTORECON = """
printf '#!/bin/sh\\nprintf "%%s\\\\n" "$@" >> /root/relabeled\\n' > /usr/sbin/restorecon
chmod 755 /usr/sbin/restorecon
"""


class Hosts(Site):
    def __init__(self, folder, hosts, mirror):
        super().__init__(folder, hosts, mirror=mirror.url, download_dir=str(folder / "downloads"))
        self.mirror = mirror

    def inventory_content(self):
        content = super().inventory_content()
        del content["etcd"]["vars"]["etcd_cluster_install_from"]
        return content

    def outputs(self, command):
        """The distinct outputs of the hosts."""
        return set(self.on_all(command).values())

    def succeeds(self, playbook, *options, **variables):
        """Returns the summary, and whether any task reported a change."""
        ended = self.run(playbook, *options, **variables)
        assert failed(ended) == []
        return ended[-1].result["summary"], any(task.changed for task in ended)

    @property
    def running(self):
        """The paths and versions of the running binaries."""
        process = "/proc/$(systemctl show --property MainPID --value etcd)"
        return self.outputs(
            f"binary=$(setpriv --reuid etcd --regid etcd --clear-groups readlink {process}/exe)\n"
            "echo $binary $($binary --version | sed -n 's/etcd Version: //p')"
        )

    @property
    def leftovers(self):
        return self.outputs("find /usr /etc -name '.quorum-etcd*' -o -name '.etcd*'") - {""}


@pytest.fixture
def hosts_of(engine, tmp_path):
    @contextmanager
    def create(release, *names):
        client = connect()
        client.api.timeout = 120
        build(client, ["systemd"], print, suite=SUITES[release])
        lab = hosts_with_systemd(tmp_path, *names, suite=SUITES[release], has_etcd=False)
        with lab as hosts, serving(tmp_path / "mirror") as mirror:
            yield Hosts(tmp_path, hosts, mirror)

    return create


def test_the_version_alone_installs_and_upgrades_on_debian_13(hosts_of):
    with hosts_of(13, "n1", "n2", "n3") as hosts:
        hosts.mirror.add(ETCD_3_6)
        hosts.mirror.add(ETCD_3_7)
        hosts.outputs(RESTORECON)

        (failure,) = hosts.failures("deploy", version="3.6.99")
        assert "v3.6.99/SHA256SUMS" in str(failure)
        assert hosts.outputs("getent passwd etcd; ls -d /etc/etcd 2> /dev/null; true") == {""}

        hosts.succeeds("deploy", version=ETCD_3_6)
        assert hosts.running == {f"/usr/local/bin/etcd {ETCD_3_6}"}
        assert hosts.mirror.downloads == [f"etcd-v{ETCD_3_6}-linux-{ARCHITECTURE}.tar.gz"]
        (relabeled,) = hosts.outputs("sort -u /root/relabeled")
        installed = ("/usr/local/bin/etcd", "/etc/systemd/system/etcd.service", "/etc/etcd/pki/peer.key")
        assert {*installed, "/var/lib/etcd/data"} <= set(relabeled.split())

        summary, changed = hosts.succeeds("deploy", version=ETCD_3_7)
        assert not changed
        assert ["quorum.etcd.upgrade" in step for step in summary["next_steps"]] == [True]
        assert hosts.running == {f"/usr/local/bin/etcd {ETCD_3_6}"}

        hosts.succeeds("upgrade", "--limit=n2", version=ETCD_3_7)
        assert hosts.running == {f"/usr/local/bin/etcd {ETCD_3_6}", f"/usr/local/bin/etcd {ETCD_3_7}"}
        hosts.succeeds("upgrade", version=ETCD_3_7)
        assert hosts.running == {f"/usr/local/bin/etcd {ETCD_3_7}"}
        assert len(hosts.mirror.downloads) == 2
        assert hosts.leftovers == set()

        hosts.succeeds("downgrade", version=ETCD_3_6)
        assert hosts.running == {f"/usr/local/bin/etcd {ETCD_3_6}"}
        assert len(hosts.mirror.downloads) == 2


def test_the_package_of_debian_12_is_replaced_only_by_an_upgrade(hosts_of):
    with hosts_of(12, "n1") as hosts:
        hosts.mirror.add(ETCD_3_5)
        hosts.succeeds("deploy")
        assert hosts.running == {"/usr/bin/etcd 3.4.23"}
        assert hosts.outputs("apt-mark showhold | xargs") == {"etcd-client etcd-server"}
        assert hosts.outputs("etcdctl.sh put before upgrade") == {"OK"}

        _summary, changed = hosts.succeeds("deploy", version=ETCD_3_5)
        assert (changed, hosts.running) == (False, {"/usr/bin/etcd 3.4.23"})

        drop_in = "/etc/systemd/system/etcd.service.d"
        fails = "[Service]\\nExecStartPre=/usr/bin/test ! -e /usr/local/bin/etcd\\n"
        hosts.outputs(f"mkdir {drop_in} && printf '{fails}' > {drop_in}/test.conf && systemctl daemon-reload")
        (failure,) = hosts.failures("upgrade", version=ETCD_3_5)
        assert (failure["error"]["code"], hosts.running) == ("rolled_back", {"/usr/bin/etcd 3.4.23"})

        hosts.outputs(f"rm -r {drop_in} && systemctl daemon-reload")
        hosts.succeeds("upgrade", version=ETCD_3_5)
        assert hosts.running == {f"/usr/local/bin/etcd {ETCD_3_5}"}
        assert hosts.outputs("etcdctl.sh get before --print-value-only") == {"upgrade"}
        _summary, changed = hosts.succeeds("deploy", version=ETCD_3_5)
        assert (changed, hosts.leftovers) == (False, set())

        hosts.succeeds("uninstall", version=ETCD_3_5, forget="etcd")
        assert hosts.outputs("apt-mark showhold; find /usr/local/bin -name 'etcd*' ! -name 'etcd-st*'") == {""}
        hosts.succeeds("deploy", version=ETCD_3_5)
        assert hosts.outputs("etcdctl.sh get before --print-value-only") == {"upgrade"}


@pytest.mark.follows("binary_unavailable")
def test_debian_11_has_no_usable_package_and_installs_from_a_directory(hosts_of):
    with hosts_of(11, "n1") as hosts:
        (failure,) = hosts.failures("deploy")
        assert failure["refusal"]["code"] == "binary_unavailable"
        assert "etcd_cluster_version" in failure["refusal"]["next_step"]

        directory = str(hosts.mirror.add(ETCD_3_6).parent)
        timers = {"backup_schedule": "daily", "maintain_schedule": "weekly", "textfile_dir": "/srv/textfiles"}
        hosts.succeeds("deploy", version=ETCD_3_6, mirror=directory, **timers)
        assert (hosts.running, hosts.mirror.requests) == ({f"/usr/local/bin/etcd {ETCD_3_6}"}, [])
        hosts.succeeds("restart", version=ETCD_3_6, mirror=directory)


def test_the_package_of_debian_13_is_installed_and_held(hosts_of):
    with hosts_of(13, "n1") as hosts:
        hosts.succeeds("deploy")
        assert [binary.startswith("/usr/bin/etcd 3.5.") for binary in hosts.running] == [True]
        hosts.outputs("apt-mark unhold etcd-server")
        _summary, changed = hosts.succeeds("deploy", "--check")
        assert (changed, hosts.outputs("apt-mark showhold")) == (True, {"etcd-client"})
        hosts.succeeds("deploy")
        assert hosts.outputs("apt-mark showhold | xargs") == {"etcd-client etcd-server"}


@pytest.mark.parametrize(("release", "service"), sample([(13, "etcd"), (12, "etcd"), (13, "kv")]))
def test_the_packages_are_uninstalled_without_the_data(hosts_of, release, service):
    script = "etcdctl.sh" if service == "etcd" else f"etcdctl-{service}.sh"
    with hosts_of(release, "n1") as hosts:
        hosts.succeeds("deploy", service=service)
        hosts.outputs(f"{script} put key kept")
        task = {"include_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": "uninstall"}}
        hosts.succeeds(
            hosts.write_play(gather_facts=True, check_mode=True, tasks=[task]), service=service, forget="etcd"
        )
        assert hosts.outputs(f"systemctl is-active {service}") == {"active"}
        assert hosts.outputs("apt-mark showhold | xargs") == {"etcd-client etcd-server"}
        hosts.succeeds("uninstall", service=service, forget="etcd")
        assert hosts.outputs("apt-mark showhold; find /usr/bin /etc/systemd/system -name 'etcd*'") == {""}
        assert not hosts.succeeds("uninstall", service=service, forget="etcd")[1]
        hosts.succeeds("deploy", service=service)
        assert hosts.outputs(f"{script} get key --print-value-only") == {"kept"}
