# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host in an idle container, in which etcd runs as a Docker exec.

The address therefore refuses connections while etcd is down. An unassigned address would delay the first election by a
timeout. Like a child process, an exec provides output, a PID and an exit code.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import hashlib
import json
import os
import re
import tarfile
import tempfile
import threading
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from signal import SIGKILL, Signals
from typing import Any

from ..backend import Address, Host
from ..images import recipe
from ..images.python import archive_cache
from . import etcdctl
from .engine import EngineFailed, asking, client_options
from .ownership import remove_container
from .preflight import Engine, require_client
from .relay import Relay

CLIENT_PORT = 2379
PEER_PORT = 2380
PORTS = (CLIENT_PORT, PEER_PORT)
ANY_ADDRESS = "0.0.0.0"  # noqa: S104 - in a private network
PYTHON = "/usr/bin/python3"
DATA_DIR = "/var/lib/etcd/test"
HOST_ENVIRONMENT = "/etc/default/etcd-test"
START_SECONDS = 30
LOG_FLUSH_SECONDS = 2
BOOT_SECONDS = 120
EMPTY_AT_BOOT = {"/run": "", "/run/lock": "", "/var/tmp": "noexec"}
BOOT_POLL_SECONDS = 0.1
POLL_SECONDS = 0.005
LOG_LINES = 15
UNIT = """\
[Unit]
Description=etcd
[Service]
Type=notify
EnvironmentFile=/etc/default/etcd
ExecStart=/usr/bin/etcd
TimeoutStartSec=infinity
[Install]
WantedBy=multi-user.target
"""
"""The systemd unit of etcd. Its start has no timeout, because etcd signals readiness only once there is a quorum."""
INSTALL_UNIT = f"""\
cat > /etc/systemd/system/etcd.service << END
{UNIT}END
systemctl daemon-reload
"""
AS_UNIT = f"""\
env | grep ^ETCD_ > /etc/default/etcd
{INSTALL_UNIT}exec systemctl start --wait etcd
"""
"""A shell script that runs etcd as a unit, and exits when etcd exits."""
SIGNAL_EXIT = 128
"""Shells and Docker report death by a signal as this value plus the signal number."""


@dataclass(frozen=True)
class Answer:
    """The result of a command in a container."""

    exit_code: int
    output: str
    errors: str


@dataclass(frozen=True)
class Setting:
    """Settings shared by the hosts of a cluster."""

    engine: Engine
    image: str
    network: str
    directory: Path
    labels: Mapping[str, str]
    programs: Mapping[str, str]
    """Binaries to install: maps container paths to local paths."""
    partitionable: bool
    kind: str = "node"
    """``node``, or ``systemd``: a host that boots an init system."""
    capabilities: tuple[str, ...] = ()
    """Additional Linux capabilities, such as SYS_ADMIN."""
    outlives_run: bool = False
    """Whether the hosts outlive this process. etcd then logs to Docker, because no process writes a log file."""
    runs_containers: bool = False
    """Whether the hosts run a container runtime, and therefore have their own cgroup namespace."""
    has_route: bool = True
    """Whether this process reaches the containers' addresses. Otherwise it connects through the engine."""


def hostname_of(name: str) -> str:
    """Returns the name itself if a container and its host can have it, or else a similar one that stays unique."""
    if re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,62}", name):
        return name
    words = re.findall(r"[A-Za-z0-9]+", name[:50])
    return "-".join([*words, hashlib.sha256(name.encode()).hexdigest()[:8]])


class ContainerHost(Host):
    """A host whose container is created in the background. Methods that need it wait for it."""

    peer_listen = Address(ANY_ADDRESS, PEER_PORT)
    client_listen = Address(ANY_ADDRESS, CLIENT_PORT)
    data_dir = DATA_DIR

    def __init__(self, name: str, container_name: str, setting: Setting, workers: concurrent.futures.Executor) -> None:
        self.name = name
        self.log = setting.directory / f"{hostname_of(name)}.log"
        self.log.touch(mode=0o600)
        self._setting = setting
        self._api = setting.engine.client.api
        self.container_name = container_name
        self.has_route = setting.has_route
        self._relay: Relay | None = None
        self._creation = workers.submit(self._create)
        self._etcd_exec_id: str | None = None
        self._log_writer: threading.Thread | None = None

    @property
    def container(self) -> str:
        """The id of the container."""
        return self._creation.result()["Id"]

    @functools.cached_property
    def address(self) -> str:
        """The container's address in the network of its cluster."""
        networks = self._creation.result()["NetworkSettings"]["Networks"]
        return networks[self._setting.network]["IPAddress"]

    @functools.cached_property
    def peer(self) -> Address:  # type: ignore[override]
        return Address(self.address, PEER_PORT)

    @functools.cached_property
    def client(self) -> Address:  # type: ignore[override]
        return self._from_here(CLIENT_PORT)

    @property
    def advertised_client(self) -> Address:
        """The advertised client address. A lab uses the container's, because it outlives the relay."""
        return Address(self.address, CLIENT_PORT) if self._setting.outlives_run else self.client

    @functools.cached_property
    def peer_from_here(self) -> Address:  # type: ignore[override]
        return self._from_here(PEER_PORT)

    def _from_here(self, port: int) -> Address:
        """Returns the address at which the local machine reaches a port of the container."""
        if self.has_route:
            return Address(self.address, port)
        if self._relay is None:
            with self._explaining_exit():
                self._relay = Relay(self.exec_command(PYTHON), PORTS)
        return Address("127.0.0.1", self._relay.ports[port])

    def exec_command(self, *command: str) -> list[str]:
        """Returns the local command that runs `command` in the container, with its input and output."""
        require_client()
        return ["docker", *client_options(), "exec", "--interactive", self.container, *command]

    def log_tail(self, lines: int) -> str:
        if self._setting.kind == "systemd":
            journal = ["journalctl", "--unit=etcd", "--output=cat", f"--lines={lines}"]
            return self.run(["sh", "-c", 'journalctl --sync; exec "$@"', "sh", *journal]).output.strip()
        return self._container_log(lines) if self._setting.outlives_run else super().log_tail(lines)

    def _container_log(self, lines: int) -> str:
        with asking(f"read the log of {self.name}"):
            return self._api.logs(self.container, tail=lines).decode(errors="replace").strip()

    @contextlib.contextmanager
    def _explaining_exit(self) -> Iterator[None]:
        """Replaces an EngineFailed with one that has the container's log, if the container has exited."""
        try:
            yield
        except EngineFailed:
            self._require_running()
            raise

    def _require_running(self) -> None:
        with asking(f"see whether {self.name} runs"):
            state = self._api.inspect_container(self.container)["State"]
        if not state["Running"]:
            raise EngineFailed(
                f"the container of {self.name} exited with code {state['ExitCode']}; check that the engine can run the "
                f"image {self._setting.image}. Last log lines:\n{self._container_log(LOG_LINES) or '(none)'}"
            )

    def thread_states(self) -> set[str]:
        """Returns the state codes of etcd's threads."""
        # Read /proc in the container, because the engine may be remote.
        result = self.run(["sh", "-c", "cat /proc/$(pgrep -x etcd)/task/*/stat"])
        return {stat.rpartition(")")[2].split()[0] for stat in result.output.splitlines()}

    def spawn(self, environment: Mapping[str, str]) -> None:
        detached = self._setting.outlives_run
        command = ["etcd-start", "--foreground"] if detached else ["etcd"]
        if self._setting.kind == "systemd":
            self.wait_up()
            command = ["sh", "-ec", AS_UNIT]
        with self._explaining_exit(), asking(f"start etcd on {self.name}"):
            exec_id = self._api.exec_create(self.container, command, environment=dict(environment))["Id"]
            output = self._api.exec_start(exec_id, stream=not detached, detach=detached)
        self._etcd_exec_id = exec_id
        self._log_writer = (
            None
            if detached
            else threading.Thread(target=self._append_to_log, args=(output,), name=f"log of {self.name}", daemon=True)
        )
        if self._log_writer:
            self._log_writer.start()
        deadline = time.monotonic() + START_SECONDS
        while self.pid is None and self.exit_code is None:
            if time.monotonic() > deadline:
                raise EngineFailed(f"cannot start etcd on {self.name}: timed out after {START_SECONDS} s")
            time.sleep(POLL_SECONDS)

    @property
    def pid(self) -> int | None:
        state = self._etcd_state()
        return state["Pid"] if state.get("Running") else None

    @property
    def exit_code(self) -> int | None:
        code = self._etcd_state().get("ExitCode")
        return code if code is None or code <= SIGNAL_EXIT else SIGNAL_EXIT - code

    def signal(self, number: Signals) -> None:
        # pkill exits with 1 if etcd is not running.
        self.run(["pkill", f"-{int(number)}", "-x", "etcd"])
        if number == SIGKILL:
            self._wait_for_exit()

    def wipe(self) -> None:
        self.run(["rm", "-rf", self.data_dir])

    def sees(self, path: Path) -> str:
        return str(path)

    def note_environment(self, environment: Mapping[str, str]) -> None:
        """Saves the host's etcd variables. The image's ``etcd-start`` adds the member's variables."""
        result = self.run(["sh", "-c", f"export -p | grep '^export ETCD_' > {HOST_ENVIRONMENT}"], environment)
        if result.exit_code:
            raise EngineFailed(f"cannot save the environment of {self.name}: {result.errors}")

    def install_unit(self) -> None:
        """Installs the unit etcd without starting it. It reads its settings from /etc/default/etcd."""
        result = self.run(["sh", "-ec", INSTALL_UNIT])
        if result.exit_code:
            raise EngineFailed(f"cannot install the unit etcd on {self.name}: {result.errors}")

    def install_etcdctl_defaults(self, own: str, others: Sequence[str], credentials: Mapping[str, str]) -> None:
        """Makes plain `etcdctl` work, given the client URLs of this host and of the others."""
        contents = {
            "PROGRAM": f"#!{PYTHON} -IS\n{Path(etcdctl.__file__).read_text()}",
            "SETTINGS": json.dumps({"own": own, "others": others, "credentials": credentials}),
        }
        script = f"""
            printf %s "$SETTINGS" > {etcdctl.SETTINGS}
            printf %s "$PROGRAM" > {etcdctl.PROGRAM}
            chmod 755 {etcdctl.PROGRAM}
        """
        result = self.run(["sh", "-ec", script], contents)
        if result.exit_code:
            raise EngineFailed(f"cannot install {etcdctl.PROGRAM} on {self.name}: {result.errors}")

    def power_off(self) -> None:
        """Kills the container, so that nothing answers at its address."""
        with asking(f"power off {self.name}"):
            self._api.stop(self.container, timeout=0)

    def wait_up(self) -> None:
        """Waits until the host accepts commands and, with systemd, has finished booting."""
        if self._setting.kind != "systemd":
            self.run(["true"])
            self._require_running()
            return
        deadline = time.monotonic() + BOOT_SECONDS
        while True:
            # "degraded" only means that an unrelated unit has failed.
            result = self.run(["systemctl", "is-system-running"])
            state = result.output.strip() or result.errors
            if state in ("running", "degraded"):
                return
            if time.monotonic() > deadline:
                raise EngineFailed(
                    f"{self.name} has not booted within {BOOT_SECONDS} s; systemd reports: {state}. Last log "
                    f"lines:\n{self._container_log(LOG_LINES)}"
                )
            time.sleep(BOOT_POLL_SECONDS)

    def drop_peer_traffic_from(self, addresses: Collection[str]) -> None:
        """Replaces the firewall rules to drop peer traffic from these addresses. Client traffic passes."""
        rules = [
            f"iptables -w -A INPUT -p tcp -s {address} --{side} {PEER_PORT} -j DROP"
            for address in addresses
            for side in ("dport", "sport")
        ]
        result = self.run(["sh", "-ec", "\n".join(["iptables -w -F INPUT", *rules])])
        if result.exit_code:
            raise EngineFailed(f"cannot change the packet filter of {self.name}: {result.errors}")

    def run(self, command: Sequence[str], environment: Mapping[str, str] | None = None) -> Answer:
        """Runs a command in the container and waits for it to exit."""
        with self._explaining_exit(), asking(f"run {command[0]} on {self.name}"):
            exec_id = self._api.exec_create(self.container, list(command), environment=dict(environment or {}))["Id"]
            output, errors = self._api.exec_start(exec_id, demux=True)
            exit_code = self._api.exec_inspect(exec_id)["ExitCode"]
        return Answer(
            exit_code, (output or b"").decode(errors="replace"), (errors or b"").decode(errors="replace").strip()
        )

    def disconnect(self) -> None:
        """Ends the relay, if there is one. The container keeps running."""
        if self._relay:
            self._relay.close()
            self._relay = None

    def remove(self) -> None:
        """Removes the container, even if it is still being created."""
        if self._creation.cancel():
            return
        concurrent.futures.wait([self._creation])
        self.disconnect()
        with asking(f"remove the container of {self.name}"):
            remove_container(self._setting.engine.client, self.container_name)

    def _create(self) -> dict:
        """Creates and starts the container, and returns Docker's inspection result."""
        setting = self._setting
        with asking(f"create the container of {self.name}"):
            aliases = {setting.network: self._api.create_endpoint_config(aliases=[hostname_of(self.name)])}
            network = self._api.create_networking_config(aliases)  # type: ignore[arg-type]
            container = self._api.create_container(
                setting.image,
                name=self.container_name,
                hostname=hostname_of(self.name),
                labels=dict(setting.labels),
                host_config=self._api.create_host_config(**host_settings(setting)),
                networking_config=network,
                # A volume stays visible below the directories that a host empties or covers at boot, such as /var/tmp.
                volumes=[str(setting.directory)],
                # systemd writes its messages to the console, which only a container with a terminal has.
                tty=setting.kind == "systemd",
            )["Id"]
            self._copy_files(container)
            self._api.start(container)
            return self._api.inspect_container(container)

    def _copy_files(self, container: str) -> None:
        """Copies the binaries and the cluster directory. A mount would need an engine that sees the same files."""
        with tempfile.TemporaryFile() as file:
            with tarfile.open(fileobj=file, mode="w") as archive:
                for container_path, local_path in self._setting.programs.items():
                    archive.add(os.path.realpath(local_path), container_path, filter=_owned_by_root)
                archive.add(self._setting.directory, filter=_owned_by_root)
            file.seek(0)
            self._api.put_archive(container, "/", file)

    def _etcd_state(self) -> dict:
        """Returns Docker's inspection result for the etcd exec, or an empty dict if etcd was never started."""
        if self._etcd_exec_id is None:
            return {}
        with asking(f"see whether etcd runs on {self.name}"):
            state = self._api.exec_inspect(self._etcd_exec_id)
        if state.get("ExitCode") is not None and self._log_writer:
            # Wait for the last log lines, which callers read to find out why etcd exited.
            self._log_writer.join(LOG_FLUSH_SECONDS)
        return state

    def _wait_for_exit(self) -> None:
        deadline = time.monotonic() + START_SECONDS
        while self.pid is not None:
            if time.monotonic() > deadline:
                raise EngineFailed(f"etcd on {self.name} still runs {START_SECONDS} s after SIGKILL")
            time.sleep(POLL_SECONDS)

    def _append_to_log(self, output: object) -> None:
        descriptor = os.open(self.log, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
        try:
            for chunk in output:  # type: ignore[attr-defined]
                os.write(descriptor, chunk)
        except (OSError, ValueError):
            # Removing the container closes the stream.
            return
        finally:
            os.close(descriptor)


def _owned_by_root(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.uid = entry.gid = 0
    return entry


def host_settings(setting: Setting) -> dict[str, Any]:
    """Returns a container's mounts and capabilities. It is never privileged, and mounts no file of the client."""
    binds = [f"{recipe.ARCHIVES}:{archive_cache.FOLDER}:rw"]
    settings: dict[str, Any] = {"cap_add": [*(["NET_ADMIN"] if setting.partitionable else []), *setting.capabilities]}
    if setting.kind != "systemd":
        return {**settings, "binds": binds, "init": True}
    if "SYS_ADMIN" in setting.capabilities:
        # Docker's AppArmor profile denies mounts regardless of capabilities.
        settings["security_opt"] = ["apparmor=unconfined"]
    if setting.runs_containers:
        return {**settings, "binds": binds, "tmpfs": EMPTY_AT_BOOT, "cgroupns": "private"}
    # systemd needs a writable cgroup hierarchy and empty runtime directories. /var/tmp is noexec, as on a hardened
    # host.
    cgroup_path = "/sys/fs/cgroup/systemd" if setting.engine.cgroup_version == 1 else "/sys/fs/cgroup"
    namespace = {} if setting.engine.cgroup_version == 1 else {"cgroupns": "host"}
    return {**settings, **namespace, "binds": [*binds, f"{cgroup_path}:{cgroup_path}:rw"], "tmpfs": EMPTY_AT_BOOT}
