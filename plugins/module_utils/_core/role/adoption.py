# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The rules of `adopt`: what prevents it, which CAs it imports, and where it saves which variables."""

from __future__ import annotations

import re
import typing as t

from ..discovery.instance import SYSTEMD
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..tls.certificates import CAS
from .context import Context, Data

_GIVEN = "Set etcd_cluster_certificates to given, and provide the members' certificates (docs/guides/tls.md)."
_NAME_CHECKS = ("client-cert-allowed-hostname", "peer-cert-allowed-cn", "peer-cert-allowed-hostname")
_IDENTITY = re.compile("member_name|address|certificate_names|.*_urls")


def adoption_obstacles(options: Data, has_password: bool) -> t.Iterator[tuple[str, str]]:
    """The cause and the next step for everything that the role could not reproduce."""
    instance, settings = options["instance"], options["instance"]["settings"]
    if instance["supervisor"]["kind"] != SYSTEMD:
        yield "it is not run by systemd", "docs/guides/adopt.md lists the playbooks that work without adoption."
    if instance["binary"] != options["desired"]["binary"] and options["install_from"] == "present":
        yield (
            f"it does not run {options['desired']['binary']}",
            "Install the same etcd version under the name etcd, and start the unit with that binary.",
        )
    for path in instance["overriding_drop_ins"]:
        yield f"{path} would override the role's unit", "Merge it into the unit file (systemctl edit --full)."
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
        yield from _tls_obstacles(instance, options["desired"]["private_ca"])


def _tls_obstacles(instance: Data, issues_certificates: bool) -> t.Iterator[tuple[str, str]]:
    for name, ca in instance["cas"].items():
        traffic, flag = ("client", "trusted-ca-file") if name == "ca" else ("peer", "peer-trusted-ca-file")
        if not ca["text"]:
            yield (
                f"the role would require certificates for {traffic} connections, which it does not",
                f"Give every {traffic} a certificate and set {flag} first.",
            )
        if issues_certificates and not ca["signs"]:
            yield f"its certificate was not signed by the first CA in {ca['path']}", _GIVEN
    for name in _NAME_CHECKS:
        if issues_certificates and name in instance["settings"]:
            yield f"the role's certificates would not pass {name}", _GIVEN


def _instances(context: Context) -> dict[str, Data]:
    return {host: one["instance"] for host, one in context.results("options").items() if one.get("instance")}


def ca_imports(context: Context) -> list[Data]:
    """The CAs to copy to the CA directory. `host` and `key` locate a key that it does not have yet."""
    instances = _instances(context)
    if not (instances and context.desired["private_ca"]) or context["ca"]["exists"]:
        return []
    imports = []
    for name in CAS:
        found = {host: instance["cas"][name] for host, instance in instances.items()}
        host = next((host for host, ca in found.items() if ca["key"]), next(iter(found)))
        key = "" if name in context["ca"]["keys"] else found[host]["key"]
        imports.append(
            {"name": name, "text": found[host]["text"], "path": found[host]["path"], "host": host, "key": key}
        )
    return imports


def adoptable_group(context: Context) -> t.Iterator[Refusal]:
    """Every host needs a member, and the role needs the keys of the CAs."""
    for host, options in context.results("options").items():
        if not (options["instance"] or options["is_deployed"]):
            yield Refusal(
                codes.NOT_ADOPTABLE,
                f"no etcd instance that matches the inventory was found on {host}",
                "Check the variables that select one, or add the host to the group after the adoption.",
            )
    missing = [one for one in ca_imports(context) if not one["key"] and one["name"] not in context["ca"]["keys"]]
    if missing:
        copies = (f"that of {one['path']} to {context.options['ca_dir']}/{one['name']}.key" for one in missing)
        yield Refusal(
            codes.NOT_ADOPTABLE,
            "no host has the private key of the cluster's CA, which the role needs to issue certificates",
            f"Copy the keys on {context.desired['ca_host']}: {', and '.join(copies)}. Or set etcd_cluster_certificates "
            "to given, and provide the members' certificates.",
        )


def check_trusted_cas(context: Context) -> t.Iterator[Refusal]:
    """A member that is taken over must keep trusting its CAs."""
    instance, ca = context.options["instance"], context["ca"]
    is_imported = context.entry_point == "adopt" and not ca.get("exists")
    if not (instance and context.options["tls"] and context.desired["manages_certificates"]) or is_imported:
        return
    for name, old in instance["cas"].items() if instance["running"] or instance["has_keys"] else ():
        before, after = _certificates(old["text"]), _certificates(ca["bundles"][name])
        if before and before.isdisjoint(after):
            yield Refusal(
                codes.CA_LOST,
                f"the member on {context.host} trusts {old['path']}, which is not among the role's CAs",
                "Run quorum.etcd.adopt, which keeps the CA. If etcd_cluster_ca_dir has the CAs of another cluster, "
                "give this one a unique etcd_cluster_name.",
            )
        elif before - after and codes.WOULD_DROP_SETTINGS not in context.options["accept"]:
            yield Refusal(
                codes.WOULD_DROP_SETTINGS,
                f"{old['path']} on {context.host} has CAs that the role's {name}.crt lacks",
                "Add them to that bundle.",
            )


def _certificates(pem: str) -> set[str]:
    return {"".join(body.split()) for body in re.findall("BEGIN CERTIFICATE-----([^-]*)-", pem)}


def saved_variables(context: Context) -> Data:
    """The variables to add to the inventory. A value that most hosts share goes to the group, for new hosts."""
    hosts = {host: options["adopted"] for host, options in context.results("options").items()}
    group: Data = {}
    for name in {name for adopted in hosts.values() for name in adopted}:
        found = [adopted[name] for adopted in hosts.values() if name in adopted]
        shared = [one["value"] for one in found if not one["is_default"] and 2 * found.count(one) > len(hosts)]
        if shared and (len(hosts) > 1 or not _IDENTITY.fullmatch(name)):
            group[name] = shared[0]

    def is_inherited(name: str, one: Data) -> bool:
        return bool(group[name] == one["value"] if name in group else one["is_default"])

    own = {
        host: {name: one["value"] for name, one in adopted.items() if not is_inherited(name, one)}
        for host, adopted in hosts.items()
    }
    return {
        "groups": {context.options["group"]: _prefixed(group)},
        "hosts": {host: _prefixed(own[host]) for host in own},
    }


def _prefixed(variables: Data) -> Data:
    return {f"etcd_cluster_{name}": variables[name] for name in sorted(variables)}
