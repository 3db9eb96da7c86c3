# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration with which a client connects to etcd: its files, flags and permissions."""

from __future__ import annotations

import json
import re
import typing as t

# Client types.
GENERIC = "generic"
KUBE_APISERVER = "kube_apiserver"
PATRONI = "patroni"

# The files in a client's directory.
CA_FILE = "ca.crt"
CERTIFICATE_FILE = "client.crt"
KEY_FILE = "client.key"
ENVIRONMENT_FILE = "client.env"
PATRONI_FILE = "etcd3.yml"

# The API servers coordinate compaction through this key, which is outside their prefix.
_COMPACTION_KEY = "compact_rev_key"


class ClientConfig(t.NamedTuple):
    """The settings with which one client connects to etcd. `directory` holds its certificates and configuration."""

    name: str
    kind: str
    directory: str
    endpoints: tuple[str, ...]
    password: str = ""

    @property
    def common_name(self) -> str:
        """The common name of the client's certificate, which etcd takes as the user; empty if there must be none."""
        if self.password or self.kind == PATRONI:
            # With authentication, the JSON gateway rejects a certificate that has a common name.
            return ""
        return self.name

    @property
    def uses_tls(self) -> bool:
        return any(url.startswith("https:") for url in self.endpoints)

    def _tls_settings(self, ca_setting: str, certificate_setting: str, key_setting: str) -> dict[str, str]:
        """Returns the paths of the client's TLS files under these setting names; empty without TLS."""
        if not self.uses_tls:
            return {}
        return {
            ca_setting: f"{self.directory}/{CA_FILE}",
            certificate_setting: f"{self.directory}/{CERTIFICATE_FILE}",
            key_setting: f"{self.directory}/{KEY_FILE}",
        }

    def _login_settings(self, user_setting: str, password_setting: str) -> dict[str, str]:
        """Returns the client's user name and password under these setting names; empty without a password."""
        if not self.password:
            return {}
        return {user_setting: self.name, password_setting: self.password}

    def api_server_flags(self) -> dict[str, str]:
        """Returns the kube-apiserver flags that connect it to etcd, by their names without dashes."""
        return {
            "etcd-servers": ",".join(self.endpoints),
            **self._tls_settings("etcd-cafile", "etcd-certfile", "etcd-keyfile"),
        }

    def files(self) -> dict[str, str]:
        """Returns the text of each configuration file by name. All contain the password, if there is one."""
        header = f"# Managed by quorum.etcd for the client {self.name}.\n"
        files = {ENVIRONMENT_FILE: self._environment_file_text()}
        if self.kind == PATRONI:
            files[PATRONI_FILE] = self._patroni_file_text()
        return {name: header + text for name, text in files.items()}

    def _environment_file_text(self) -> str:
        variables = {
            "ETCDCTL_ENDPOINTS": ",".join(self.endpoints),
            **self._tls_settings("ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"),
            **self._login_settings("ETCDCTL_USER", "ETCDCTL_PASSWORD"),
        }
        if self.kind == KUBE_APISERVER:
            variables["KUBE_ETCD_ARGS"] = " ".join(
                f"--{name}={value}" for name, value in self.api_server_flags().items()
            )
        lines = []
        for name, value in variables.items():
            # systemd and a POSIX shell read these escapes alike.
            escaped = re.sub(r'[\\"$`]', r"\\\g<0>", value)
            lines.append(f'{name}="{escaped}"\n')
        return "".join(lines)

    def _patroni_file_text(self) -> str:
        protocol = "https" if self.uses_tls else "http"
        settings = {
            "hosts": [url.partition("://")[2] for url in self.endpoints],
            "protocol": protocol,
            **self._tls_settings("cacert", "cert", "key"),
            **self._login_settings("username", "password"),
        }
        # YAML does not join the surrogate pairs with which JSON escapes some characters.
        lines = (f"  {name}: {json.dumps(value, ensure_ascii=False)}\n" for name, value in settings.items())
        return "etcd3:\n" + "".join(lines)


def permissions(kind: str, prefixes: t.Iterable[str]) -> list[dict[str, str]]:
    """Returns the permissions that a client of this type needs for its key prefixes, as etcd_role takes them."""
    granted = [{"prefix": prefix, "access": "readwrite"} for prefix in prefixes]
    if kind == KUBE_APISERVER:
        granted.append({"key": _COMPACTION_KEY, "access": "readwrite"})
    return granted


def _flag_pattern(name: str) -> re.Pattern[str]:
    """Returns a pattern for the YAML list item `- --name=value`. Group 1 is everything before the value."""
    return re.compile(rf"(?m)^(\s*-\s+[\"']?--{re.escape(name)}=)[^\s\"']*")


def manifest_problem(manifest: str, flags: t.Mapping[str, str]) -> str:
    """Returns why these flags cannot be set in the manifest of a static pod; empty if they can."""
    missing = [f"--{name}" for name in flags if not _flag_pattern(name).search(manifest)]
    if missing:
        return f"has no list item for {', '.join(missing)}"
    mounts = [path.rstrip("/") + "/" for path in re.findall(r"mountPath:\s*[\"']?([^\s\"']+)", manifest)]
    unmounted = [path for path in flags.values() if path.startswith("/") and not path.startswith(tuple(mounts))]
    if unmounted:
        return f"mounts no directory that contains {unmounted[0]}"
    return ""


def with_flags(manifest: str, flags: t.Mapping[str, str]) -> str:
    """Returns a pod manifest with new values for these flags. Its comments and formatting stay as they are."""
    for name, value in flags.items():
        manifest = _flag_pattern(name).sub(r"\g<1>" + value.replace("\\", "\\\\"), manifest)
    return manifest
