# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd from a distribution's packages, up and down again, on a host with apt and a mirror of its own; and disks that
are too small for what is brought to them.

The packages do what those of distributions do: they start their service, restart it after an upgrade, have a file of
settings that was changed on the host and in the next release, and call their etcd by a version of their own.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from etcd_testbed import archives, releases
from tests.integration.playbooks.incidents import fails_after
from tests.support.commands import upload
from tests.support.findings import cause_in
from tests.support.site import Site, hosts_with_systemd, prefixed
from tests.support.tested_releases import ETCD_3_6, ETCD_3_7

OLD, NEW = ETCD_3_6, ETCD_3_7
TOO_LARGE = "3.7.2"
"""A release whose packages say that they need more than any disk has."""
ANOTHER = f"{NEW}0"
"""A release that fits the pattern for NEW as well."""
VARIABLES = {
    "release": "",
    "ansible_become": False,
    "etcd_cluster_address": "{{ etcd_address }}",
    "etcd_cluster_tls": False,
    "etcd_cluster_allow_plaintext": True,
    "etcd_cluster_settings": {"unsafe-no-fsync": True, "compaction-batch-limit": 2000},
    "etcd_cluster_packages": ["etcd-server{{ release }}", "etcd-client{{ release }}"],
}
BEFORE = "3.5.34+vendor"
BY_HAND = """
set -e
sed --in-place "s/$1+vendor/$2/" /usr/bin/etcd
cd /usr/lib/etcd
cp etcd etcd.new
echo >> etcd.new
mv etcd.new etcd
"""
"""A program says that it is a release of the minor before, and is another file than the one that runs."""
LOWER = """
etcdctl downgrade enable 3.5
timeout 120 sh -c 'until etcdctl endpoint status --write-out json | grep -q storageVersion...3[.]5; do sleep 1; done'
"""
"""Etcd lowers the data for that program."""
PIN = "printf 'Package: etcd-*\\nPin: version %s-1\\nPin-Priority: -1\\n' $1 > /etc/apt/preferences.d/etcd"
DROP_IN = """
mkdir -p /etc/systemd/system/etcd.service.d
printf '[Service]\\n%s\\n' "$1" > /etc/systemd/system/etcd.service.d/test.conf
systemctl daemon-reload
"""
OWN_DEFAULTS = "# our own"
PACKAGES = r"""
set -e
programs=$1 too_large=$2 another=$3
package() {
    mkdir -p /tmp/tree/DEBIAN
    printf 'Package: %s\nVersion: %s-1\nInstalled-Size: %s\n' $1 $2 $3 > /tmp/tree/DEBIAN/control
    printf 'Architecture: all\nMaintainer: nobody\nDescription: etcd\n' >> /tmp/tree/DEBIAN/control
    dpkg-deb -Znone --build /tmp/tree /srv/mirror/$1_$2.deb > /dev/null
    rm -rf /tmp/tree
}
mkdir -p /srv/mirror
cd /srv/mirror
for release in $(ls $programs) $too_large $another; do
    size=60000; [ $release != $too_large ] || size=9000000000
    mkdir -p /tmp/tree/DEBIAN /tmp/tree/usr/bin /tmp/tree/usr/lib/etcd /tmp/tree/etc/default
    cat > /tmp/tree/usr/bin/etcd <<END
#!/bin/sh
[ "\$1" != --version ] || exec echo "etcd Version: $release+vendor"
exec /usr/lib/etcd/etcd "\$@"
END
    chmod 755 /tmp/tree/usr/bin/etcd
    [ ! -d $programs/$release ] || cp $programs/$release/etcd /tmp/tree/usr/lib/etcd/
    echo "# the defaults of $release" > /tmp/tree/etc/default/etcd
    echo /etc/default/etcd > /tmp/tree/DEBIAN/conffiles
    printf '#!/bin/sh\nsystemctl daemon-reload\ndeb-systemd-invoke restart etcd.service\n' > /tmp/tree/DEBIAN/postinst
    chmod 755 /tmp/tree/DEBIAN/postinst
    package etcd-server $release $size
    mkdir -p /tmp/tree/usr/bin
    [ ! -d $programs/$release ] || cp $programs/$release/etcdctl /tmp/tree/usr/bin/
    package etcd-client $release $size
done
for file in *.deb; do
    dpkg-deb --field $file
    printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' $file $(stat --format %s $file) $(sha256sum $file | cut -c -64)
done > Packages
# What Ansible's module needs is not in this mirror.
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends python3-apt
rm -rf /etc/apt/sources.list.d/*
# Copied, as from a mirror elsewhere.
echo 'deb [trusted=yes] copy:/srv/mirror ./' > /etc/apt/sources.list
apt-get update
"""
"""What is done on the host, given a folder with the programs of each release."""


class AptHost(Site):
    """One host. The variables of a run have their prefix, because `release` is not one of the role's."""

    programs = Path("/var/programs")
    """The programs of each release, on the host."""

    def root(self, command: str, *arguments: object) -> str:
        return self.shell("etcd1", command, *arguments)

    def inventory_content(self) -> dict[str, Any]:
        return {"etcd": {"hosts": self.hostvars, "vars": VARIABLES}}

    def arguments(self, playbook: str | Path, *options: str, **variables: Any) -> list[str]:
        return super().arguments(playbook, *options, "--extra-vars", json.dumps(variables))

    def stops(self, playbook: str, **variables: object) -> str:
        """What a run says that fails. It has restarted nothing, and left nothing behind."""
        starts = self.starts
        failed = [task for task in self.run(playbook, **variables) if task.outcome == "failed"]
        assert failed, "it did not fail"
        assert self.starts == starts
        assert self.leftovers == ""
        return failed[-1].result["msg"]

    @property
    def leftovers(self) -> str:
        return self.root("find /usr /opt -name '.quorum-etcd*' -o -name '.etcd*'")

    @property
    def starts(self) -> int:
        """How often etcd was started until now."""
        return int(self.root("journalctl --unit etcd --output cat | grep --count '^Starting '"))

    @property
    def version(self) -> str:
        return self.root("etcdctl endpoint status --write-out fields | sed -n 's/^\"Version\" : //p'").strip('"')


@pytest.fixture
def host(engine, tmp_path: Path) -> Iterator[AptHost]:
    with hosts_with_systemd(tmp_path, "etcd1", version=NEW, capabilities=("SYS_ADMIN",), has_etcd=False) as hosts:
        host = AptHost(tmp_path, hosts)
        for version in (OLD, NEW):
            for program in releases.find(version).programs:
                upload(host.containers["etcd1"], program, host.programs / version / program.name)
        yield host


@pytest.fixture
def deployed(host: AptHost) -> AptHost:
    """The host with the old release running, one key, and a locally modified configuration file."""
    host.root(PACKAGES, host.programs, TOO_LARGE, ANOTHER)
    host.play("deploy", release=f"={OLD}*")
    assert host.root("etcdctl put before upgrade") == "OK"
    host.root(f"echo '{OWN_DEFAULTS}' >> /etc/default/etcd")
    return host


@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_packages_go_up_and_down_unless_they_cannot_be_staged(deployed):
    refuses_packages(deployed)
    refuses_an_archive_without_room(deployed)
    goes_up_and_down(deployed)
    restarts_a_program_that_was_replaced_by_hand(deployed)


@pytest.mark.slow
@pytest.mark.expensive
@pytest.mark.timeout(1800)
def test_two_clusters_on_one_package_change_their_versions_separately(deployed):
    host, archive = deployed, archives.pack(deployed.folder, NEW)
    rehearsed = prefixed(backup_schedule="2099-01-01", backup_rehearse=True)
    second = prefixed(name="events", service="events", config_dir="/etc/events", data_dir="/var/lib/events")
    second.update(prefixed(client_port=2381, peer_port=2382))
    checksum = archive.with_name(f"{archive.name}.checksum").read_text()
    released = prefixed(version=NEW, archive=str(archive), archive_checksum=checksum)
    up, down = ({"release": f"={one}-*", **prefixed(upgrade_to=one, downgrade_to=one)} for one in (NEW, OLD))
    rehearsal = "systemctl start etcd-backup && grep rehearse_with /etc/etcd/backup.conf | cut -d '\"' -f 4"
    host.play("deploy", **rehearsed)
    host.play("deploy", **second)
    assert host.stops("upgrade", **up).startswith("Refused (would_affect_other_etcd)")

    host.play("upgrade", **released, **rehearsed)
    assert (host.version, host.root(rehearsal)) == (NEW, "/usr/local/bin/etcd")
    starts = host.starts
    for playbook, variables in (("upgrade", up), ("downgrade", down)):
        host.play(playbook, **variables, **second)
        assert (host.starts, host.root("systemctl is-enabled etcd")) == (starts, "enabled")

    host.play("uninstall", **second, etcd_cluster_forget="events")
    assert OLD in host.root("/usr/bin/etcd --version")
    host.play("deploy", **second)

    host.play("downgrade", **down, **rehearsed)
    assert (host.version, host.root(rehearsal)) == (OLD, "/usr/bin/etcd")
    host.play("upgrade", **up, etcd_cluster_accept="would_affect_other_etcd")
    host.play("upgrade", **up, **second)
    assert NEW in host.root("etcdctl-events.sh endpoint status")


@pytest.mark.slow
@pytest.mark.expensive
@pytest.mark.timeout(1800)
def test_an_empty_binary_is_repaired_by_reinstalling_its_package(deployed):
    deployed.root(fails_after("truncate --size=0 /usr/bin/etcd"))
    cause = cause_in(deployed.run("status"), "binary_unusable", "etcd1")
    refusal = deployed.failure("deploy")["refusal"]
    assert refusal["code"] == "binary_unavailable"
    command = "apt-get install --reinstall"
    assert all(command in found["next_step"] for found in (cause, refusal))
    deployed.root(f"{command} etcd-server={OLD}-1")
    deployed.play("deploy")
    assert (deployed.root("etcdctl get before --print-value-only"), deployed.leftovers) == ("upgrade", "")


@pytest.mark.follows("verification_failed")
@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_an_upgrade_fails_if_the_unit_still_runs_the_old_release(deployed):
    upgrade = {"release": f"={NEW}-*", "etcd_cluster_upgrade_to": NEW}
    deployed.root(DROP_IN, f"BindReadOnlyPaths={deployed.programs}/{OLD}/etcd:/usr/lib/etcd/etcd")
    (failure,) = (task.result for task in deployed.run("upgrade", **upgrade) if task.outcome == "failed")
    assert (failure["error"]["code"], "findings" in failure, deployed.version) == ("verification_failed", True, OLD)
    deployed.root(DROP_IN, "")
    deployed.play("upgrade", **upgrade)
    assert (deployed.version, deployed.root("etcdctl get before --print-value-only")) == (NEW, "upgrade")


@pytest.mark.follows("rollback_unsafe")
@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_a_release_that_fails_is_rolled_back_unless_it_has_migrated_the_data(deployed):
    def fails(playbook, release, hook, script):
        deployed.root(DROP_IN, f"{hook}=/bin/sh -c 'etcd --version | grep -q {release} || exit 0; {script}'")
        ended = deployed.run(playbook, release=f"={release}-*", **{f"etcd_cluster_{playbook}_to": release})
        assert deployed.leftovers == ""
        return [task.result["error"]["code"] for task in ended if task.outcome == "failed"]

    assert fails("upgrade", NEW, "ExecStartPre", "exit 1") == ["rolled_back"]
    assert (deployed.version, deployed.root("dpkg-query --show etcd-server").split()[1]) == (OLD, f"{OLD}-1")

    migrated = "until etcdctl endpoint status -w json | grep -q storageVersion...3.7; do sleep 1; done; exit 1"
    assert fails("upgrade", NEW, "ExecStartPost", migrated) == ["rollback_unsafe"]
    deployed.root(DROP_IN + "systemctl restart etcd", "")
    deployed.play("upgrade", release=f"={NEW}-*", etcd_cluster_upgrade_to=NEW)
    assert (deployed.version, deployed.root("dpkg-query --show etcd-server").split()[1]) == (NEW, f"{NEW}-1")

    assert fails("downgrade", OLD, "ExecStartPre", "exit 1") == ["rolled_back"]
    assert (deployed.version, deployed.root("etcdctl get before --print-value-only")) == (NEW, "upgrade")


def refuses_packages(host: AptHost) -> None:
    words = host.stops("upgrade", release=f"={NEW}*", etcd_cluster_upgrade_to=NEW)
    assert f"is etcd {ANOTHER}+vendor, but etcd {NEW} was requested" in words
    unknown, too_large = (
        host.stops("upgrade", release=f"={version}*", etcd_cluster_upgrade_to=version)
        for version in ("3.7.99", TOO_LARGE)
    )
    assert "Version '3.7.99*' for 'etcd-server' was not found" in unknown
    assert unknown.startswith("Refused (binary_unavailable)")
    assert too_large.startswith("Refused (too_little_room)")
    assert "/usr/bin on etcd1: 18.4 TB needed" in too_large
    host.root(PIN, NEW)
    pinned = host.stops("upgrade", release=f"={NEW}-*", etcd_cluster_upgrade_to=NEW)
    assert f"no available installation candidate for etcd-server={NEW}-* (An apt pin" in pinned
    host.root("rm /etc/apt/preferences.d/etcd")


def refuses_an_archive_without_room(host: AptHost) -> None:
    archive = archives.pack(host.folder, NEW)
    host.root("mkdir /opt/less && mount -t tmpfs -o size=5m etcd /opt/less && ln -s /usr/bin/etcd /opt/less/")
    variables = {
        "etcd_cluster_install_from": "archive",
        "etcd_cluster_archive": str(archive),
        "etcd_cluster_archive_checksum": archive.with_name(f"{archive.name}.checksum").read_text(),
    }
    refused = host.stops("upgrade", etcd_cluster_upgrade_to=NEW, etcd_cluster_program_dir="/opt/less", **variables)
    assert "Not enough disk space for /opt/less/" in refused
    needed, free = map(float, re.findall(r"([0-9.]+) MB", refused))
    assert free == 5.2 < needed


def goes_up_and_down(host: AptHost) -> None:
    starts = host.starts
    for playbook, release in (("upgrade", NEW), ("downgrade", OLD)):
        host.play(playbook, release=f"={release}-*", **{f"etcd_cluster_{playbook}_to": release})
        starts += 1
        # By the run alone, and not by the packages.
        assert (host.version, host.starts) == (release, starts)
        assert host.root("etcdctl get before --print-value-only") == "upgrade"
        assert host.root("apt-mark showhold").split() == ["etcd-client", "etcd-server"]
        assert host.root("dpkg-query --show etcd-server").split() == ["etcd-server", f"{release}-1"]
        assert [task.name for task in host.play("deploy", release=f"={release}-*") if task.changed] == []
        assert OWN_DEFAULTS in host.root("cat /etc/default/etcd")
        assert host.leftovers == ""


def restarts_a_program_that_was_replaced_by_hand(host: AptHost) -> None:
    host.root(BY_HAND, OLD, BEFORE)
    words = host.stops("restart", etcd_cluster_install_from="present")
    assert words.startswith("Refused (version_unsupported)")
    assert BEFORE in words
    host.root(LOWER)
    ended = host.play("restart", "--check", "--diff", etcd_cluster_install_from="present")
    (written,) = (task.result["diff"] for task in ended if "Stage and test the changed files" in task.name)
    assert 'ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT="2000"' in str(written)
