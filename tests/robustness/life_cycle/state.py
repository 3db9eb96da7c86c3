# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of all hosts, and whether the members, the client and the timers work."""

from __future__ import annotations

import datetime
import inspect
import json
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from cryptography import x509

from . import probe
from .site import CLIENT, HOSTS, LifeSite

JOBS = ("backup", "maintain")
PROBE_SOURCE = inspect.getsource(probe)


@dataclass(frozen=True)
class State:
    hosts: Mapping[str, Mapping]
    """The output of the probe, for the client and the observed hosts."""

    def has_data(self, host: str) -> bool:
        return host in self.hosts_where("data")

    def member(self, host: str) -> Mapping | None:
        """Returns the state of the host's member, or None if the host was not observed or its member does not serve."""
        return self.hosts[host]["member"] if host in self.hosts else None

    def serving(self, cluster_id: int | None) -> dict[str, Mapping]:
        """Returns the state of each member that serves this cluster, by host."""
        members = {host: self.member(host) for host in self.hosts}
        return {host: member for host, member in members.items() if member and member["cluster_id"] == cluster_id}

    def cluster(self, cluster_id: int | None) -> Mapping | None:
        """Returns the state of any member that serves this cluster, or None if no member does."""
        return next(iter(self.serving(cluster_id).values()), None)

    def hosts_where(self, key: str) -> list[str]:
        """Returns the etcd hosts for which this field of the probe's output is truthy."""
        return [host for host in HOSTS if host in self.hosts and self.hosts[host][key]]

    def etcd(self, host: str) -> Mapping[str, str]:
        """Returns the systemd properties of etcd.service on the host."""
        return self.hosts[host]["units"]["etcd.service"]

    def is_active(self, host: str, unit: str = "etcd.service") -> bool:
        return host in self.hosts and self.hosts[host]["units"][unit]["ActiveState"] == "active"


def observe(site: LifeSite, certificates: Mapping[str, str]) -> State:
    """Runs the probe on the client and the observed hosts. It tests whether members accept the `certificates`."""
    credentials = json.dumps({"passwords": site.passwords[::-1], "certificates": certificates})

    def probe_host(host: str) -> Mapping:
        return json.loads(site.shell(host, 'python3 -c "$1" "$2"', PROBE_SOURCE, credentials))

    # The client is probed first, so the members must have every write that it reports.
    client, hosts = probe_host(CLIENT), site.observed
    with ThreadPoolExecutor(len(HOSTS)) as pool:
        return State({CLIENT: client, **dict(zip(hosts, pool.map(probe_host, hosts)))})


def issuer_of(certificate: str) -> str:
    """Returns the authority key identifier of a PEM certificate, in hexadecimal."""
    extensions = x509.load_pem_x509_certificate(certificate.encode()).extensions
    return extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier.hex()


def _has_expired_certificate(host: Mapping) -> bool:
    certificates = (text.encode() for path, text in host["pem"].items() if path.endswith(".crt"))
    now = datetime.datetime.now(datetime.timezone.utc)
    return any(x509.load_pem_x509_certificate(pem).not_valid_after_utc < now for pem in certificates)


def _host_problems(site: LifeSite, state: State, host: str) -> Iterator[str]:
    host_state = state.hosts[host]
    conditions = {
        "has a full disk": host_state["is_full"],
        "has a blocked peer port": host_state["is_blocked"],
        "has an expired certificate": _has_expired_certificate(host_state),
    }
    for job in (job for job in JOBS if site.variables[f"{job}_schedule"]):
        conditions[f"has no {job} timer"] = not state.is_active(host, f"etcd-{job}.timer")
        conditions[f"has a {job} job with an old password"] = state.member(host)["password"] not in (
            None,
            *host_state["job_passwords"][job],
        )
        conditions[f"has a failed {job} job"] = job in host_state["failed_jobs"]
    if site.variables["backup_schedule"]:
        conditions["has no archive timer"] = not state.is_active(host, "etcd-archive.timer")
        conditions["has a failed archive job"] = "archive" in host_state["failed_jobs"]
    if site.variables["backup_schedule"] and site.recipients():
        conditions["uploads plain backups"] = not host_state["job_encrypts"]
    yield from (f"{host} {text}" for text, holds in conditions.items() if holds)


def problems(site: LifeSite, state: State, cluster_id: int | None) -> Iterator[str]:
    """Yields each reason why the members, the client or the timers do not work as the inventory asks."""
    serving, cluster = state.serving(cluster_id), state.cluster(cluster_id)
    members_by_host = {site.host_at(url): member for url, member in cluster["members"].items()} if cluster else {}
    voters = [host for host, member in members_by_host.items() if member["votes"]]
    for host in dict.fromkeys([*site.group, *voters]):
        if host not in serving or host not in voters:
            yield f"{host} is not a working voting member"
        elif host in site.group:
            yield from _host_problems(site, state, host)
    if not cluster:
        return
    # `check` hashes the data only if the cluster can spare a member.
    if len(serving) > 2 and len({member["value"] for member in serving.values()}) > 1:
        yield "the members have different values"
    if cluster["password"] is None:
        yield "authentication is disabled"
    elif cluster["password"] not in (site.variables["root_password"], site.variables.get("previous_root_password")):
        yield "the inventory has a wrong root password"
    client = state.hosts[CLIENT]
    if not client["client"]["can_read"] or _has_expired_certificate(client):
        yield "the client cannot read"


def doubts(site: LifeSite, state: State, cluster_id: int | None) -> Iterator[str]:
    """Yields each unfinished or risky condition of a working cluster. `check` may fail for these, but need not."""
    client, cluster = state.hosts[CLIENT], state.cluster(cluster_id)
    members = {site.host_at(url) for url in cluster["members"]}
    if members != set(site.group):
        yield "the cluster has a member outside the group"
    if {site.host_at(url) for url in client["client"]["endpoints"]} != members:
        yield "the client has other endpoints"
    if f"{probe.CLIENT}/.reload-pending" in client["files"]:
        yield "the client has not loaded its files"
    is_plain = not all(state.hosts[host]["job_encrypts"] for host in site.group)
    if site.has_lost_recipients and site.variables["backup_schedule"] and is_plain:
        yield "the recipients were lost before all timers had them"
    bundles = {state.hosts[host]["pem"][f"{probe.PKI}/ca.crt"] for host in site.group}
    if bundles != {client["pem"][f"{probe.CLIENT}/ca.crt"]}:
        yield "the client has other CAs"
