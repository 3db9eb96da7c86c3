# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook on the ansible-core versions of stable distributions, or on QUORUM_ETCD_CORE.

The tests of one version share a cluster and run in order. It has one member until the playbooks need more.
Each test also fails if a run has printed or logged a secret at -vvvv.
"""

from __future__ import annotations

import json
import os

import pytest
import trustme
from ansible.parsing.vault import VaultLib, VaultSecret

from etcd_testbed import archives
from tests.integration.every_playbook.watched_site import watched_site
from tests.integration.playbooks.client_site import client
from tests.support import reboots
from tests.support.ansible_playbook import ROOT
from tests.support.cores import artifact_on, assert_refused_once, required_pair
from tests.support.mirror import serving
from tests.support.private_cas import reissue_expiring_in
from tests.support.tested_releases import ETCD_3_6, ETCD_3_7
from tests.support.variants import sample
from tools.matrix import CORES

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

ROLE = "quorum.etcd.etcd_cluster"
OLD, NEW = ETCD_3_6, ETCD_3_7
OLD_PKI = "/etc/ssl/handmade"
HANDWRITTEN_UNIT = """
set -e
address=$(hostname -i)
umask 077
printf '%s\\n' ETCD_NAME=n1 ETCDCTL_PASSWORD={in_settings} ETCD_DISCOVERY_PASSWORD={in_settings} > /etc/handmade.env
echo STORAGE_TOKEN={in_own_file} > /etc/storage.env
cat > /etc/systemd/system/etcd.service <<END
[Service]
Type=notify
Environment=ETCDCTL_USER=root:{in_unit}
EnvironmentFile=/etc/handmade.env
EnvironmentFile=/etc/storage.env
ExecStart=/usr/bin/etcd --data-dir /srv/etcd --initial-cluster n1=https://$address:2380 \\
  --listen-peer-urls https://$address:2380 --initial-advertise-peer-urls https://$address:2380 \\
  --listen-client-urls https://$address:2379 --advertise-client-urls https://$address:2379 \\
  --client-cert-auth --trusted-ca-file {pki}/ca.crt --cert-file {pki}/member.crt --key-file {pki}/member.key \\
  --peer-client-cert-auth --peer-trusted-ca-file {pki}/ca.crt \\
  --peer-cert-file {pki}/member.crt --peer-key-file {pki}/member.key
END
systemctl daemon-reload
systemctl start etcd
"""


@pytest.fixture(scope="module", params=os.environ.get("QUORUM_ETCD_CORE", "2.14 2.16").split())
def site(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("playbooks")
    core = request.param
    assert core in CORES, f"QUORUM_ETCD_CORE must be one of {', '.join(CORES)}"
    with artifact_on(required_pair(core), folder), watched_site(folder, ["n1"], ["n2", "n3"]) as made:
        yield made


@pytest.fixture(autouse=True)
def _no_secret_is_shown(site):
    yield
    found, site.leaks = site.leaks, []
    assert not found, "\n".join(map(repr, found))


def release(site, version):
    archive = archives.pack(site.folder, version)
    checksum = archive.with_name(f"{archive.name}.checksum").read_text()
    return {"install_from": "archive", "archive": str(archive), "archive_checksum": checksum}


def etcdctl(site, command):
    login = f"--user root:{site.variables['root_password']}" if "root_password" in site.variables else ""
    return json.loads(site.shell("n1", f"etcdctl.sh {login} {command} -w json 2>/dev/null"))


def member_ids(site):
    return {member["name"]: member["ID"] for member in etcdctl(site, "member list")["members"]}


def versions(site):
    return {one["Status"]["version"] for one in etcdctl(site, "endpoint status")}


def invocations(site):
    return {name: site.shell(name, "systemctl show --property=InvocationID --value etcd") for name in site.group}


def restarted(site, playbook, *options, **variables):
    before = invocations(site)
    site.play(playbook, *options, **variables)
    return [name for name, invocation in invocations(site).items() if invocation != before[name]]


def without_cas(site):
    return {"ca_dir": str(site.folder / "absent")}


def read_by_client(site):
    return site.shell("c1", "client orders get /orders/key --print-value-only")


def test_deploy_and_migrate_to_tls(site):
    site.variables.update(release(site, NEW), ca_passphrase=site.plant("the CA passphrase"))
    site.play("deploy", tls=False, allow_plaintext=True)
    site.play("migrate_tls")
    assert etcdctl(site, "member list")["members"][0]["peerURLs"][0].startswith("https:")


def test_deploy_adds_authentication_clients_and_a_timer(site):
    site.variables.update(
        root_password=site.plant("the first root password"),
        clients=[client("billing", hosts="c1", password=site.plant("a client's password")), client("orders")],
        backup_schedule="yearly",
        backup_offsite_command=["true", "{path}", site.plant("the off-site token")],
        backup_recipients=[],
    )
    site.play("deploy", accept=["would_lock_out_clients"])
    assert etcdctl(site, "auth status")["enabled"]
    site.shell("c1", "client orders put /orders/key saved")


@pytest.mark.parametrize("playbook", ["plan", "status", "check"])
def test_read_only_playbook(site, playbook):
    assert site.changes(playbook) == []


def test_change_the_root_password(site):
    """`check` reads the timer's configuration, which has the previous password."""
    previous = site.variables["root_password"]
    site.variables.update(root_password=site.plant("the second root password"), previous_root_password=previous)
    site.play("check")
    site.play("deploy")
    del site.variables["previous_root_password"]
    assert site.variables["root_password"] in site.shell("n1", "cat /etc/etcd/backup.conf")


def test_reset_the_root_password(site):
    site.variables["root_password"] = site.plant("the third root password")
    site.play("deploy", accept=["root_password_lost"])
    assert etcdctl(site, "auth status")["enabled"]


def test_the_role_takes_an_inline_vault_password(site, tmp_path):
    (tmp_path / "password").write_text("key")
    encrypted = VaultLib().encrypt(site.variables["root_password"], VaultSecret(b"key")).decode()
    (tmp_path / "vault.yml").write_text(f"etcd_cluster_root_password: !vault {json.dumps(encrypted)}")
    environment = {"STORAGE_TOKEN": site.plant("a variable in the play's environment")}
    playbook = site.write_play(vars_files=[str(tmp_path / "vault.yml")], environment=environment, roles=[ROLE])
    assert site.changes(playbook, f"--vault-password-file={tmp_path}/password") == []


def test_modules_in_a_play(site, tmp_path):
    pki, password = "/etc/etcd/pki", site.plant("a user's password")
    connection = {
        "endpoints": site.endpoints("n1"),
        "ca_cert": f"{pki}/ca.crt",
        "client_cert": f"{pki}/client.crt",
        "client_key": f"{pki}/client.key",
        "username": "root",
        "password": "{{ etcd_cluster_root_password }}",
    }
    backup = {
        "dest": str(tmp_path),
        "offsite_command": "{{ etcd_cluster_backup_offsite_command }}",
        "allow_plaintext": True,
    }
    tasks = [
        {"name": "user", "quorum.etcd.etcd_user": {**connection, "name": "reports", "user_password": password}},
        {"name": "backup", "quorum.etcd.etcd_backup": {**connection, **backup}},
    ]
    assert site.changes(site.write_play(hosts="n1", tasks=tasks)) == ["user", "backup"]


def test_a_failed_reload_skips_the_next_client(site):
    site.shell("c1", "touch /broken")
    first, second = site.failure("rotate_certificates")["results"]
    site.shell("c1", "rm /broken")
    assert (first["error"]["code"], second["skipped"]) == ("restart_failed", True)


def test_rotate_certificates(site):
    def certificates():
        return {site.shell("n1", "cat /etc/etcd/pki/server.crt"), site.shell("c1", "cat /etc/orders/client.crt")}

    before = certificates()
    site.play("rotate_certificates")
    assert before.isdisjoint(certificates())
    assert read_by_client(site) == "saved"


def test_rotate_the_cas(site):
    before = site.shell("n1", "cat /etc/etcd/pki/ca.crt")
    site.play("rotate_certificates", rotate_ca=True)
    assert before not in site.shell("n1", "cat /etc/etcd/pki/ca.crt")
    assert read_by_client(site) == "saved"


def test_backup_and_restore(site, tmp_path):
    """The version changes and the join follow it, because a restored cluster has a high Raft index."""
    site.play("backup", backup_dir=str(tmp_path))
    (snapshot,) = tmp_path.rglob("*.db")
    site.shell("c1", "client orders del /orders/key")
    site.play("restore_keys", backup_dir=str(tmp_path))
    assert len(list(tmp_path.glob("history/*.db"))) == 1
    site.play("restore_keys", restore_from=str(snapshot))
    site.play("restore_keys", restore_from=str(snapshot), restore_keys="/orders/*")
    assert read_by_client(site) == "saved"
    site.shell("c1", "client orders put /orders/key later")
    site.play("restore", restore_from=str(snapshot), forget="etcd")
    assert read_by_client(site) == "saved"


def test_downgrade_and_upgrade(site, tmp_path):
    with serving(tmp_path / "mirror") as mirror:
        mirror.add(OLD)
        site.variables["mirror"] = mirror.url.replace("://", f"://user:{site.plant('the password of the mirror')}@")
        official = {"version": OLD, "archive": "", "archive_checksum": "", "download_dir": str(tmp_path)}
        site.play("downgrade", downgrade_to=OLD, **official)
    assert mirror.downloads
    assert versions(site) == {OLD}
    site.play("upgrade", upgrade_to=NEW, **without_cas(site))
    assert versions(site) == {NEW}


def test_deploy_adds_members(site):
    site.group = ["n1", "n2", "n3"]
    site.play("deploy")
    assert sorted(member_ids(site)) == site.group


@pytest.mark.parametrize(
    ("entry_point", "variables"),
    sample(
        [
            ("main", {"settings": {"log-level": "warn"}, "backup_schedule": "daily"}),
            ("backup", {}),
            ("reboot", {}),
            ("remove", {"member": "n3", "wipe_stale_data": True}),
            ("rotate_certificates", {"rotate_ca": True}),
            ("uninstall", {"forget": "etcd", "wipe_stale_data": True}),
        ],
        3,
    ),
)
def test_the_keyword_check_mode_changes_nothing(site, entry_point, variables):
    def state():
        files = [site.shell(name, "find /etc /run/quorum* -type f -exec cksum {} + | sort") for name in site.containers]
        return files, invocations(site), member_ids(site), sorted(site.folder.glob("etcd-*/**/*"))

    before = state()
    playbook = site.write_play(check_mode=True, tasks=[{"include_role": {"name": ROLE, "tasks_from": entry_point}}])
    assert site.changes(playbook, **variables)
    assert state() == before


def test_monitor(site):
    site.play("monitor")
    assert list((site.folder / "etcd-monitoring").iterdir())


def test_maintain(site):
    assert restarted(site, "maintain") == []


def test_a_refusal_is_one_error(site, tmp_path):
    before = invocations(site)
    arguments = site.arguments("uninstall")
    assert_refused_once("uninstall_unconfirmed", arguments, tmp_path)
    assert invocations(site) == before


def test_restart_with_a_limit(site):
    assert restarted(site, "restart", "--limit=n2") == ["n2"]


def test_reboot_with_a_limit(site):
    reboots.allow([site.containers["n3"]])
    assert restarted(site, "reboot", "--limit=n3", reboot_options=reboots.OPTIONS, **without_cas(site)) == ["n3"]


@pytest.mark.parametrize("is_rescued", [False, True], ids=["playbook", "rescued"])
def test_a_failure_on_one_host_stops_the_others_and_releases_the_lease(site, tmp_path, is_rescued):
    hook = tmp_path / "hook.yml"
    hook.write_text(json.dumps([{"name": "Drain", "ansible.builtin.fail": {}}]))
    playbook = "reboot"
    if is_rescued:
        block = [{"include_role": {"name": ROLE, "tasks_from": "reboot"}}]
        rescue = [{"include_role": {"name": ROLE, "tasks_from": "status"}}]
        playbook = site.write_play(tasks=[{"block": block, "rescue": rescue}])
    before = invocations(site)
    tasks = site.run(playbook, before_reboot_tasks=str(hook), reboot_options=reboots.OPTIONS)
    assert len([task for task in tasks if task.name.endswith("Drain")]) == 1
    assert invocations(site) == before
    leases = site.on_all("cat /run/quorum-etcd/etcd.lease").values()
    assert all(json.loads(lease)["is_released"] for lease in leases)
    assert any("findings" in task.result for task in tasks) == is_rescued


def test_replace(site):
    before = member_ids(site)
    site.shell("n3", "systemctl stop etcd && rm -r /var/lib/etcd/data/member")
    site.play("replace", member="n3")
    assert [name for name, member_id in member_ids(site).items() if member_id != before[name]] == ["n3"]


def test_remove(site):
    site.play("remove", member="n3")
    site.group.remove("n3")
    assert sorted(member_ids(site)) == site.group
    assert site.reloads()[-1] == ("orders", "c1", site.endpoints("n1", "n2"))


def test_recover(site):
    site.shell("n2", "systemctl stop etcd && rm -r /var/lib/etcd/data/member")
    site.play("recover", recover_from="n1")
    assert sorted(member_ids(site)) == site.group
    assert read_by_client(site) == "saved"


def test_uninstall(site):
    site.play("uninstall", forget="etcd", wipe_stale_data=True)
    assert {site.shell(name, "systemctl show --property=LoadState --value etcd") for name in site.group} == {
        "not-found"
    }


def write_pki(site, files):
    for name, text in files.items():
        site.shell("n1", f"mkdir -p {OLD_PKI} && printf %s '{text}' > {OLD_PKI}/{name}")


def test_adopt(site):
    """With an expired certificate, even check mode reads the CA's key."""
    site.group, site.variables = ["n1"], {"ca_dir": str(site.folder / "adopted-ca")}
    ca = trustme.CA()
    member = ca.issue_cert(site.shell("n1", "hostname -i"))
    blobs = {
        "ca.crt": ca.cert_pem,
        "ca.key": ca.private_key_pem,
        "member.crt": member.cert_chain_pems[0],
        "member.key": member.private_key_pem,
    }
    files = {name: blob.bytes().decode() for name, blob in blobs.items()}
    write_pki(site, files)
    secrets = {place: site.plant(f"a password {place}") for place in ("in_unit", "in_settings", "in_own_file")}
    site.shell("n1", HANDWRITTEN_UNIT.format(pki=OLD_PKI, **secrets))
    assert restarted(site, "adopt", "--check") == []
    write_pki(site, {"member.crt": reissue_expiring_in(files["member.crt"], files["ca.key"], -60)})
    assert any(task.result.get("renewals") for task in site.play("adopt", "--check"))
    assert restarted(site, "adopt") == ["n1"]
    assert list(member_ids(site)) == ["n1"]


def test_every_playbook_has_succeeded(site):
    assert site.succeeded >= {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
