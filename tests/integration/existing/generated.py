# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hand-made units from a description, and random descriptions that real systemd and etcd accept."""

from __future__ import annotations

import random
from dataclasses import dataclass, field

import yaml

from tests.integration.existing.grpc_client import GrpcCluster
from tests.integration.existing.layout import Layout, environment_file
from tests.integration.existing.pki import CLIENT, LOOPBACK, Authority

HOME = "/etc/store"
BINARY = "/opt/store/bin/etcd"
SCRIPT = "/opt/store/run"
TLS_FLAGS = ("cert-file", "key-file", "trusted-ca-file", "client-cert-auth")
STYLES = ("flags", "variables", "file", "glob", "config", "shell", "script", "opaque", "launcher")
UNIT_LINES = (
    "Before=timers.target",
    "Before=backup.target other.service",
    "BindsTo=base.service\nAfter=base.service",
    "Requires=base.service",
    "Conflicts=legacy-store.service",
    "OnFailure=base.service",
    "ConditionPathExists=/opt/store",
    "RefuseManualStop=no",
    "JobTimeoutSec=3min",
    "IgnoreOnIsolate=yes",
    "X-Team=storage",
    "KeyOfAFutureSystemd=yes",
)
SERVICE_LINES = (
    "IPAddressDeny=192.0.2.0/24",
    "IPAddressDeny=198.51.100.0/24\nIPAddressDeny=\\\n  203.0.113.0/24",
    "Environment=NO_PROXY=localhost,.example.org",
    "Environment=\"GREETING=two words\" 'SHARE=100%%'",
    "Environment=GOGC=80 ETCD_TYPO=1",
    "Environment=ETCD_UNSUPPORTED_ARCH=arm64",
    "Environment=API_TOKEN=do-not-print",
    "EnvironmentFile=/etc/store/extra.vars",
    "UMask=0027",
    "NoNewPrivileges=yes",
    "Nice=3",
    "CPUSchedulingPolicy=batch",
    "LimitCORE=0",
    "LimitNOFILE=4000",
    "TasksMax=999",
    "KillSignal=SIGINT",
    "SuccessExitStatus=3 4",
    "Restart=always\nRestartSec=7",
    "RuntimeDirectory=store",
    "TimerSlackNSec=70000",
    "ExecStartPre=/bin/touch /var/tmp/store-%N",
    'ExecStartPost=/bin/sh -c "echo started; true"',
    "ExecStopPost=-/bin/false {{ not_a_template }}",
    "ExecReload=/bin/kill -HUP $MAINPID",
    "CapabilityBoundingSet=CAP_CHOWN CAP_KILL",
    "RuntimeMaxSec=300d",
    "SettingOfAFutureSystemd=strict",
)
SETTINGS = {
    "quota-backend-bytes": 3 * 2**30,
    "max-request-bytes": 2_000_000,
    "max-txn-ops": 77,
    "auto-compaction-retention": "3h",
    "cors": "https://ui.example.org:443",
    "pre-vote": False,
    "max-wals": 3,
}
# The values that must lose against those of the member.
RIVALS = {"data-dir": "/srv/store/rival", "max-snapshots": 9}
WINNERS = {"data-dir": "/srv/store/data", "max-snapshots": 4}
KEYS = ({"key-of-a-future-etcd": True}, {"socket-options": {"reuse-address": True}}, {"Max-Concurrent-Streams": 99})


@dataclass
class Description:
    """`tls` is empty, `ca_key` if the host has the key of the CA, or `no_ca_key`. `keys` are for the style `config`.

    With `has_rivals`, the RIVALS are set too, in each place where the style lets etcd or systemd pass over them.
    """

    style: str = "flags"
    unit: str = "etcd"
    tls: str = ""
    settings: dict = field(default_factory=dict)
    keys: dict = field(default_factory=dict)
    allowed_cn: bool = False
    unit_lines: tuple = ()
    service_lines: tuple = ()
    drop_in: tuple = ()
    dependency: str = ""
    has_rivals: bool = False


def random_description(seed):
    draw = random.Random(seed)
    style, tls = STYLES[seed % len(STYLES)], draw.choice(("", "ca_key", "no_ca_key"))
    lines = draw.sample(SERVICE_LINES, 8)
    return Description(
        style=style,
        unit=draw.choice(("etcd", "store")),
        tls=tls,
        settings=dict(draw.sample(sorted(SETTINGS.items()), 3)),
        keys=draw.choice(KEYS),
        allowed_cn=bool(tls) and style == "config" and draw.random() < 0.5,
        unit_lines=tuple(draw.sample(UNIT_LINES, 4)),
        service_lines=tuple(lines[:6]),
        drop_in=tuple(lines[6:]),
        dependency=draw.choice(("Requires", "BindsTo", "PartOf")),
        has_rivals=True,
    )


class Generated(Layout):
    """With a `dependency`, app.service depends on etcd in that way, and web.service requires app.service."""

    program_dir = "/opt/store/bin"
    data_dir = WINNERS["data-dir"]
    configuration_dirs = (HOME, "/opt/store")

    def __init__(self, hosts, release, description):
        super().__init__(hosts, release)
        self.description, self.unit = description, description.unit
        self.scheme = "https" if description.tls else "http"
        self.ca = Authority("store CA") if description.tls else None

    def client(self, port=2379, common_name="app"):
        pair = self.ca and self.ca.issue(common_name, usages=CLIENT)
        return GrpcCluster(
            [host.url(port, self.scheme) for host in self.hosts], pair and (self.ca.cert, pair.key, pair.cert)
        )

    def start(self):
        super().start()
        self.start_dependents()

    def start_dependents(self):
        for host in self.hosts if self.description.dependency else ():
            host.shell("systemctl start app web")

    def install(self, host):
        described = self.description
        host.add_user("store", "/srv/store")
        self.install_programs(host)
        host.directory(self.data_dir, "store:store", "0700")
        host.file(f"{HOME}/extra.vars", "CLOUD_SECRET=do-not-print\n", mode="0600")
        if self.ca:
            self.issue(host)
            host.file(f"{HOME}/ca.crt", self.ca.cert)
        if described.tls == "ca_key":
            host.file(f"{HOME}/ca.key", self.ca.key, mode="0600")
        service = ["User=store", *self.command(host, self.settings(host)), *described.service_lines]
        lines = ["[Unit]", *described.unit_lines, "[Service]", *service, "[Install]", "WantedBy=multi-user.target", ""]
        host.file(f"/etc/systemd/system/{self.unit}.service", "\n".join(lines))
        if described.drop_in:
            host.file(
                f"/etc/systemd/system/{self.unit}.service.d/a.conf", "\n".join(["[Service]", *described.drop_in, ""])
            )
        others = {
            "base": "",
            "app": f"{described.dependency or 'Wants'}={self.unit}.service",
            "web": "Requires=app.service",
        }
        for name, line in others.items():
            host.file(
                f"/etc/systemd/system/{name}.service", f"[Unit]\n{line}\n[Service]\nExecStart=/bin/sleep infinity\n"
            )

    def issue(self, host):
        """Queues a new certificate and key for the member."""
        pair = self.ca.issue("app", [*LOOPBACK, host.address])
        host.file(f"{HOME}/member.crt", pair.cert)
        host.file(f"{HOME}/member.key", pair.key, "root:store", "0640")

    def settings(self, host):
        tls = dict(zip(TLS_FLAGS, (f"{HOME}/member.crt", f"{HOME}/member.key", f"{HOME}/ca.crt", True), strict=True))
        return {
            "name": host.name,
            "data-dir": self.data_dir,
            "listen-client-urls": host.url(2379, self.scheme),
            "advertise-client-urls": host.url(2379, self.scheme),
            "listen-peer-urls": host.url(2380, self.scheme),
            "initial-advertise-peer-urls": host.url(2380, self.scheme),
            "initial-cluster": self.initial_cluster(),
            **({**tls, **{f"peer-{flag}": value for flag, value in tls.items()}} if self.ca else {}),
            **self.description.settings,
            **(WINNERS if self.description.has_rivals else {}),
        }

    def command(self, host, settings):
        """Queues the files that hold the settings, and returns the lines of the unit that start etcd with them."""
        style, variables = self.description.style, environment_file(settings)
        flags = " ".join(f"--{flag}={value}" for flag, value in settings.items())
        rivals = RIVALS if self.description.has_rivals else {}
        rival_flags = "".join(f"-{flag} {value} " for flag, value in rivals.items())
        rival_variables = environment_file(rivals).splitlines()
        unset = "".join(f"unset {line.partition('=')[0]}\n" for line in rival_variables)
        flags = rival_flags + flags
        first, _newline, rest = variables.partition("\n")
        files = {
            "file": {f"{HOME}/settings": variables},
            "glob": {f"{HOME}/10-name.env": "ETCD_NAME=overridden\n", f"{HOME}/20.env": first, f"{HOME}/30.env": rest},
            "config": {f"{HOME}/store.yml": yaml.safe_dump(self.document(settings))},
            "script": {
                f"{HOME}/settings": variables,
                SCRIPT: f'#!/bin/sh\nset -a\n. {HOME}/settings\nexec {BINARY} "$@"\n',
            },
            "opaque": {SCRIPT: f'#!/bin/bash\n{unset}if true; then ARGS=({flags}); fi\n{BINARY} "${{ARGS[@]}}"\n'},
        }
        for path, text in files.get(style, {}).items():
            host.file(path, text, mode="0755" if path == SCRIPT else "0644")
        notify = "Type=notify"
        lines = {
            "flags": [notify, f"ExecStart={BINARY} {flags}"],
            "variables": [*(f"Environment={line}" for line in variables.splitlines()), f"ExecStart={BINARY}"],
            "file": [notify, f"EnvironmentFile={HOME}/settings", f"ExecStart={BINARY}"],
            "glob": [notify, f"EnvironmentFile={HOME}/*.env", f"ExecStart={BINARY}"],
            "config": [notify, f"ExecStart={BINARY} {rival_flags}--config-file {HOME}/store.yml"],
            "shell": [f"ExecStart=/bin/sh -c 'GOMEMLIMIT=2GiB {BINARY} {flags}'"],
            "script": [notify, f"ExecStart={SCRIPT}"],
            "opaque": [f"ExecStart={SCRIPT}"],
            "launcher": [notify, f"ExecStart=/usr/bin/nice -n 1 {BINARY} {flags}"],
        }[style]
        # etcd exits if it gets a flag and its variable.
        if style in ("flags", "shell", "launcher"):
            return lines
        return [*(f"Environment={line}" for line in rival_variables), *lines]

    def document(self, settings):
        document = {flag: value for flag, value in settings.items() if not flag.endswith(TLS_FLAGS)}
        for section in ("client", "peer") if self.ca else ():
            document[f"{section}-transport-security"] = {flag: settings[flag] for flag in TLS_FLAGS}
        if self.description.allowed_cn:
            document["client-transport-security"]["allowed-cn"] = ["app"]
        return {**document, **self.description.keys}
