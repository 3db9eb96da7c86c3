# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host reports that it is unchanged only if a restart would start what is running."""

from __future__ import annotations

from datetime import datetime

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from tests.integration.playbooks.deployment import deployed
from tests.support.step_parts import function_task

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

BINARY, SETTINGS, PKI = "/opt/etcd/bin/etcd", "/etc/etcd/etcd.env", "/etc/etcd/pki"
UNIT = "/etc/systemd/system/etcd.service"
RELOAD = "systemctl daemon-reload"
HOST_INFO = {
    "name": "n1",
    "peer_urls": ["https://n1:2380"],
    "data_dir": "/var/lib/etcd/data",
    "program": BINARY,
    "settings_file": SETTINGS,
    "first_start_file": "/etc/etcd/first_start.env",
    "system_user": "etcd",
    "system_group": "etcd",
}
SAVE = "tar -C / -cf /root/saved.tar etc/etcd opt/etcd etc/group"
RESTORE = f"rm -rf /etc/etcd /opt/etcd {UNIT}.d && tar -C / -xf /root/saved.tar && {RELOAD}"


def drop_in(line):
    return f"mkdir -p {UNIT}.d && printf '[Service]\\n{line}\\n' > {UNIT}.d/local.conf && {RELOAD}"


def linked(path):
    return f"cp -a {path} {path}.1 && cp -a {path} {path}.2 && rm -r {path} && ln -s {path}.1 {path}"


# The command before the start, and the command after it.
CHANGES = {
    "binary_replaced": ("", f"cp -a {BINARY} {BINARY}.new && mv {BINARY}.new {BINARY}"),
    "binary_deleted": ("", f"rm {BINARY}"),
    "binary_mode": ("", f"chmod 644 {BINARY}"),
    "binary_link": (linked(BINARY), f"ln -sf {BINARY}.2 {BINARY}"),
    "directory_mode_then_new_entry": ("", "chmod 700 /opt/etcd && touch /opt/etcd/new"),
    "settings_with_old_mtime": ("", f"echo ETCD_ELECTION_TIMEOUT=150 >> {SETTINGS} && touch -d 2020-01-01 {SETTINGS}"),
    "settings_deleted": ("", f"rm {SETTINGS}"),
    "optional_file_deleted": (
        "echo GOGC=50 > /etc/etcd/more && " + drop_in("EnvironmentFile=-/etc/etcd/more"),
        "rm /etc/etcd/more",
    ),
    "unit_not_reloaded": ("", f"touch {UNIT}"),
    "unit_reloaded": ("", f"touch {UNIT} && {RELOAD}"),
    "drop_in_added": ("", drop_in("ExecStartPre=/bin/false")),
    "drop_in_deleted": (drop_in("Environment=ETCD_LOG_LEVEL=warn"), f"rm -r {UNIT}.d && {RELOAD}"),
    "key_owner": ("", f"chown nobody {PKI}/server.key"),
    "key_deleted": ("", f"rm {PKI}/peer.key"),
    "certificate_overwritten": ("", f"echo >> {PKI}/server.crt"),
    "tls_directory_exchanged": (f"cp -a {PKI} {PKI}.2", f"mv {PKI} {PKI}.1 && mv {PKI}.2 {PKI} && touch {PKI}/new"),
    "tls_directory_link": (linked(PKI), f"ln -sfn {PKI}.2 {PKI}"),
    "group_added": ("", "usermod -aG nogroup etcd"),
    "database_above_quota": (
        f"echo ETCD_QUOTA_BACKEND_BYTES=100000000 >> {SETTINGS}",
        "truncate -s 100003840 /var/lib/etcd/data/member/snap/db",
    ),
    "stopped": ("", "systemctl stop etcd"),
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("unchanged"), tls=True, names=["n1"]) as deployment:
        deployment.shell("n1", SAVE)
        yield deployment


def call(site, *tasks):
    """The results of the collection's functions. A string is a shell command."""
    ended = site.play_tasks("n1", *({"name": "Shell", "raw": one} if isinstance(one, str) else one for one in tasks))
    return [task.result for task in ended if task.name != "Shell"]


def inspect(**options):
    return function_task("host_info.describe_host", **HOST_INFO | options)


def unchanged(site, *tasks):
    return [result["service"]["unchanged_since_start"] for result in call(site, *tasks)]


def test_a_deployed_member_is_unchanged_only_with_the_options_of_its_unit(site):
    others = [inspect(program="/usr/bin/etcd"), inspect(system_user="nobody"), inspect(settings_file="/etc/other.env")]
    assert unchanged(site, RELOAD, inspect(), *others) == [True, False, False, False]


def test_a_unit_is_reloaded_and_enabled_once(site):
    enable = function_task("member_service.enable")
    for change in ("systemctl disable etcd", f"touch {UNIT}"):
        results = call(site, change, {**enable, "check_mode": True}, enable, enable)
        assert [result["changed"] for result in results] == [True, True, False]
        shown = site.shell("n1", "systemctl show --property=UnitFileState,NeedDaemonReload etcd")
        assert set(shown.split()) == {"UnitFileState=enabled", "NeedDaemonReload=no"}


def test_every_change_after_the_start_needs_a_trial(site):
    """One play has all changes, because starting Ansible takes longer than a case."""
    tasks = []
    for before, after in CHANGES.values():
        tasks += [f"{RESTORE} && {before or 'true'} && systemctl restart etcd", inspect(), after, inspect()]
    found = unchanged(site, *tasks)
    pairs = zip(found[::2], found[1::2], strict=True)
    assert dict(zip(CHANGES, pairs, strict=True)) == dict.fromkeys(CHANGES, (True, False))


def test_an_expired_certificate_needs_a_trial(site):
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=old")
    validity = datetime.fromisoformat("2020-01-01"), datetime.fromisoformat("2021-01-01")
    expired = x509.CertificateBuilder(name, name, key.public_key(), 1, *validity).sign(key, hashes.SHA256())
    pem = expired.public_bytes(serialization.Encoding.PEM).decode()
    site.shell("n1", f"{RESTORE} && echo '{pem}' >> {PKI}/ca.crt && systemctl restart etcd")
    assert unchanged(site, inspect()) == [False]
