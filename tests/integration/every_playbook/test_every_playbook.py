# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook on the oldest ansible-core, or on QUORUM_ETCD_CORE. The tests share one cluster and run in order."""

from __future__ import annotations

import json
import os

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from etcd_testbed import archives
from tests.integration.playbooks.client_site import client, client_site
from tests.support import reboots
from tests.support.ansible_playbook import ROOT
from tests.support.cores import artifact_on, assert_refused_once, required_pair
from tests.support.tested_releases import ETCD_3_6, ETCD_3_7
from tools.matrix import CORES

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

ROLE = "quorum.etcd.etcd_cluster"
ROOT_PASSWORD = "root-secret"
OLD, NEW = ETCD_3_6, ETCD_3_7
HANDWRITTEN_UNIT = """
set -e
address=$(hostname -i)
cat > /etc/systemd/system/etcd.service <<END
[Service]
Type=notify
ExecStart=/usr/bin/etcd --name n1 --data-dir /srv/etcd --initial-cluster n1=http://$address:2380 \\
  --listen-peer-urls http://$address:2380 --initial-advertise-peer-urls http://$address:2380 \\
  --listen-client-urls http://$address:2379 --advertise-client-urls http://$address:2379
END
systemctl daemon-reload
systemctl start etcd
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("playbooks")
    core = os.environ.get("QUORUM_ETCD_CORE") or next(iter(CORES))
    assert core in CORES, f"QUORUM_ETCD_CORE must be one of {', '.join(CORES)}"
    with artifact_on(required_pair(core), folder), client_site(folder, ["n1"], ["n2", "n3"]) as made:
        yield made


def release(site, version):
    archive = archives.pack(site.folder, version)
    checksum = archive.with_name(f"{archive.name}.checksum").read_text()
    return {"install_from": "archive", "archive": str(archive), "archive_checksum": checksum}


def etcdctl(site, command):
    login = f"--user root:{ROOT_PASSWORD}" if "root_password" in site.variables else ""
    return json.loads(site.shell("n1", f"etcdctl.sh {login} {command} -w json 2>/dev/null"))


def member_ids(site):
    return {member["name"]: member["ID"] for member in etcdctl(site, "member list")["members"]}


def versions(site):
    return {one["Status"]["version"] for one in etcdctl(site, "endpoint status")}


def invocations(site):
    return {name: site.shell(name, "systemctl show --property=InvocationID --value etcd") for name in site.members}


def restarted(site, playbook, *options, **variables):
    before = invocations(site)
    site.run(playbook, *options, **variables)
    return [name for name, invocation in invocations(site).items() if invocation != before[name]]


def without_cas(site):
    return {"ca_dir": str(site.folder / "absent")}


def read_by_client(site):
    return site.shell("c1", "client orders get /orders/key --print-value-only")


def test_deploy_and_migrate_to_tls(site):
    site.variables.update(release(site, NEW))
    site.run("deploy", tls=False, allow_plaintext=True)
    site.run("migrate_tls")
    assert etcdctl(site, "member list")["members"][0]["peerURLs"][0].startswith("https:")


def test_deploy_adds_members_authentication_and_a_client(site):
    site.members = ["n1", "n2", "n3"]
    site.variables.update(root_password=ROOT_PASSWORD, clients=[client("orders")])
    site.run("deploy", accept=["would_lock_out_clients"])
    assert sorted(member_ids(site)) == site.members
    assert etcdctl(site, "auth status")["enabled"]
    site.shell("c1", "client orders put /orders/key saved")


@pytest.mark.parametrize("playbook", ["plan", "status", "check"])
def test_read_only_playbook(site, playbook):
    assert site.changes(playbook) == []


def play(site, **keywords):
    (site.folder / "play.yml").write_text(json.dumps([{"hosts": "etcd", "gather_facts": False, **keywords}]))
    return str(site.folder / "play.yml")


def test_the_role_takes_an_inline_vault_password(site, tmp_path):
    (tmp_path / "password").write_text("key")
    encrypted = VaultLib().encrypt(ROOT_PASSWORD, VaultSecret(b"key")).decode()
    (tmp_path / "vault.yml").write_text(f"etcd_cluster_root_password: !vault {json.dumps(encrypted)}")
    playbook = play(site, vars_files=[str(tmp_path / "vault.yml")], roles=[ROLE])
    assert site.changes(playbook, f"--vault-password-file={tmp_path}/password") == []
    assert ROOT_PASSWORD not in site.output


@pytest.mark.parametrize(
    ("entry_point", "variables"),
    [
        ("main", {"settings": {"log-level": "warn"}, "backup_schedule": "daily"}),
        ("backup", {}),
        ("reboot", {}),
        ("remove", {"member": "n3", "wipe_stale_data": True}),
        ("rotate_certificates", {"rotate_ca": True}),
        ("uninstall", {"forget": "etcd", "wipe_stale_data": True}),
    ],
)
def test_the_keyword_check_mode_changes_nothing(site, entry_point, variables):
    def state():
        files = [site.shell(name, "find /etc /run/quorum* -type f -exec cksum {} + | sort") for name in site.containers]
        return files, invocations(site), member_ids(site), sorted(site.folder.glob("etcd-*/**/*"))

    before = state()
    playbook = play(site, check_mode=True, tasks=[{"include_role": {"name": ROLE, "tasks_from": entry_point}}])
    assert site.changes(playbook, **variables)
    assert state() == before


def test_monitor(site):
    site.run("monitor")
    assert list((site.folder / "etcd-monitoring").iterdir())


def test_maintain(site):
    assert restarted(site, "maintain") == []


def test_a_refusal_is_one_error(site):
    before = invocations(site)
    arguments = ["-i", str(site.folder / "hosts.yml"), "quorum.etcd.uninstall"]
    assert_refused_once("uninstall_unconfirmed", arguments, site.folder)
    assert invocations(site) == before


def test_restart_with_a_limit(site):
    assert restarted(site, "restart", "--limit=n2") == ["n2"]


def test_reboot_with_a_limit(site):
    reboots.allow([site.containers["n3"]])
    assert restarted(site, "reboot", "--limit=n3", reboot_options=reboots.OPTIONS, **without_cas(site)) == ["n3"]


def test_rotate_certificates(site):
    def certificates():
        return {site.shell("n1", "cat /etc/etcd/pki/server.crt"), site.shell("c1", "cat /etc/orders/client.crt")}

    before = certificates()
    site.run("rotate_certificates")
    assert before.isdisjoint(certificates())
    assert read_by_client(site) == "saved"


def test_backup_and_restore(site, tmp_path):
    """The version changes and the join follow it, because a restored cluster has a high Raft index."""
    site.run("backup", backup_dir=str(tmp_path))
    (snapshot,) = tmp_path.rglob("*.db")
    site.shell("c1", "client orders put /orders/key later")
    site.run("restore", restore_from=str(snapshot), forget="etcd")
    assert read_by_client(site) == "saved"


def test_downgrade_and_upgrade(site):
    site.run("downgrade", downgrade_to=OLD, **release(site, OLD))
    assert versions(site) == {OLD}
    site.run("upgrade", upgrade_to=NEW, **without_cas(site))
    assert versions(site) == {NEW}


def test_replace(site):
    before = member_ids(site)
    site.shell("n3", "systemctl stop etcd && rm -r /var/lib/etcd/data/member")
    site.run("replace", member="n3")
    assert [name for name, member_id in member_ids(site).items() if member_id != before[name]] == ["n3"]


def test_remove(site):
    site.run("remove", member="n3")
    site.members.remove("n3")
    assert sorted(member_ids(site)) == site.members
    assert site.reloads()[-1] == ("orders", "c2", site.endpoints("n1", "n2"))


def test_recover(site):
    site.shell("n2", "systemctl stop etcd && rm -r /var/lib/etcd/data/member")
    site.run("recover", recover_from="n1")
    assert sorted(member_ids(site)) == site.members
    assert read_by_client(site) == "saved"


def test_uninstall(site):
    site.run("uninstall", forget="etcd", wipe_stale_data=True)
    assert {site.shell(name, "systemctl show --property=LoadState --value etcd") for name in site.members} == {
        "not-found"
    }


def test_adopt(site):
    site.members, site.variables = ["n1"], {}
    site.shell("n1", HANDWRITTEN_UNIT)
    assert restarted(site, "adopt") == ["n1"]
    assert list(member_ids(site)) == ["n1"]


def test_every_playbook_has_succeeded(site):
    assert site.succeeded >= {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
