# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster whose private CAs have expired is recovered with its data and IDs."""

from __future__ import annotations

import shutil
import subprocess
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import CA_OF, CA_PATHS, CAS, private_cas

from tests.integration.playbooks.deployment import NAMES, PREPARE, Deployment
from tests.support.private_cas import reissue_expiring_in
from tests.support.site import codes, hosts_with_systemd
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

PKI = "/etc/etcd/pki"
PASSPHRASE = "correct horse"
ROTATE = "rotate_certificates"
# Time for the members to connect before the CAs expire. The recovery must also work if they were too slow.
SECONDS_LEFT = 15


class PrivateDeployment(Deployment):
    def __init__(self, folder, hosts):
        self.ca_dir = folder / "ca"
        super().__init__(
            folder, hosts, True, certificates="private_ca", ca_dir=str(self.ca_dir), ca_passphrase=PASSPHRASE
        )

    @property
    def cas(self):
        files = {path: self.ca_dir / f"{path}.crt" for path in CA_PATHS}
        return private_cas({path: file.read_text() for path, file in files.items() if file.exists()})

    @property
    def state(self):
        return self.cas, self.files, self.pids

    def identity(self):
        """The cluster ID, the member ID and the stored key, as each member reports them."""
        answers = [
            self.cluster.gateway_of(url).call("/kv/range", {"key": "a2VwdA=="}) for url in self.cluster.endpoints
        ]
        return [(one["header"]["cluster_id"], one["header"]["member_id"], one["kvs"]) for one in answers]

    def redate(self, certificate, ca, seconds):
        return reissue_expiring_in(certificate, (self.ca_dir / f"{ca}.key").read_text(), seconds, PASSPHRASE)

    def expire(self, *paths, running=True, leaves=False):
        """As if the CAs had expired while the members were running, or stopped."""
        self.on_all("systemctl stop --no-block etcd")
        self.on_all("systemctl stop etcd")
        seconds = SECONDS_LEFT if running else -60
        for path in paths:
            (self.ca_dir / f"{path}.crt").write_text(self.redate(self.cas.certificates[path], path, seconds))
        for kind, ca in CA_OF.items() if leaves else ():
            for name, text in self.on_all(f"cat {PKI}/{kind}.crt").items():
                self.shell(name, f"printf %s '{self.redate(text, ca, seconds)}' > {PKI}/{kind}.crt")
        expiry = time.time() + seconds
        for name in CAS:
            self.on_all(f"printf %s '{self.cas.bundle(name)}' > {PKI}/{name}.crt")
        self.on_all(f"""sed -i '/^QUORUM_ETCD_TRUST=/s/=.*/="{self.cas.trust_mark}"/' /etc/etcd/etcd.env""")
        if running:
            self.on_all("systemctl start --no-block etcd")
            time.sleep(max(0, expiry + 1 - time.time()))

    def extend_with_openssl(self, name):
        file = self.ca_dir / f"{name}.crt"
        key = ["-signkey", file.with_suffix(".key"), "-passin", f"pass:{PASSPHRASE}"]
        file.write_bytes(subprocess.check_output([shutil.which("openssl"), "x509", "-in", file, "-days", "900", *key]))


@pytest.fixture(scope="module")
def deployment(tmp_path_factory):
    folder = tmp_path_factory.mktemp("expired_ca")
    with hosts_with_systemd(folder, *NAMES) as hosts:
        made = PrivateDeployment(folder, hosts)
        made.on_all(PREPARE)
        assert made.failures("deploy") == []
        made.fetch_client_files()
        made.cluster.gateway_of(made.cluster.endpoints[0]).put("kept", "value")
        yield made


@pytest.fixture
def site(deployment):
    """Afterwards a client needs only the new CA bundle, and data and IDs are the same."""
    identity = deployment.identity()
    yield deployment
    deployment.fetch_client_files("ca.crt")
    assert deployment.identity() == identity


@pytest.mark.follows("unusable_certificate")
def test_running_members_recover_from_both_cas(site):
    site.expire(*CAS)
    state = site.state
    assert codes(site.failures("deploy")) == {"unusable_certificate"}
    assert ROTATE in site.failure("check")["msg"]
    assert site.state == state
    # A setting that is new in the inventory is not applied to all members at once.
    assert site.failures(ROTATE, preset="small") == []
    recovered = site.cas, site.pids
    assert site.changes("deploy") == []
    assert (site.cas, site.pids) == recovered


def test_stopped_members_with_expired_leaves_get_new_cas(site):
    site.expire(*CAS, running=False, leaves=True)
    key = (site.ca_dir / "ca.key").read_text()
    assert site.failures(ROTATE, rotate_ca=True) == []
    assert (site.ca_dir / "ca.key").read_text() != key
    site.fetch_client_files()


def test_a_killed_recovery_of_the_peer_ca_resumes(site):
    site.expire("peer-ca", leaves=True)
    client_ca = site.cas.bundle("ca")
    site.kill_after("Extend the expired CAs", ROTATE, changed=True)
    site.kill_after("Restart the members together", ROTATE, "--forks=1", changed=True)
    assert site.failures(ROTATE, wait_timeout=30) == []
    assert site.cas.bundle("ca") == client_ca


@pytest.mark.parametrize("stage", sample(["new-trusted", "new-signing"]))
def test_a_rotation_is_finished_after_the_old_cas_expired(site, stage):
    site.kill_after("Move the new CAs", ROTATE, rotate_ca=True, changed=True)
    (site.ca_dir / "new-trusted").rename(site.ca_dir / stage)
    new = site.cas.certificates[f"{stage}/ca"]
    site.expire(*CAS)
    assert site.failures(ROTATE, rotate_ca=True) == []
    assert (site.cas.stage, site.cas.bundle("ca")) == ("settled", new)
    site.fetch_client_files()


def test_deploy_installs_a_ca_that_was_extended_after_it_expired(site):
    site.expire("ca")
    site.shell("n3", "systemctl stop etcd")
    site.extend_with_openssl("ca")
    assert site.failures("deploy") == []


@pytest.mark.parametrize("playbook", sample(["deploy", ROTATE]))
def test_a_ca_that_was_extended_in_time_is_rolled_out(site, playbook):
    for name in CAS:
        site.extend_with_openssl(name)
    with site.survives():
        ran = site.run(playbook)
    assert {task.outcome for task in ran} == {"ok", "skipped"}
    assert sum(task.changed and " : Restart n" in task.name for task in ran) == len(NAMES)


def test_keys_that_an_earlier_release_staged_are_removed(site):
    site.on_all(f"cd {PKI} && mkdir new && cp server.* client.key new && cp peer.key new/peer.key.new")
    site.shell("n3", f"touch {PKI}/new/notes")
    pids = site.pids
    assert site.failures("deploy") == []
    assert site.on_all(f"ls {PKI}/new 2>/dev/null || echo gone") == {"n1": "gone", "n2": "gone", "n3": "notes"}
    assert site.pids == pids


def test_lost_quorum_is_recovered_after_the_cas_were_extended(deployment):
    keys = [stored for _cluster, _member, stored in deployment.identity()]
    deployment.expire(*CAS, running=False, leaves=True)
    deployment.on_all("rm -r /var/lib/etcd/data/member", ["n2", "n3"])
    for name in CAS:
        deployment.extend_with_openssl(name)
    assert deployment.failures("recover", recover_from="n1") == []
    deployment.fetch_client_files()
    assert [stored for _cluster, _member, stored in deployment.identity()] == keys
