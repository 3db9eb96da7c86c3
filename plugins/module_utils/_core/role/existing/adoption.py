# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of `adopt`: what prevents it, which CAs it imports, and where it saves which variables."""

from __future__ import annotations

import re
import typing as t

from ...discovery.supervisors import SYSTEMD
from ...options.unit_settings import unit_problems
from ...records.discovery import Data, InstanceData
from ...records.options import Adopted, Options
from ...records.steps import CaImport
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...tls.ca_state import CAS
from ..run.state import Run
from ..tls.host_certificates import HOST, ca_bundle
from .unit_contents import unit_settings_of

_KEEP = "Set etcd_cluster_certificates to host, which keeps the existing certificates."
_NAME_CHECKS = ("client-cert-allowed-hostname", "peer-cert-allowed-cn", "peer-cert-allowed-hostname")
_IDENTITY = re.compile("member_name|address|certificate_names|.*_urls")
# Something renews a certificate that is valid for at most this many days, and `deploy` may not run often enough.
_SHORT_LIVED_DAYS = 90


def adoption_obstacles(options: Options, has_password: bool) -> t.Iterator[tuple[str, str]]:
    """The cause and the next step for everything that the role could not reproduce."""
    instance, settings = options["instance"], options["instance"]["settings"]
    if instance["supervisor"]["kind"] != SYSTEMD or instance["image"]:
        yield (
            "it is not run by systemd, or runs in a container",
            "docs/guides/adopt.md lists the playbooks that work without adoption.",
        )
    if instance["binary"] != options["desired"]["binary"] and options["install_from"] == "present":
        yield (
            f"it does not run {options['desired']['binary']}",
            "Install the same etcd version under the name etcd, and start the unit with that binary.",
        )
    if "unit_settings" not in options["explicit"]:
        yield from _unit_obstacles(options)
    if "wal-dir" in settings and (instance["shares_wal_parent"] or not settings["wal-dir"].endswith("/wal")):
        yield (
            f"the role cannot keep the WAL in {settings['wal-dir']}",
            "One member at a time, move it to a directory named wal whose parent holds nothing else.",
        )
    for name, value in settings.items():
        if name == "listen-client-http-urls" or (name.startswith("listen-") and re.search("unixs?:", value)):
            yield f"the role cannot reproduce {name}={value}", "Move its clients to a client URL, and remove it."
    if instance["authentication"] and not has_password:
        yield "authentication is enabled", "Set etcd_cluster_root_password, preferably in a vault."
    if options["tls"]:
        yield from _tls_obstacles(options)


def _unit_obstacles(options: Options) -> t.Iterator[tuple[str, str]]:
    for key, value in unit_settings_of(options["instance"]).items():
        if unit_problems({key: value}):
            yield f"the role's unit cannot have {key}={value}", "Remove that from the unit, and restart it."


def _tls_obstacles(options: Options) -> t.Iterator[tuple[str, str]]:
    instance = options["instance"]
    for name, ca in instance["cas"].items():
        traffic, flag = ("client", "trusted-ca-file") if name == "ca" else ("peer", "peer-trusted-ca-file")
        if not ca["text"]:
            yield (
                f"the role would require certificates for {traffic} connections, which it does not",
                f"Give every {traffic} a certificate and set {flag} first.",
            )
    if options["desired"]["private_ca"] and "certificates" in options["explicit"]:
        yield from ((cause, _KEEP) for cause in _issuing_obstacles(instance))


def _issuing_obstacles(instance: InstanceData) -> t.Iterator[str]:
    for ca in (ca for ca in instance["cas"].values() if not ca["signs"]):
        yield f"its certificate was not signed by the first CA in {ca['path']}"
    for name in (name for name in _NAME_CHECKS if name in instance["settings"]):
        yield f"the role's certificates would not pass {name}"


def keeps_certificates(run: Run) -> bool:
    """Whether the group is adopted with the certificates on its hosts, because the role cannot issue them."""
    instances = instances_of(run).values()
    if not run.desired["private_ca"] or any("certificates" in one["explicit"] for one in run.options_of.values()):
        return False
    is_short_lived = any(ca["certificate_days"] <= _SHORT_LIVED_DAYS for one in instances for ca in one["cas"].values())
    return is_short_lived or any(map(any, map(_issuing_obstacles, instances))) or bool(_missing_keys(run))


def _missing_keys(run: Run) -> list[CaImport]:
    return [one for one in ca_imports(run) if not one["key"] and one["name"] not in run.ca["keys"]]


def instances_of(run: Run) -> dict[str, InstanceData]:
    return {host: one["instance"] for host, one in run.options_of.items() if one.get("instance")}


def ca_imports(run: Run) -> list[CaImport]:
    """The CAs to copy to the CA directory."""
    instances = instances_of(run)
    if not (instances and run.desired["private_ca"]) or run.ca["exists"]:
        return []
    imports: list[CaImport] = []
    for name in CAS:
        found = {host: instance["cas"][name] for host, instance in instances.items()}
        host = next((host for host, ca in found.items() if ca["key"]), next(iter(found)))
        key = "" if name in run.ca["keys"] else found[host]["key"]
        imports.append(
            {"name": name, "text": found[host]["text"], "path": found[host]["path"], "host": host, "key": key}
        )
    return imports


def check_members(run: Run) -> t.Iterator[Refusal]:
    for host, options in run.options_of.items():
        if not (options["instance"] or options["is_deployed"]):
            yield Refusal(
                codes.NOT_ADOPTABLE,
                f"no etcd instance that matches the inventory was found on {host}",
                "Check the variables that select one, or add the host to the group after the adoption.",
            )


def adoptable_group(run: Run) -> t.Iterator[Refusal]:
    """Every host needs a member, and the role needs a client certificate and the keys of the CAs."""
    yield from check_members(run)
    is_queried = run.desired["manages_tls"] and any(one["running"] for one in instances_of(run).values())
    if is_queried and not any(one["is_deployed"] or one["host_client_cert"] for one in run.options_of.values()):
        yield Refusal(
            codes.NOT_ADOPTABLE,
            "etcd requires a client certificate, and no valid one was found on the hosts",
            "Set etcd_cluster_host_client_cert and etcd_cluster_host_client_key. An expired one is renewed.",
        )
    missing = _missing_keys(run)
    if missing:
        copies = (f"that of {one['path']} to {run.options['ca_dir']}/{one['name']}.key" for one in missing)
        yield Refusal(
            codes.NOT_ADOPTABLE,
            "no host has the private key of the cluster's CA, which the role needs to issue certificates",
            f"Copy the keys on {run.desired['ca_host']}: {', and '.join(copies)}. Or set etcd_cluster_certificates "
            f"to {HOST}, which keeps the existing certificates.",
        )


def check_trusted_cas(run: Run) -> t.Iterator[Refusal]:
    """A member that gets its CAs from other files, as in a takeover, must keep trusting them."""
    options, desired, instance = run.options, run.desired, run.options["instance"]
    is_imported = run.operation.takes_over and desired["private_ca"] and not run.ca["exists"]
    has_member = (instance["running"] or instance["has_keys"]) if instance else options["is_deployed"]
    if not (has_member and options["tls"] and desired["manages_certificates"]) or is_imported:
        return
    for name, old in (instance or options["own"])["trusted"].items():
        path = desired["tls_settings"]["trusted-ca-file" if name == "ca" else "peer-trusted-ca-file"]
        if old["path"] == path and (desired["host_certificates"] or not instance):
            continue
        before, after = _certificates(old["text"]), _certificates(ca_bundle(run, name))
        if before and before.isdisjoint(after):
            yield Refusal(
                codes.CA_LOST,
                f"the member on {run.host} trusts {old['path']}, which is not among the role's CAs",
                "Run quorum.etcd.adopt, which keeps the CA. If etcd_cluster_ca_dir has the CAs of another cluster, "
                "give this one a unique etcd_cluster_name."
                if instance
                else "Revert etcd_cluster_certificates and the paths, or add that CA to the new bundle. "
                "docs/guides/tls.md has the steps to move to another CA.",
            )
        elif before - after and codes.WOULD_DROP_SETTINGS not in options["accept"]:
            yield Refusal(
                codes.WOULD_DROP_SETTINGS,
                f"{old['path']} on {run.host} has CAs that the new bundle {path} would lack",
                "Add them to that bundle.",
            )


def _certificates(pem: str) -> set[str]:
    return {"".join(body.split()) for body in re.findall("BEGIN CERTIFICATE-----([^-]*)-", pem)}


def saved_variables(run: Run) -> Data:
    """The variables to add to the inventory. A value that most hosts share goes to the group, for new hosts."""
    hosts = {host: options["adopted"] for host, options in run.options_of.items()}
    group: Data = {}
    for name in {name for adopted in hosts.values() for name in adopted}:
        found = [adopted[name] for adopted in hosts.values() if name in adopted]
        shared = [one["value"] for one in found if not one["is_default"] and 2 * found.count(one) > len(hosts)]
        if shared and (len(hosts) > 1 or not _IDENTITY.fullmatch(name)):
            group[name] = shared[0]

    def is_inherited(name: str, one: Adopted) -> bool:
        return bool(group[name] == one["value"] if name in group else one["is_default"])

    own = {
        host: {name: one["value"] for name, one in adopted.items() if not is_inherited(name, one)}
        for host, adopted in hosts.items()
    }
    return {
        "groups": {run.options["group"]: _prefixed(group)},
        "hosts": {host: _prefixed(own[host]) for host in own},
    }


def _prefixed(variables: Data) -> Data:
    return {f"etcd_cluster_{name}": variables[name] for name in sorted(variables)}
