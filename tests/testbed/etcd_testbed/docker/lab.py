# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the hosts of a Molecule scenario in their initial state, and keeps them until its destroy step.

The hosts are the scenario's platforms, or else those of its inventory. Their names are also those of the members.
`driver.options.cluster` sets the initial state, with the arguments of :class:`etcd_testbed.Cluster`, and `unreachable`,
the hosts that are powered off:

    driver:
      options:
        cluster: {size: 3, dead: 1, tls: true}  # additional hosts are idle, unregistered hosts
        kind: systemd                           # hosts with systemd and SSH; with `cluster`, each has the unit etcd
        capabilities: [SYS_ADMIN]               # additional Linux capabilities
        version: "3.4"                          # etcd version; default: ETCD_LAB_VERSION, or the newest installed
        releases: [3.4.23, 3.5.16]              # etcd versions that the scenario installs
        since: 3.5.8                            # skip the scenario on older etcd versions
        has_etcd: false                         # hosts without etcd; the scenario installs it
        stock: true                             # hosts without the cache of compiled Ansible modules
        writer: true                            # write 25 keys per second from before converge until verify

Molecule's driver `default` accepts no such options, so a scenario that uses it has them in `driver.testbed`.

Variables for the playbooks are written to `lab.yml` in the scenario's inventory. The driver's vars plugin keeps other
parts of the inventory from overriding them.
"""

from __future__ import annotations

import concurrent.futures
import dataclasses
import re
import shlex
import shutil
import subprocess
import sys
import uuid
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from .. import building, releases, writing
from ..backend import Address, Backend, BackendUnavailable
from ..cluster import Cluster
from ..images import recipe
from ..state import State
from . import ssh
from .backend import MAX_ADDRESSES, NAME, DockerBackend, Place
from .engine import client_options, one_line
from .host import CLIENT_PORT, PYTHON, ContainerHost, hostname_of
from .molecule_config import LOGIN_SCRIPT, options_of
from .ownership import LAB, lab_labels, project_folder, remove_labelled
from .preflight import engine_with, require_connection_plugin

STATE_OPTIONS = frozenset(field.name for field in dataclasses.fields(State)) - {"names"} | {"flags", "unreachable"}
OPTIONS = frozenset({"capabilities", "cluster", "has_etcd", "kind", "releases", "since", "stock", "version", "writer"})
MOLECULE_OPTIONS = frozenset({"login_cmd_template", "managed"})
"""The keys of `driver.options` that Molecule itself reads."""
DATA_PREFIX = "before/"
DATA_KEYS = 10
INVENTORY_SECONDS = 120
CONTROLLER = ("localhost", "127.0.0.1", "::1")
"""The names that Ansible takes for the controller."""
DNS_NAME = re.compile(r"[a-z0-9]+([.-][a-z0-9]+)*", re.IGNORECASE)


class WrongScenario(BackendUnavailable):
    """The scenario's configuration is invalid. The one-line message gives the valid options."""


@dataclass(frozen=True)
class Scenario:
    """The configuration of a Molecule scenario."""

    name: str
    directory: Path
    """Molecule's ephemeral directory, which holds the inventory and state."""
    hosts: tuple[str, ...]
    cluster: Mapping[str, Any]
    kind: str
    version: str | None
    has_writer: bool = False
    capabilities: tuple[str, ...] = ()
    has_etcd: bool = True
    project: str = dataclasses.field(default_factory=project_folder)
    """The project directory. Together with the ephemeral directory, it identifies a lab."""
    runtime_image: str | None = None
    """An image with systemd and a container runtime. See :class:`Place`."""
    suite: str = recipe.SUITE
    stock: bool = False
    installed_versions: tuple[str, ...] = ()
    """The etcd versions that the scenario installs itself."""

    @classmethod
    def from_environment(cls, variables: Mapping[str, str]) -> Scenario:
        """Returns the scenario of the `molecule` command that runs this program."""
        molecule = yaml.safe_load(Path(_molecule_variable(variables, "MOLECULE_FILE")).read_text())
        options = options_of(molecule)
        return cls(
            name=_molecule_variable(variables, "MOLECULE_SCENARIO_NAME"),
            directory=ephemeral_directory(variables),
            hosts=tuple(platform["name"] for platform in molecule.get("platforms") or ()) or inventory_hosts(variables),
            cluster=options.get("cluster") or {},
            kind=options.get("kind", "node"),
            version=options.get("version") or variables.get(releases.CHOICE_FOR_SCENARIOS) or None,
            has_writer=bool(options.get("writer")),
            capabilities=tuple(options.get("capabilities") or ()),
            stock=bool(options.get("stock")),
            has_etcd=options.get("has_etcd", True),
            installed_versions=tuple(options.get("releases") or ()),
        ).checked(options, "driver.testbed" if "testbed" in molecule["driver"] else "driver.options")

    def checked(self, options: Mapping[str, Any], section: str = "driver.options") -> Scenario:
        """Validates and returns this scenario. Raises WrongScenario, which names the option in ``section``."""
        for unknown in sorted(options.keys() - OPTIONS - MOLECULE_OPTIONS):
            raise WrongScenario(f"{section}.{unknown} is unknown; use one of: {', '.join(sorted(OPTIONS))}")
        for unknown in sorted(self.cluster.keys() - STATE_OPTIONS):
            raise WrongScenario(
                f"{section}.cluster.{unknown} is unknown; use one of: {', '.join(sorted(STATE_OPTIONS))}"
            )
        if self.cluster and not self.has_etcd:
            raise WrongScenario(f"{section}.has_etcd is false; remove {section}.cluster")
        if not self.hosts:
            raise WrongScenario(
                "the scenario has no hosts; add --inventory=FILE to ansible.executor.args.ansible_playbook, or list "
                "platforms"
            )
        if len(self.hosts) >= MAX_ADDRESSES:
            raise WrongScenario(
                f"the scenario has {len(self.hosts)} hosts, and each would get a container; list at most "
                f"{MAX_ADDRESSES - 1}"
            )
        unreachable: object = self.cluster.get("unreachable", [])
        if not isinstance(unreachable, list) or any(name not in self.hosts for name in unreachable):
            raise WrongScenario(f"{section}.cluster.unreachable must be a list of hosts: {', '.join(self.hosts)}")
        return self

    @property
    def unreachable(self) -> list[str]:
        """The hosts that are powered off."""
        return self.cluster.get("unreachable", [])

    @property
    def lab(self) -> str:
        """The label value that identifies the scenario's containers."""
        return _lab_id(self.directory, self.project)

    @property
    def files(self) -> Path:
        """The directory with the certificates, copied into the containers at this same path."""
        return _files_in(self.directory)

    @property
    def inventory(self) -> Path:
        return _inventory_in(self.directory)


def inventory_hosts(variables: Mapping[str, str]) -> tuple[str, ...]:
    """Returns the hosts of the inventory that the driver has put in ANSIBLE_INVENTORY, in Ansible's order."""
    listing = subprocess.run(
        [sys.executable, "-m", "ansible", "adhoc", "all", "--list-hosts"],
        env={**variables, "ANSIBLE_VERBOSITY": "0", "ANSIBLE_NOCOLOR": "1"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=INVENTORY_SECONDS,
        check=False,
    )
    if listing.returncode:
        raise WrongScenario(f"cannot list the hosts of the inventory; correct it: {one_line(listing.stderr)}")
    names = map(str.strip, listing.stdout.splitlines()[1:])
    return tuple(name for name in names if name not in CONTROLLER)


def ephemeral_directory(variables: Mapping[str, str]) -> Path:
    """Returns the ephemeral directory of the `molecule` command that runs this program."""
    return Path(_molecule_variable(variables, "MOLECULE_EPHEMERAL_DIRECTORY"))


def _molecule_variable(variables: Mapping[str, str], name: str) -> str:
    if name not in variables:
        raise WrongScenario(f"{name} is not set; this is called by the create and destroy playbooks of Molecule")
    return variables[name]


def _lab_id(directory: Path, project: str) -> str:
    return f"{project}|{directory}"


def _files_in(directory: Path) -> Path:
    return directory / "lab"


def _inventory_in(directory: Path) -> Path:
    return directory / "inventory" / "lab.yml"


def create(scenario: Scenario) -> None:
    """Removes leftovers of an earlier run, creates the hosts and the cluster, and writes the inventory."""
    engine = engine_with([recipe.image_name(scenario.kind, scenario.suite)])
    uses_ssh = scenario.kind == "systemd" and ssh.is_here()
    if not uses_ssh:
        require_connection_plugin()
    remove_labelled(engine.client, LAB, scenario.lab)
    writing.end(scenario.files)
    ssh.close(scenario.files)
    shutil.rmtree(scenario.files, ignore_errors=True)
    scenario.files.mkdir(parents=True, mode=0o700)
    place = Place(
        prefix=f"{NAME}-{hostname_of(scenario.name)}-{uuid.uuid4().hex[:6]}",
        directory=scenario.files,
        labels=lab_labels(scenario.lab, scenario.project),
        kind=scenario.kind,
        outlives_run=True,
        capabilities=scenario.capabilities,
        has_etcd=scenario.has_etcd,
        runtime_image=scenario.runtime_image,
        suite=scenario.suite,
    )
    backends: list[DockerBackend] = []

    def make_backend(version: str | None, *, partitionable: bool) -> Backend:
        del partitionable  # A lab's hosts can always be cut off, by the scenario's own tasks.
        backends.append(DockerBackend(version, partitionable=True, place=place))
        _require_route_for_writer(scenario, backends[0])
        # A role may put the hosts' names in its URLs.
        backends[0].server_names += tuple(filter(DNS_NAME.fullmatch, map(hostname_of, scenario.hosts)))
        return backends[0]

    try:
        if scenario.cluster:
            state = {name: value for name, value in scenario.cluster.items() if name != "unreachable"}
            cluster = Cluster(
                **{"timing": "default", **state},
                names=scenario.hosts,
                version=scenario.version,
                backend=make_backend,
            )
            _require_hosts(scenario, cluster.state)
            cluster.start()
            lab_inventory = finish(scenario, cluster, backends[0])
        else:
            make_backend(scenario.version, partitionable=True)
            lab_inventory = make_plain_hosts(scenario, backends[0])
        if scenario.stock:
            _remove_module_cache(backends[0])
        if uses_ssh:
            reach_over_ssh(scenario, backends[0], lab_inventory)
        _power_off(scenario, backends[0], lab_inventory)
    except BaseException:
        ssh.close(scenario.files)
        for backend in backends:
            backend.close()
        raise
    backends[0].disconnect()
    scenario.inventory.parent.mkdir(parents=True, exist_ok=True)
    scenario.inventory.write_text(yaml.safe_dump(lab_inventory, sort_keys=False))
    _write_login_script(scenario, backends[0])
    if scenario.has_writer:
        writing.start(scenario.files, lab_inventory["all"]["vars"]["etcd_connection"])


def _require_route_for_writer(scenario: Scenario, backend: DockerBackend) -> None:
    if scenario.has_writer and not backend.has_route:
        raise WrongScenario(
            "the option writer needs a route to the containers; remove it, or run the scenario on the engine's "
            "machine, outside a container"
        )


def _require_hosts(scenario: Scenario, state: State) -> None:
    members = state.voters + state.learners + state.unstarted_learners
    if members > len(scenario.hosts):
        raise WrongScenario(f"the cluster has {members} members, and only {len(scenario.hosts)} hosts are named")


def _power_off(scenario: Scenario, backend: DockerBackend, described: Mapping[str, Any]) -> None:
    for name in scenario.unreachable:
        backend.hosts[name].power_off()
        # With pipelining, Docker's connection plugin would report a failed module instead of an unreachable host.
        described["all"]["hosts"][name]["ansible_pipelining"] = False


def _write_login_script(scenario: Scenario, backend: DockerBackend) -> None:
    """Writes the script that `molecule login` runs with the name of a host, which Molecule splits into words."""
    cases = [
        f"{shlex.quote(name)}) exec docker exec --interactive --tty {host.container_name} bash ;;\n"
        for name, host in backend.hosts.items()
    ]
    (scenario.directory / LOGIN_SCRIPT).write_text(f'case "$*" in\n{"".join(cases)}esac\nexit 1\n')


def _remove_module_cache(backend: DockerBackend) -> None:
    probe = f"{PYTHON} -c 'import sys; sys.exit(\"archive_cache\" in sys.modules)'"
    for host in backend.hosts.values():
        result = host.run(["sh", "-ec", f"rm -f /usr/lib/python3/dist-packages/archive_cache.pth; {probe}"])
        if result.exit_code:
            raise WrongScenario(f"the option stock is set, but the Python of {host.name} stays patched")


def destroy(scenario: Scenario) -> None:
    """Removes the scenario's resources by label, without affecting other scenarios or checkouts."""
    remove(scenario.directory, scenario.project)


def remove(directory: Path, project: str | None = None) -> None:
    """Removes the resources of the scenarios that use this ephemeral directory."""
    writing.end(_files_in(directory))
    ssh.close(_files_in(directory))
    remove_labelled(engine_with([]).client, LAB, _lab_id(directory, project or project_folder()))
    shutil.rmtree(_files_in(directory), ignore_errors=True)
    _inventory_in(directory).unlink(missing_ok=True)


def finish(scenario: Scenario, cluster: Cluster, backend: DockerBackend) -> dict[str, Any]:
    """Adds the idle hosts, saves each host's etcd variables, and returns the inventory."""
    cluster.spares(len(scenario.hosts) - len(cluster.members))
    with concurrent.futures.ThreadPoolExecutor(len(cluster.members)) as pool:
        list(pool.map(ContainerHost.wait_up, backend.hosts.values()))
        environment_futures = [
            pool.submit(backend.hosts[member.name].note_environment, cluster.environment_of(backend.hosts[member.name]))
            for member in cluster.members
        ]
        if scenario.kind == "systemd":
            unstarted = [backend.hosts[member.name] for member in cluster.members if not member.was_started]
            list(pool.map(ContainerHost.install_unit, unstarted))
    for future in environment_futures:
        future.result()
    for name in scenario.unreachable:
        cluster[name].kill()
    if scenario.unreachable:
        building.wait_settled_leadership(cluster)
    _install_etcdctl_defaults(cluster, backend)
    client_urls = {name: host.advertised_client.url(cluster.scheme) for name, host in backend.hosts.items()}
    endpoints = [client_urls[member.name] for member in cluster.members if member.was_started]
    connection = {**cluster.connection, "endpoints": endpoints}
    host_variables = {
        member.name: {
            "etcd_peer_url": member.peer_url,
            "etcd_client_url": client_urls[member.name],
            "etcd_wanted": {"name": member.name, "peer_urls": [member.peer_url]},
            "etcd_data_dir": str(member.data_dir),
            **_tls_files(cluster),
        }
        for member in cluster.members
    }
    shared_variables = {
        "etcd_connection": connection,
        "etcdctl_environment": etcdctl_environment(connection),
        "etcd_data": write_data(cluster),
    }
    return inventory(backend, host_variables, shared_variables)


def _tls_files(cluster: Cluster) -> dict[str, str]:
    """Returns the variables for the files with which a member serves clients and peers, if the cluster has TLS."""
    files = cluster.client_certificates
    if files is None:
        return {}
    return {"etcd_ca_file": str(files.ca), "etcd_cert_file": str(files.server), "etcd_key_file": str(files.server_key)}


def _install_etcdctl_defaults(cluster: Cluster, backend: DockerBackend) -> None:
    # Running members come first, because each host that does not answer delays etcdctl.
    hosts = [backend.hosts[member.name] for member in sorted(cluster.members, key=lambda member: not member.is_running)]
    urls = {host: Address(host.address, CLIENT_PORT).url(cluster.scheme) for host in hosts}
    for host, own in urls.items():
        others = [url for url in urls.values() if url != own]
        host.install_etcdctl_defaults(own, others, _etcdctl_credentials(cluster.connection))


def write_data(cluster: Cluster) -> dict[str, str]:
    """Writes keys that must survive the scenario. Writes none if there is no quorum."""
    if not any(map(cluster.has_quorum_around, cluster.live)):
        return {}
    data = {f"{DATA_PREFIX}{number}": f"written before the scenario, {number}" for number in range(DATA_KEYS)}
    for key, value in data.items():
        cluster.put(key, value)
    return data


def etcdctl_environment(connection: Mapping[str, Any]) -> dict[str, str]:
    """Returns the etcdctl variables for reaching the initial members from any host."""
    return {"ETCDCTL_ENDPOINTS": ",".join(connection["endpoints"]), **_etcdctl_credentials(connection)}


def _etcdctl_credentials(connection: Mapping[str, Any]) -> dict[str, str]:
    variables = {}
    for option, variable in {"ca_cert": "CACERT", "client_cert": "CERT", "client_key": "KEY"}.items():
        if option in connection:
            variables[f"ETCDCTL_{variable}"] = connection[option]
    if "username" in connection:
        variables["ETCDCTL_USER"] = f"{connection['username']}:{connection['password']}"
    return variables


def make_plain_hosts(scenario: Scenario, backend: DockerBackend) -> dict[str, Any]:
    """Creates hosts without a cluster, and returns the inventory."""
    hosts = [backend.host(name) for name in scenario.hosts]
    with concurrent.futures.ThreadPoolExecutor(len(hosts)) as pool:
        list(pool.map(ContainerHost.wait_up, hosts))
    return inventory(backend, {name: {} for name in scenario.hosts}, {})


def reach_over_ssh(scenario: Scenario, backend: DockerBackend, described: Mapping[str, Any]) -> None:
    """Switches the inventory to SSH."""
    # Use host variables, to override those that Molecule sets.
    for name, variables in ssh.open_to(backend.hosts.values(), scenario.files).items():
        described["all"]["hosts"][name] |= variables


def inventory(
    backend: DockerBackend, details: Mapping[str, Mapping[str, Any]], shared: Mapping[str, Any]
) -> dict[str, Any]:
    """Returns an Ansible inventory with ``details`` as host variables and ``shared`` as group variables.

    Every value is literal, because testinfra does not evaluate templates.
    """
    hosts = {}
    for name, host in backend.hosts.items():
        connection = {
            "ansible_connection": "community.docker.docker",
            "ansible_host": host.container_name,
            "ansible_python_interpreter": PYTHON,
            # The default with `~` expanded, which saves a round trip for each file transfer.
            "ansible_remote_tmp": "/root/.ansible/tmp",
        }
        hosts[name] = {**connection, "etcd_address": host.address, **details[name]}
        if options := client_options():
            hosts[name]["ansible_docker_extra_args"] = " ".join(options)
    return {"all": {"hosts": hosts, "vars": dict(shared)}}
