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
TIMEOUT_SECONDS = 4
LARGE_FILE_BYTES = 2**20
# The fault `change_value` overwrites the first word on one member's disk.
WATCHED_KEY, RIGHT_VALUE = "/watched", "right-value-of-the-watched-key"


def shell(command):
    return subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False).stdout.strip()


def text_of(path):
    """Returns the text of a file, or "" if it cannot be read."""
    try:
        with open(path, errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def file_identity(path):
    """Returns the inode and birth time, which change if the file is replaced. The inode alone can be reused."""
    return shell(f"stat --dereference --format '%i %w' {path}")


def fingerprint(path):
    """Returns a file's mode, owner and content hash. A large file's size and modification time replace its content."""
    status = os.stat(path)
    content = f"{status.st_size} {status.st_mtime_ns}" if status.st_size > LARGE_FILE_BYTES else text_of(path)
    return f"{status.st_mode:o} {status.st_uid} {hashlib.sha256(content.encode()).hexdigest()[:12]}"


def file_fingerprints():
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


def unit_states():
    blocks = shell(f"systemctl show --property=ActiveState,InvocationID,NRestarts {' '.join(UNITS)}").split("\n\n")
    return {unit: dict(line.split("=") for line in block.splitlines()) for unit, block in zip(UNITS, blocks)}


class Etcd:
    """A client of the local member. It does not verify the server's certificate, so an expired one hides no data."""

    def __init__(self, *certificate):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.load_cert_chain(*certificate)
        self.connection = http.client.HTTPSConnection("127.0.0.1", 2379, timeout=TIMEOUT_SECONDS, context=context)

    def ask(self, path, token=None, **body):
        headers = {"Authorization": token} if token else {}
        self.connection.request("POST" if body else "GET", path, json.dumps(body) if body else None, headers)
        return json.load(self.connection.getresponse())


def accepts_certificate(certificate):
    """Returns whether the local member accepts a client certificate, given as PEM text with its key."""
    with tempfile.NamedTemporaryFile("w") as file:
        print(certificate, file=file, flush=True)
        try:
            return bool(Etcd(file.name).ask("/version"))
        except (OSError, http.client.HTTPException):
            return False


def read_member(passwords, certificates):
    """Returns the local member's data, member list and accepted credentials, or None without a linearizable read."""
    etcd = Etcd(f"{PKI}/client.crt", f"{PKI}/client.key")
    if etcd.ask("/health")["health"] != "true":
        return None
    tokens = (etcd.ask("/v3/auth/authenticate", name="root", password=secret).get("token") for secret in passwords)
    password, token = next(((secret, token) for secret, token in zip(passwords, tokens) if token), (None, None))
    start, end = (base64.b64encode(key).decode() for key in (b"/orders/", b"/orders0"))
    response = etcd.ask("/v3/kv/range", token, key=start, range_end=end, keys_only=True)
    watched = etcd.ask("/v3/kv/range", token, key=base64.b64encode(WATCHED_KEY.encode()).decode()).get("kvs", ())
    members = etcd.ask("/v3/cluster/member/list", token, linearizable=True)["members"]
    return {
        "cluster_id": int(response["header"]["cluster_id"]),
        "revision": int(response["header"]["revision"]),
        "keys": [base64.b64decode(entry["key"]).decode() for entry in response.get("kvs", ())],
        "value": "".join(base64.b64decode(entry["value"]).decode() for entry in watched),
        "members": {peer["peerURLs"][0]: {"id": peer["ID"], "votes": not peer.get("isLearner")} for peer in members},
        "password": password,
        "accepted_certificates": [name for name, pem in certificates.items() if accepts_certificate(pem)],
    }


def serving_member(unit, **credentials):
    """Returns the state of the local member, or None if it is not running or does not respond properly."""
    try:
        return read_member(**credentials) if unit["ActiveState"] == "active" else None
    except (OSError, KeyError, ValueError, http.client.HTTPException):
        return None


def neighbor_state(unit):
    """Returns the state of the second cluster's member, or None if this host has none."""
    if not os.path.exists("/opt/events"):
        return None
    definition = text_of("/etc/systemd/system/events.service")
    return {
        "unit": definition,
        "binary": file_identity(definition.split("ExecStart=")[1].split()[0]),
        **unit,
        "timers": glob.glob("/etc/systemd/system/events-*"),
        "data": file_identity("/srv/events/member"),
    }


def client_state():
    """Returns the state of the client application, or None if this is not its host."""
    if not os.path.exists("/acknowledged"):
        return None
    return {
        "acknowledged": text_of("/acknowledged").splitlines(),
        "can_read": bool(shell("client get /orders/health --write-out json")),
        "endpoints": shell(f". {CLIENT}/client.env; echo $ETCDCTL_ENDPOINTS").split(","),
    }


def host_state(**credentials):
    states_by_unit = unit_states()
    disk = os.statvfs(DATA if os.path.isdir(DATA) else "/")
    return {
        "files": file_fingerprints(),
        "units": states_by_unit,
        "offsite": copies_in(OFFSITE),
        "job_encrypts": '"age1' in text_of("/etc/etcd/backup.conf"),
        "data": file_identity(f"{DATA}/member"),
        "has_right_copy": bool(shell(f"grep --files-with-matches {RIGHT_VALUE} {DATA}/member*/snap/db")),
        "is_full": disk.f_bavail * disk.f_frsize < LARGE_FILE_BYTES,
        "is_blocked": "--dport 2380" in shell("iptables --list-rules INPUT"),
        "has_running_module": bool(shell("pgrep --full '^/usr/bin/python3( /|$)' --uid 0")),
        "failed_jobs": [job for job, path in JOB_RESULTS.items() if json.loads(text_of(path) or "{}").get("error")],
        "job_passwords": {
            job: [password for password in credentials["passwords"] if password in text_of(f"/etc/etcd/{job}.conf")]
            for job in JOB_RESULTS
        },
        "pem": {path: text_of(path) for folder in (PKI, CLIENT) for path in glob.glob(f"{folder}/*.[ck][re][ty]")},
        "member": serving_member(states_by_unit["etcd.service"], **credentials),
        "neighbor": neighbor_state(states_by_unit["events.service"]),
        "client": client_state(),
    }


if __name__ == "__main__":
    print(json.dumps(host_state(**json.loads(sys.argv[1]))))
