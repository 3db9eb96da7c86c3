# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster without default values, whose hosts all differ, and the arguments that many of its calls share.

The tests run their task on h2. The cluster is queried from h1, and a move concerns h3 unless the test says otherwise.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.files import (
    inspected_directories,
    inspected_files,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.desired import desired_state

from tests.support.recorder import HELD, RUN_ID, Recorder
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run

ACCEPT = ["version_bug"]
WAITING = {"accept": ACCEPT, "wait_timeout": 91}
ENDPOINTS = ["https://10.0.0.1:2379", "https://10.0.0.2:2379", "https://10.0.0.3:2379"]
_SHARED = {
    **WAITING,
    "name": "orders",
    "request_timeout": 7,
    "stall_timeout": 33,
    "validate_certs": False,
    "backup_dir": "/controller/backups",
    "renew_before_days": 21,
    "ca_days": 900,
    "certificate_days": 80,
    "packages": ["kv-server"],
}


def _own_options(host):
    return {
        "service": f"kv-{host}",
        "data_dir": f"/{host}/data",
        "wal_dir": f"/{host}/log",
        "config_dir": f"/{host}/etc",
        "program_dir": f"/{host}/bin",
        "unit_binary": f"/{host}/bin/etcd",
        "backup_host_dir": f"/{host}/backups",
        "system_user": f"{host}-user",
        "system_group": f"{host}-group",
        "listen_peer_urls": [f"https://{host}.listen:2380"],
    }


def cluster(entry_point="main", check_mode=False, **options):
    """Returns a run in which each host has its own paths, account, unit and patch release."""
    run = Run(entry_point, check_mode, **{**_SHARED, **options})
    run.shared.update(root_password="new-secret", previous_root_password="old-secret", ca_passphrase="ca-secret")
    for number, host in enumerate(HOSTS, 1):
        set_options(run, host, {**_own_options(host), **options})
        run.observed(host)["version"] = f"3.6.1{number}"
    return run


def set_options(run, host, options):
    """Changes the options of a deployed host, and the paths that its inspection has covered."""
    own = run.of[host]["options"]
    own.update(options)
    own["desired"] = desired_state(own, own["desired"]["entry_point"], run.check_mode)
    observed = run.observed(host)
    observed["files"] = dict.fromkeys(inspected_files(run.context(host)))
    observed["files"][own["desired"]["settings_file"]] = "checksum"
    observed["access"] = dict.fromkeys(inspected_directories(run.context(host)))


def foreign(entry_point, options=None, **fields):
    """Returns the same cluster under another tool. `fields` change the discovered instances."""
    run = cluster(entry_point)
    for number, host in enumerate(HOSTS, 1):
        flags = {"data-dir": f"/{host}/data", "wal-dir": f"/{host}/log/wal"}
        own = {
            "binary": f"/{host}/bin/etcd",
            "user": f"{host}-user",
            "client": _credentials(host),
            "peer_urls": [f"https://10.0.0.{number}:2380"],
        }
        run.discover(instance(f"kv-{host}", flags, **{**own, **fields}), host, service=f"kv-{host}", **(options or {}))
    return run


def with_timers(run, host, **timer):
    """Gives the host an installed backup timer."""
    run.observed(host)["backups"] = {"active": True, "working": True, "enabled": True, "starts_member": False, **timer}
    run.observed(host)["files"][f"/{host}/etc/backup.conf"] = "checksum"
    return run


def record(name, state, options=None, leases=None, **answers):
    """Runs the step once, and returns the recorder. `play` checks its failures and check mode."""
    if leases is None:
        leases = {host: HELD._replace(service=f"kv-{host}") for host in HOSTS}
    return Recorder(state._variables, answers, leases).run(name, **(options or {}))


def arguments(step, words, host):
    """Returns the arguments of the only call that begins with these words, which must have run on the host."""
    assert [call.host for call in step.all(words)] == [host], step.result
    return step.args(words)


def commands(step):
    """Returns the command lines that the step has run."""
    return [call.text for call in step.calls if call.module == "commands"]


def _credentials(host):
    return {
        "ca_cert": f"/{host}/etc/pki/ca.crt",
        "client_cert": f"/{host}/etc/pki/client.crt",
        "client_key": f"/{host}/etc/pki/client.key",
    }


def connection_options(host):
    """Returns the options with which a function on the host reaches the cluster."""
    return {
        **_credentials(host),
        "endpoints": ENDPOINTS,
        "request_timeout": 7,
        "validate_certs": False,
        "username": "root",
        "password": "new-secret",
        "previous_password": "old-secret",
    }


def connection(host):
    return {"connection": connection_options(host)}


def status_query(host, **options):
    """Returns the arguments with which the host describes the cluster. `options` replace those of its connection."""
    reached_with = {**connection_options(host), **options}
    return {"connection": reached_with, "expires_within_days": 0, "hash": False, "count_keys": False}


def data_of(host):
    """Returns the arguments that locate the host's data."""
    return {"data_dir": f"/{host}/data", "wal_dir": f"/{host}/log/wal"}


def service_of(host):
    """Returns the arguments with which a function controls the host's unit."""
    return {"service": f"kv-{host}", "data_dir": f"/{host}/data", "wait_timeout": 91}


def change_of(host, wait_timeout=91):
    """Returns the argument that every call of member_change on the host has."""
    record_file = f"/{host}/etc/change.json"
    return {"change": {"record": record_file, "service": f"kv-{host}", "run_id": RUN_ID, "wait_timeout": wait_timeout}}
