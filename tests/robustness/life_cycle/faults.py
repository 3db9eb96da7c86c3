# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Injects faults into a host, and undoes them as an administrator would."""

from __future__ import annotations

import contextlib

from cryptography import x509
from cryptography.exceptions import InvalidSignature

from tests.support.private_cas import reissue_expiring_in

from .probe import RIGHT_VALUE, WATCHED_KEY
from .site import LifeSite

DISK = "/var/lib/etcd"
MEMBER = f"{DISK}/data/member"
DAMAGE = {
    "wal": f"for file in {MEMBER}/wal/*.wal; do printf damaged | dd of=$file bs=1 seek=150 conv=notrunc; done",
    "database": f"dd if=/dev/zero of={MEMBER}/snap/db bs=4096 count=8 conv=notrunc",
    "all": f"rm -r {MEMBER}",
}
REJECT = "--protocol tcp --jump REJECT --reject-with tcp-reset"
BLOCKED_PORT = f"INPUT --in-interface eth0 {REJECT} --dport 2380"
# A container has no disk of its own, so the data moves to a small file system for as long as the fault lasts.
FILL = f"""
mount -t tmpfs -o size=$(($(du -sm {DISK} | cut -f 1) + 80))m etcd /mnt
cp -a {DISK}/. /mnt; find {DISK} -mindepth 1 -delete; mount --bind /mnt {DISK}; umount /mnt
"""
FREE = f"rm {DISK}/other; cp -a {DISK} /disk; umount {DISK}; cp -a /disk/. {DISK}; rm -r /disk"
CRASH = """
for attempt in 1 2 3; do
  systemctl kill --signal KILL etcd; while pgrep --uid etcd; do sleep 0.1; done; timeout 20 systemctl start etcd
done; true
"""


def _run_with_etcd_stopped(site: LifeSite, host: str, command: str) -> None:
    """Stops etcd and runs the command. If etcd was running, starts it and waits briefly for it to be ready or fail."""
    state = site.shell(host, "systemctl is-active etcd; true")
    site.shell(host, f"set -e; systemctl stop etcd || true; {command}")
    if state.startswith("activ"):
        site.shell(host, "timeout 6 systemctl start etcd; true")


def damage(site: LifeSite, host: str, part: str) -> None:
    """Corrupts or deletes a member's data. `part` is a key of DAMAGE."""
    _run_with_etcd_stopped(site, host, DAMAGE[part])


def change_value(site: LifeSite, host: str) -> None:
    """Corrupts the watched key in the database file of a running member, which serves the wrong value at once."""
    database = f"{MEMBER}/snap/db"
    site.shell(host, f"timeout 20 sh -c 'until grep --quiet {RIGHT_VALUE} {database}; do sleep 0.1; done'")
    write = f"printf wrong | dd of={database} bs=1 seek=$offset conv=notrunc"
    site.shell(host, f"for offset in $(grep -abo {RIGHT_VALUE} {database} | cut -d: -f1); do {write}; done")


def run_as_etcd_root(site: LifeSite, host: str, password: str, command: str) -> str:
    """Runs a shell command in which `{etcdctl}` is etcdctl logged in as root, and returns the output."""
    files = "--cacert ca.crt --cert client.crt --key client.key --insecure-skip-tls-verify"
    etcdctl = f"etcdctl --endpoints https://127.0.0.1:2379 {files} --user root:{password}"
    return site.shell(host, f"cd /etc/etcd/pki; {command.format(etcdctl=etcdctl)}")


def write_right_value(site: LifeSite, host: str, password: str) -> None:
    """Puts the correct value of the watched key, and compacts away its earlier values."""
    revision = f"{{etcdctl}} put {WATCHED_KEY} {RIGHT_VALUE} --write-out fields | sed -n 's/.Revision. : //p'"
    run_as_etcd_root(site, host, password, f"{{etcdctl}} compaction --physical $({revision})")


def fill_disk(site: LifeSite, host: str) -> None:
    _run_with_etcd_stopped(site, host, FILL)
    site.shell(host, f"cat /dev/zero > {DISK}/other; true")


def free_disk(site: LifeSite, host: str) -> None:
    _run_with_etcd_stopped(site, host, FREE)


def block_port(site: LifeSite, host: str) -> None:
    site.shell(host, f"iptables --insert {BLOCKED_PORT}")


def open_port(site: LifeSite, host: str) -> None:
    site.shell(host, f"iptables --delete {BLOCKED_PORT}")


def crash(site: LifeSite, host: str) -> None:
    """Kills and starts etcd three times."""
    site.shell(host, CRASH)


def lose_host(site: LifeSite, host: str) -> None:
    """Simulates a power failure, except that connections fail at once. The container stays up to keep its address."""
    site.shell(host, f"iptables --insert INPUT {REJECT}; systemctl kill --signal KILL etcd; systemctl stop etcd; true")
    site.lost.add(host)
    site.disconnect()


def return_host(site: LifeSite, host: str) -> None:
    """Reboots a lost host, and waits for its SSH server."""
    site.containers[host].restart(timeout=0)
    site.shell(host, "timeout 60 sh -c 'until systemctl is-active ssh; do sleep 0.2; done'")
    site.lost.remove(host)
    site.disconnect()


def expire_certificates(site: LifeSite, host: str, files: dict[str, str]) -> None:
    """Replaces the host's leaf certificates with expired copies. `files` has the text of its PEM files by path."""
    # The key that signed a certificate may be in any copy of the CA directory.
    cas = {path.read_text(): path.with_suffix(".key") for path in site.folder.glob("*/checkout/etcd-ca/**/*ca.crt")}
    leaves = {path: text for path, text in files.items() if path.endswith(".crt") and not path.endswith("ca.crt")}
    for path, text in leaves.items():
        for ca, key in (pair for pair in cas.items() if pair[1].exists()):
            with contextlib.suppress(ValueError, InvalidSignature):
                certificate, issuer = (x509.load_pem_x509_certificate(pem.encode()) for pem in (text, ca))
                certificate.verify_directly_issued_by(issuer)
                site.shell(host, 'printf %s "$1" > "$2"', reissue_expiring_in(text, key.read_text(), -60), path)
