# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The renewal of another tool's expired certificates, which precedes an adoption so that etcd can be queried."""

from __future__ import annotations

import typing as t

from ...discovery.origins import BEFORE_RENEWAL
from ...discovery.renewal import required_expired_files, tool_renewal_advice
from ...records.discovery import ExpiredFile
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...tls.ca_state import CAS
from ..data.rebuild import usable_data
from ..run.state import Run
from .adoption import foreign_instances


class Key(t.NamedTuple):
    """The location of a CA's private key. `host` is empty for a key in the CA directory."""

    path: str
    host: str = ""
    is_vaulted: bool = False

    def __str__(self) -> str:
        if self.host:
            return f"{self.path} on {self.host}"
        return self.path


class Expired(t.NamedTuple):
    """An expired certificate on a host, with the CA key that can renew it, or None if there is no such key."""

    host: str
    file: ExpiredFile
    key: Key | None


def expired_files(run: Run) -> list[Expired]:
    """Returns the expired certificates of another tool's members that need a renewal before the adoption."""
    instances = foreign_instances(run)
    # The user's new certificates replace the expired ones, as long as the cluster can be queried.
    if run.desired["given_certificates"] and any(run.options_of[host]["host_client_cert"] for host in instances):
        return []
    expired = []
    for host, instance in instances.items():
        for file in instance["expired"]:
            expired.append(Expired(host, file, _signing_key(run, host, file["signer"])))
    return expired


def _signing_key(run: Run, host: str, signer: str) -> Key | None:
    """Returns where the key of the host's CA `signer` (`ca` or `peer-ca`) is, or None if the role cannot use one."""
    if not (signer and run.desired["private_ca"]):
        return None
    instances = foreign_instances(run)
    cas = instances[host]["cas"]
    # Most tools have one CA for clients and peers, so the key may be under either name.
    names = [name for name in (signer, *CAS) if cas[name]["text"] == cas[signer]["text"]]
    # The CA directory comes first, as in the import.
    for name in names:
        if name in run.ca["keys"]:
            return Key(f"{run.options['ca_dir']}/{name}.key", is_vaulted=run.ca["keys"][name] == "vault")
    for key_host, instance in instances.items():
        for name in names:
            path = instance["cas"][name]["key"]
            if path:
                return Key(path, key_host)
    return None


def known_cas(run: Run) -> list[str]:
    """Returns the distinct PEM texts of the CAs in the CA directory and of those that another tool's members trust."""
    texts = list(run.ca["certificates"].values())
    for instance in foreign_instances(run).values():
        texts += [ca["text"] for ca in instance["cas"].values()]
    return list(dict.fromkeys(text for text in texts if text))


def check_renewed(run: Run, problems: t.Mapping[str, str]) -> t.Iterator[Refusal]:
    """Refuses an adoption if an expired certificate that it needs cannot be renewed.

    `problems` maps the PEM text of a certificate to the reason why its CA's key could not sign it.
    """
    for host, file, key in expired_files(run):
        if not file["required"]:
            continue
        if not key:
            cause, step = _explain_missing_key(run, file)
        elif problems.get(file["text"]):
            cause = f"{key} cannot renew it"
            step = problems[file["text"]]
        else:
            continue
        advice = tool_renewal_advice(foreign_instances(run)[host])
        if step:
            advice = f"{step} Otherwise: {advice}"
        message = f"{file['path']} on {host} expired on {file['date']}, and {cause}"
        yield Refusal(codes.UNUSABLE_CERTIFICATE, message, advice)


def _explain_missing_key(run: Run, file: ExpiredFile) -> tuple[str, str]:
    """Returns why the role has no CA key to renew an expired certificate, and a next step, which may be empty."""
    if not file["signer"]:
        return "its issuer is not the first CA in the member's bundle", ""
    if not run.desired["private_ca"]:
        return (
            f"the role signs nothing with etcd_cluster_certificates={run.options['certificates']}",
            "If you have the CA's key, unset that variable, and run this again.",
        )
    directory = run.options["ca_dir"]
    return (
        "no host has the key of its CA",
        (
            f"On {run.desired['ca_host']}, copy the key of the clients' CA to {directory}/ca.key and that of the "
            f"peers' CA, which may be the same, to {directory}/peer-ca.key. Then run this again."
        ),
    )


def must_renew_before_plan(run: Run) -> bool:
    """Returns whether expired certificates must be renewed before the adoption can query the cluster and plan."""
    has_stale_ca = any(instance["has_stale_ca"] for instance in foreign_instances(run).values())
    return has_stale_ca or any(expired.file["required"] for expired in expired_files(run))


def has_expired_ca(run: Run) -> bool:
    """Returns whether another tool's member on this host is running with an expired CA.

    Such a member rejects every new connection, so a rolling restart is impossible.
    """
    instance = run.options["instance"]
    if not (instance and instance["running"]):
        return False
    bundles = {ca["path"] for ca in instance["cas"].values()}
    return instance["has_stale_ca"] or any(file["path"] in bundles for file in required_expired_files(instance))


def may_start(run: Run) -> bool:
    """Returns whether the host has another tool's member with data. Without data, a start could bootstrap a cluster."""
    return bool(run.options["instance"]) and usable_data(run, run.observed["host"])["state"] == "data"


def members_to_restart(run: Run) -> list[str]:
    """Returns the names of the members that restart together because they are running with an expired CA."""
    return [host.member_name for host in run.everywhere if has_expired_ca(host) and may_start(host)]


def renewed_files(run: Run, renewals: t.Container[str]) -> list[Expired]:
    """Returns the expired certificates whose PEM text is in `renewals`."""
    return [expired for expired in expired_files(run) if expired.file["text"] in renewals]


def client_notes(run: Run, renewals: t.Container[str]) -> list[str]:
    """Returns what the user must do for etcd's clients once the certificates in `renewals` are renewed."""
    client_ca_paths = {instance["cas"]["ca"]["path"] for instance in foreign_instances(run).values()}
    renewed = client_ca_paths.intersection(expired.file["path"] for expired in renewed_files(run, renewals))
    return [
        *(f"Give the clients the renewed CA {path}, and restart them." for path in sorted(renewed)),
        "Restart the clients that use the renewed files. Expired certificates on other hosts are not renewed.",
    ]


def plan_text(run: Run, renewals: t.Container[str]) -> str:
    """Returns the plan for renewing the expired certificates in `renewals`, and for the starts that follow."""
    hosts_by_file: dict[tuple[str, str], list[str]] = {}
    for host, file, _key in renewed_files(run, renewals):
        hosts_by_file.setdefault((file["path"], file["date"]), []).append(host)
    lines = []
    if hosts_by_file:
        lines.append(f"These certificates get new dates first. Each file is kept as *{BEFORE_RENEWAL}:")
    for (path, date), hosts in hosts_by_file.items():
        lines.append(f"    ~ {path} on {', '.join(hosts)}: expired on {date}")
    instances = foreign_instances(run)
    restarting = ", ".join(host for host in instances if has_expired_ca(run.of(host)))
    if restarting:
        lines.append(f"etcd restarts on {restarting} at the same time, because it runs with an expired CA.")
    stopped = ", ".join(host for host, instance in instances.items() if not instance["running"])
    if stopped and must_renew_before_plan(run):
        lines.append(f"etcd starts on {stopped}, if it has its data.")
    lines += client_notes(run, renewals)
    if must_renew_before_plan(run):
        lines.append("The adoption can be planned only after that.")
    return "".join(f"{line}\n" for line in lines)
