# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration with which a client connects to etcd: its files, flags and permissions."""

from __future__ import annotations

import json
import re
import typing as t

GENERIC, KUBE_APISERVER, PATRONI = "generic", "kube_apiserver", "patroni"
CA_FILE, CERTIFICATE_FILE, KEY_FILE = "ca.crt", "client.crt", "client.key"
ENVIRONMENT_FILE, PATRONI_FILE = "client.env", "etcd3.yml"
# The API servers coordinate compaction through this key, which is outside their prefix.
_COMPACTION_KEY = "compact_rev_key"


class ClientConfig(t.NamedTuple):
    """One client's connection. `directory` holds its files."""

    name: str
    kind: str
    directory: str
    endpoints: tuple[str, ...]
    password: str = ""

    @property
    def common_name(self) -> str:
        """The etcd user. With authentication, the JSON gateway rejects a certificate that has a common name."""
        return "" if self.password or self.kind == PATRONI else self.name

    @property
    def uses_tls(self) -> bool:
        return any(url.startswith("https:") for url in self.endpoints)

    def _tls(self, *names: str) -> dict[str, str]:
        """The paths of the CA bundle, the certificate and the key, under these names."""
        files = (CA_FILE, CERTIFICATE_FILE, KEY_FILE) if self.uses_tls else ()
        return {name: f"{self.directory}/{file}" for name, file in zip(names, files)}

    def _login(self, user: str, password: str) -> dict[str, str]:
        return {user: self.name, password: self.password} if self.password else {}

    def api_server_flags(self) -> dict[str, str]:
        return {"etcd-servers": ",".join(self.endpoints), **self._tls("etcd-cafile", "etcd-certfile", "etcd-keyfile")}

    def files(self) -> dict[str, str]:
        """The contents of the configuration files by name. All contain the password, if there is one."""
        header = f"# Managed by quorum.etcd for the client {self.name}.\n"
        files = {ENVIRONMENT_FILE: self._environment()}
        if self.kind == PATRONI:
            files[PATRONI_FILE] = self._patroni()
        return {name: header + text for name, text in files.items()}

    def _environment(self) -> str:
        variables = {
            "ETCDCTL_ENDPOINTS": ",".join(self.endpoints),
            **self._tls("ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"),
            **self._login("ETCDCTL_USER", "ETCDCTL_PASSWORD"),
        }
        if self.kind == KUBE_APISERVER:
            variables["KUBE_ETCD_ARGS"] = " ".join(
                f"--{name}={value}" for name, value in self.api_server_flags().items()
            )
        # systemd and a POSIX shell read these escapes alike.
        return "".join(
            '{}="{}"\n'.format(name, re.sub(r'[\\"$`]', r"\\\g<0>", text)) for name, text in variables.items()
        )

    def _patroni(self) -> str:
        settings = {
            "hosts": [url.partition("://")[2] for url in self.endpoints],
            "protocol": "https" if self.uses_tls else "http",
            **self._tls("cacert", "cert", "key"),
            **self._login("username", "password"),
        }
        # YAML does not join the surrogate pairs with which JSON escapes some characters.
        lines = (f"  {name}: {json.dumps(value, ensure_ascii=False)}\n" for name, value in settings.items())
        return "etcd3:\n" + "".join(lines)


def permissions(kind: str, prefixes: t.Iterable[str]) -> list[dict[str, str]]:
    """The permissions of a client's role, as etcd_role takes them."""
    keys = [{"key": _COMPACTION_KEY}] if kind == KUBE_APISERVER else []
    return [{**one, "access": "readwrite"} for one in (*({"prefix": prefix} for prefix in prefixes), *keys)]


def _flag(name: str) -> re.Pattern[str]:
    return re.compile(rf"(?m)^(\s*-\s+[\"']?--{re.escape(name)}=)[^\s\"']*")


def manifest_problem(manifest: str, flags: t.Mapping[str, str]) -> str:
    """Why a static pod cannot use these flags; empty if it can."""
    missing = [f"--{name}" for name in flags if not _flag(name).search(manifest)]
    if missing:
        return f"has no list item for {', '.join(missing)}"
    mounts = [path.rstrip("/") + "/" for path in re.findall(r"mountPath:\s*[\"']?([^\s\"']+)", manifest)]
    hidden = [path for path in flags.values() if path.startswith("/") and not path.startswith(tuple(mounts))]
    return f"mounts no directory that contains {hidden[0]}" if hidden else ""


def with_flags(manifest: str, flags: t.Mapping[str, str]) -> str:
    """Changes only the values, so that comments and formatting stay as they are."""
    for name, value in flags.items():
        manifest = _flag(name).sub(r"\g<1>" + value.replace("\\", "\\\\"), manifest)
    return manifest
