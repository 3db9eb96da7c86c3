# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Molecule scenarios, their approximate durations, and the chains that share hosts."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from pathlib import Path

from etcd_testbed.catalogue import numbers
from etcd_testbed.docker import molecule_config
from tests.support.variants import sample

ROOT = Path(__file__).resolve().parents[2]
SCENARIOS = ROOT / "molecule"

CHAINS = (
    ("role_upgrade", "role_upgrade_minors", "role_downgrade"),
    ("role_secure", "role_given"),
)
"""Each scenario in a chain reuses the hosts and the cluster of the previous one.

Chain scenarios only if one ends in the state that the next needs: adapting a cluster is slower than creating one. Keep
chains short, or they dominate the parallel run.
"""

ON_REQUEST = ("role_killed", "role_recover_killed")
"""These take minutes, so they run only when named."""

DOCKER_DRIVER_CREATE = "../shared/docker/create.yml"

SECONDS = {"systemd": 70.0, "node": 20.0, "plain": 30.0}
"""Approximate durations by host kind. Only used to start the longest scenarios first."""
SLOW_SCENARIOS = {"moves": 130.0, "role_operations": 400.0, "role_upgrade": 160.0}
"""Overrides for unusually slow scenarios."""


@dataclass(frozen=True)
class Scenario:
    """A directory in `molecule/`."""

    name: str
    hosts: tuple[str, ...]
    kind: str
    releases: tuple[str, ...] = ()
    """The etcd versions that it pins. If empty, it runs on the selected version."""
    since: str = ""
    """The minimum etcd version, if any."""
    stock: bool = False
    """Whether it runs on unpatched Ansible."""
    uses_docker_driver: bool = False
    """Whether the playbooks of Molecule's Docker driver create its hosts, instead of the test bed."""

    def supports(self, release: str) -> bool:
        """Returns whether this etcd version is new enough."""
        return not self.since or numbers(release) >= numbers(self.since)

    @property
    def seconds(self) -> float:
        return SLOW_SCENARIOS.get(self.name, SECONDS[self.kind])


Chain = tuple[Scenario, ...]
"""Scenarios that run one after the other on the same hosts."""


def load(directory: Path = SCENARIOS) -> list[Scenario]:
    return [_read(file) for file in sorted(directory.glob("*/molecule.yml"))]


def _read(file: Path) -> Scenario:
    molecule = molecule_config.read(file)
    options = molecule_config.options_of(molecule)
    uses_docker_driver = molecule_config.playbooks(molecule).get("create") == DOCKER_DRIVER_CREATE
    return Scenario(
        file.parent.name,
        tuple(platform["name"] for platform in molecule["platforms"]),
        options.get("kind", "plain" if uses_docker_driver else "node"),
        tuple(dict.fromkeys([*options.get("releases", []), *([options["version"]] if "version" in options else [])])),
        str(options.get("since", "")),
        stock=uses_docker_driver or bool(options.get("stock")),
        uses_docker_driver=uses_docker_driver,
    )


def chains_of(scenarios: Iterable[Scenario], chains: Collection[Collection[str]] = CHAINS) -> list[Chain]:
    """Groups scenarios into chains, longest first. The first selected scenario of a chain creates the hosts."""
    wanted = {scenario.name: scenario for scenario in scenarios}
    linked = [tuple(wanted.pop(name) for name in names if name in wanted) for names in chains]
    alone = [(scenario,) for scenario in wanted.values()]
    return sorted([chain for chain in (*linked, *alone) if chain], key=_seconds, reverse=True)


def sampled(scenarios: Iterable[Scenario]) -> list[Scenario]:
    """The scenarios of the modules, and a third of the role's chains. Three consecutive seeds reach them all."""
    chains = {chain[0].name: chain for chain in chains_of(scenarios)}
    of_role = [name for name in sorted(chains) if name.startswith("role_")]
    omitted = set(of_role) - set(sample(of_role, -(-len(of_role) // 3)))
    return [scenario for name, chain in chains.items() if name not in omitted for scenario in chain]


def _seconds(chain: Chain) -> float:
    return sum(scenario.seconds for scenario in chain)
