# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the state of this host as JSON. It runs on the host, with only the standard library, and changes no key."""

import base64
import glob
import hashlib
import http.client
import json
import os
import ssl
import subprocess
import sys
import tempfile

PKI = "/etc/etcd/pki"
DATA = "/var/lib/etcd/data"
CLIENT = "/etc/orders"
FILES = (
    "/etc/etcd/**",
    f"{CLIENT}/**",
    "/etc/systemd/system/etcd*",
    "/etc/systemd/system/*/etcd*",
    "/usr/local/bin/etcd*",
    "/var/lib/quorum-etcd/*",
    "/var/backups/etcd/*.db",
    "/var/backups/etcd/replayed/*.db",
)
# A timer's sandbox can write only below its backup directory.
OFFSITE = "/var/backups/etcd/offsite"
PLAIN = "plain"
ENCRYPTED = "encrypted"
BBOLT_MAGIC = bytes.fromhex("edda0ced")
ZIP_MAGIC = b"PK\x03\x04"
UNITS = (
    "etcd.service",
    "etcd-backup.timer",
    "etcd-archive.timer",
    "etcd-maintain.timer",
    "events.service",
    "orders.service",
)
JOB_RESULTS = {
    "backup": "/var/backups/etcd/last_run.json",
    "archive": "/var/lib/quorum-etcd/etcd-archive/last_run.json",
    "maintain": "/var/lib/quorum-etcd/etcd-maintain/last_run.json",
}
SECONDS = 4
LARGE_FILE = 2**20
# The fault `change_value` overwrites the first word on one member's disk.
WATCHED_KEY, RIGHT_VALUE = "/watched", "right-value-of-the-watched-key"


def shell(command):
    return subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False).stdout.strip()


def text_of(path):
    try:
        with open(path, errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def identity(path):
    """Changes if the file is replaced. The inode alone can be reused."""
    return shell(f"stat --dereference --format '%i %w' {path}")


def fingerprint(path):
    found = os.stat(path)
    content = f"{found.st_size} {found.st_mtime_ns}" if found.st_size > LARGE_FILE else text_of(path)
    return f"{found.st_mode:o} {found.st_uid} {hashlib.sha256(content.encode()).hexdigest()[:12]}"


def files():
    paths = (path for pattern in FILES for path in glob.glob(pattern, recursive=True, include_hidden=True))
    return {path: fingerprint(path) for path in paths if os.path.isfile(path)}


def copies_in(directory):
    """Returns the kind of each snapshot and increment below the directory, even a partial one, by its content."""
    copies = {}
    for path in filter(os.path.isfile, glob.glob(f"{directory}/**", recursive=True, include_hidden=True)):
        with open(path, "rb") as file:
            start = file.read(20)
        if start.startswith(b"age-encryption.org/"):
            copies[path] = ENCRYPTED
        elif start.endswith(BBOLT_MAGIC) or start.startswith(ZIP_MAGIC):
            copies[path] = PLAIN
    return copies


def units():
    shown = shell(f"systemctl show --property=ActiveState,InvocationID,NRestarts {' '.join(UNITS)}").split("\n\n")
    return {unit: dict(line.split("=") for line in block.splitlines()) for unit, block in zip(UNITS, shown)}


class Etcd:
    """The local member. Its certificate is not verified, so that an expired one hides no data."""

    def __init__(self, *certificate):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.load_cert_chain(*certificate)
        self.connection = http.client.HTTPSConnection("127.0.0.1", 2379, timeout=SECONDS, context=context)

    def ask(self, path, token=None, **body):
        headers = {"Authorization": token} if token else {}
        self.connection.request("POST" if body else "GET", path, json.dumps(body) if body else None, headers)
        return json.load(self.connection.getresponse())


def accepts(certificate):
    with tempfile.NamedTemporaryFile("w") as file:
        print(certificate, file=file, flush=True)
        try:
            return bool(Etcd(file.name).ask("/version"))
        except (OSError, http.client.HTTPException):
            return False


def member(passwords, certificates):
    """None unless the member serves a linearizable read."""
    etcd = Etcd(f"{PKI}/client.crt", f"{PKI}/client.key")
    if etcd.ask("/health")["health"] != "true":
        return None
    tokens = (etcd.ask("/v3/auth/authenticate", name="root", password=one).get("token") for one in passwords)
    password, token = next(((one, token) for one, token in zip(passwords, tokens) if token), (None, None))
    start, end = (base64.b64encode(key).decode() for key in (b"/orders/", b"/orders0"))
    found = etcd.ask("/v3/kv/range", token, key=start, range_end=end, keys_only=True)
    watched = etcd.ask("/v3/kv/range", token, key=base64.b64encode(WATCHED_KEY.encode()).decode()).get("kvs", ())
    listed = etcd.ask("/v3/cluster/member/list", token, linearizable=True)["members"]
    return {
        "cluster_id": int(found["header"]["cluster_id"]),
        "revision": int(found["header"]["revision"]),
        "keys": [base64.b64decode(one["key"]).decode() for one in found.get("kvs", ())],
        "value": "".join(base64.b64decode(one["value"]).decode() for one in watched),
        "members": {one["peerURLs"][0]: {"id": one["ID"], "votes": not one.get("isLearner")} for one in listed},
        "password": password,
        "accepted_certificates": [name for name, one in certificates.items() if accepts(one)],
    }


def serving_member(unit, **credentials):
    try:
        return member(**credentials) if unit["ActiveState"] == "active" else None
    except (OSError, KeyError, ValueError, http.client.HTTPException):
        return None


def neighbor(unit):
    if not os.path.exists("/opt/events"):
        return None
    definition = text_of("/etc/systemd/system/events.service")
    return {
        "unit": definition,
        "binary": identity(definition.split("ExecStart=")[1].split()[0]),
        **unit,
        "timers": glob.glob("/etc/systemd/system/events-*"),
        "data": identity("/srv/events/member"),
    }


def client():
    if not os.path.exists("/acknowledged"):
        return None
    return {
        "acknowledged": text_of("/acknowledged").splitlines(),
        "can_read": bool(shell("client get /orders/health --write-out json")),
        "endpoints": shell(f". {CLIENT}/client.env; echo $ETCDCTL_ENDPOINTS").split(","),
    }


def state(**credentials):
    found = units()
    disk = os.statvfs(DATA if os.path.isdir(DATA) else "/")
    return {
        "files": files(),
        "units": found,
        "offsite": copies_in(OFFSITE),
        "job_encrypts": '"age1' in text_of("/etc/etcd/backup.conf"),
        "data": identity(f"{DATA}/member"),
        "has_right_copy": bool(shell(f"grep --files-with-matches {RIGHT_VALUE} {DATA}/member*/snap/db")),
        "is_full": disk.f_bavail * disk.f_frsize < LARGE_FILE,
        "is_blocked": "--dport 2380" in shell("iptables --list-rules INPUT"),
        "has_running_module": bool(shell("pgrep --full '^/usr/bin/python3( /|$)' --uid 0")),
        "failed_jobs": [job for job, path in JOB_RESULTS.items() if json.loads(text_of(path) or "{}").get("error")],
        "job_passwords": {
            job: [one for one in credentials["passwords"] if one in text_of(f"/etc/etcd/{job}.conf")]
            for job in JOB_RESULTS
        },
        "pem": {path: text_of(path) for folder in (PKI, CLIENT) for path in glob.glob(f"{folder}/*.[ck][re][ty]")},
        "member": serving_member(found["etcd.service"], **credentials),
        "neighbor": neighbor(found["events.service"]),
        "client": client(),
    }


if __name__ == "__main__":
    print(json.dumps(state(**json.loads(sys.argv[1]))))
