# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before an adoption, the other tool's expired certificates get new dates, so that the members can be queried."""

from __future__ import annotations

import typing as t

from ...discovery.origins import BEFORE_RENEWAL
from ...discovery.renewal import blocking_files, tool_renewal
from ...records.discovery import ExpiredFile
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...tls.ca_state import CAS
from ..data.rebuild import usable_data
from ..run.state import Run
from .adoption import instances_of


class Key(t.NamedTuple):
    """Without a host, it is in the CA directory."""

    path: str
    host: str = ""
    is_vaulted: bool = False

    def __str__(self) -> str:
        return f"{self.path} on {self.host}" if self.host else self.path


class Expired(t.NamedTuple):
    host: str
    file: ExpiredFile
    key: Key | None


def expired_files(run: Run) -> list[Expired]:
    instances = instances_of(run)
    # The user's new certificates replace the expired ones, as long as the cluster can be queried.
    if run.desired["given_certificates"] and any(run.options_of[host]["host_client_cert"] for host in instances):
        return []
    return [
        Expired(host, file, _key(run, host, file["signer"]))
        for host, instance in instances.items()
        for file in instance["expired"]
    ]


def _key(run: Run, host: str, signer: str) -> Key | None:
    """The CA directory comes first, as in the import. Most tools have one CA for clients and peers."""
    if not (signer and run.desired["private_ca"]):
        return None
    instances = instances_of(run)
    cas, stored = instances[host]["cas"], run.ca["keys"]
    names = [name for name in (signer, *CAS) if cas[name]["text"] == cas[signer]["text"]]
    keys = [Key(f"{run.options['ca_dir']}/{name}.key", "", stored[name] == "vault") for name in names if name in stored]
    keys += [Key(one["cas"][name]["key"], other) for other, one in instances.items() for name in names]
    return next((key for key in keys if key.path), None)


def known_cas(run: Run) -> list[str]:
    on_hosts = (ca["text"] for one in instances_of(run).values() for ca in one["cas"].values())
    return list(dict.fromkeys(filter(None, (*run.ca["certificates"].values(), *on_hosts))))


def check_renewed(run: Run, problems: t.Mapping[str, str]) -> t.Iterator[Refusal]:
    """`problems` says, by certificate, why its key could not sign it."""
    for host, file, key in (one for one in expired_files(run) if one.file["required"]):
        if key and not problems.get(file["text"]):
            continue
        cause, step = (f"{key} cannot renew it", problems[file["text"]]) if key else _without_key(run, file)
        tool = tool_renewal(instances_of(run)[host])
        message = f"{file['path']} on {host} expired on {file['date']}, and {cause}"
        yield Refusal(codes.UNUSABLE_CERTIFICATE, message, f"{step} Otherwise: {tool}" if step else tool)


def _without_key(run: Run, file: ExpiredFile) -> tuple[str, str]:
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


def is_cut_off(run: Run) -> bool:
    """Whether the renewal must precede the plan of the adoption."""
    is_stale = any(one["has_stale_ca"] for one in instances_of(run).values())
    return is_stale or any(one.file["required"] for one in expired_files(run))


def has_expired_ca(run: Run) -> bool:
    """Such a member rejects every new connection, so a rolling restart is impossible."""
    instance = run.options["instance"]
    if not (instance and instance["running"]):
        return False
    bundles = {ca["path"] for ca in instance["cas"].values()}
    return instance["has_stale_ca"] or any(one["path"] in bundles for one in blocking_files(instance))


def may_start(run: Run) -> bool:
    """Without its data, the other tool's unit could bootstrap a cluster."""
    return bool(run.options["instance"]) and usable_data(run, run.observed["host"])["state"] == "data"


def restarted(run: Run) -> list[str]:
    return [one.member_name for one in run.everywhere if has_expired_ca(one) and may_start(one)]


def renewed_files(run: Run, renewals: t.Container[str]) -> list[Expired]:
    return [one for one in expired_files(run) if one.file["text"] in renewals]


def client_notes(run: Run, renewals: t.Container[str]) -> list[str]:
    cas = {one["cas"]["ca"]["path"] for one in instances_of(run).values()}
    renewed = cas.intersection(one.file["path"] for one in renewed_files(run, renewals))
    return [
        *(f"Give the clients the renewed CA {path}, and restart them." for path in sorted(renewed)),
        "Restart the clients that use the renewed files. Expired certificates on other hosts are not renewed.",
    ]


def plan_text(run: Run, renewals: t.Container[str]) -> str:
    files, instances = renewed_files(run, renewals), instances_of(run)
    lines = [f"These certificates get new dates first. Each file is kept as *{BEFORE_RENEWAL}:"] if files else []
    for path, date in dict.fromkeys((one.file["path"], one.file["date"]) for one in files):
        hosts = (one.host for one in files if (one.file["path"], one.file["date"]) == (path, date))
        lines.append(f"    ~ {path} on {', '.join(hosts)}: expired on {date}")
    together = ", ".join(host for host in instances if has_expired_ca(run.of(host)))
    stopped = ", ".join(host for host, one in instances.items() if not one["running"] and is_cut_off(run))
    lines += [f"etcd restarts on {together} at the same time, because it runs with an expired CA."] if together else []
    lines += [f"etcd starts on {stopped}, if it has its data."] if stopped else []
    lines += client_notes(run, renewals)
    lines += ["The adoption can be planned only after that."] if is_cut_off(run) else []
    return "".join(f"{line}\n" for line in lines)
