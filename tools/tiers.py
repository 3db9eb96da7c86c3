# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `make quick`, `make test` and `make test-all`."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Step:
    """A named part of a tier, and the arguments of `make` that run it.

    An `optional` step needs Docker. Without it, it reports that it was skipped, or fails if `CI` is set.
    `.ci/run` runs an `unprivileged` step as an ordinary user. A `deferred` step runs only if `PART` has its name or
    `rest`, as it does in `.ci/run`. A `background` step waits much of the time, so the later steps run beside it.
    """

    name: str
    command: tuple[str, ...] = ()
    optional: bool = False
    unprivileged: bool = False
    deferred: bool = False
    background: bool = False


TOOLING_AND_DOCS = (
    "robustness",
    "testbed",
    "test_guides.py",
    "test_quorum_pictures.py",
    "test_refusals_page.py",
    "test_release_page.py",
)
"""The paths in tests/unit that only `make test-all` runs."""

INTEGRATION = {
    "modules": ("client", "inventory_plugin", "modules", "playbooks/local", "power_loss"),
    "testbed": ("testbed", "test_differences.py"),
    "docker": ("testbed_docker", "playbooks/installation"),
    "changes": ("playbooks/changes",),
    "credentials": ("playbooks/credentials",),
    "diagnosis": ("playbooks/diagnosis",),
    "recovery": ("playbooks/recovery",),
    "origins": ("existing/layouts",),
    "adoption": ("existing/adoption",),
    "repairs": ("existing/repairs",),
    "next-steps": ("next_steps",),
    "recording": ("recording",),
    "clients": ("real_clients",),
    "robustness": ("robustness",),
    "life-cycles": ("life_cycles",),
    "ecosystem": ("ansible_core", "eda", "execution_environment", "monitoring"),
    "oldest-core": ("every_playbook",),
    "docs": ("demo", "docs"),
    "ci-jobs": ("ci_jobs",),
}
"""The paths in tests/integration, by the part of `make test-all` that runs them."""

REST = "rest"
"""The value of `PART` for all deferred steps."""

ONE_RELEASE = "RELEASES=latest"


def _prefixed(prefix: str, names: Iterable[str]) -> str:
    return " ".join(prefix + name for name in names)


def _integration(part: str, *variables: str, optional: bool = False) -> Step:
    return Step(
        part, ("integration", f"TESTS={_prefixed('tests/integration/', INTEGRATION[part])}", *variables), optional
    )


def _scenarios(*names: str) -> Step:
    return Step("molecule", ("molecule", ONE_RELEASE, f"SCENARIO=--if-available {' '.join(names)}"), optional=True)


def _modules(selection: str) -> Step:
    return _integration("modules", ONE_RELEASE, "IMAGES=", f"ARGS=--one-release {selection} -m 'not expensive'")


def _deferred(*steps: Step) -> list[Step]:
    return [replace(step, deferred=True) for step in steps]


def select(steps: Sequence[Step], parts: Sequence[str]) -> list[Step]:
    """The steps of these parts in their order, or else those that are not deferred. Raises KeyError.

    A step runs in the background only beside the steps that follow it in the tier, because others may need both cores.
    """
    by_part = {step.name: [one for one in steps if one.name == step.name] for step in steps}
    by_part |= {REST: rest} if (rest := [step for step in steps if step.deferred]) else {}
    selected = [step for part in parts for step in by_part[part]]
    selected = list(dict.fromkeys(selected)) or [step for step in steps if not step.deferred]
    return [
        step if _starts_with(steps[steps.index(step) :], selected[index:]) else replace(step, background=False)
        for index, step in enumerate(selected)
    ]


def _starts_with(steps: Sequence[Step], first: list[Step]) -> bool:
    return list(steps[: len(first)]) == first


_COLLECTION_ONLY = _prefixed("--ignore=tests/unit/", TOOLING_AND_DOCS)
# The rest of tools/tests runs only in `make test-all`.
_UNIT_TESTS = "UNIT_TESTS=tests/unit tools/tests/test_lock.py tools/tests/test_mutation.py tools/tests/test_tiers.py"

# Coverage is measured without the property tests, so that it does not depend on their examples.
TIERS = {
    "quick": (
        Step("lint", ("lint", "GATE=quick")),
        Step("unit", ("unit", _UNIT_TESTS, f"ARGS=-m 'not slow' {_COLLECTION_ONLY}")),
        _modules("--quick"),
    ),
    "test": (
        Step("lint", ("lint", "GATE=test")),
        replace(_scenarios("default", "remove_leader"), background=True),
        Step(
            "unit",
            ("unit", "COVERAGE=core", _UNIT_TESTS, f"ARGS=-m 'not hypothesis and not slow' {_COLLECTION_ONLY}"),
            unprivileged=True,
        ),
        _modules("--quick"),
        *_deferred(
            Step("unit", ("unit", _UNIT_TESTS, f"ARGS=-m 'not hypothesis and slow' {_COLLECTION_ONLY}")),
            Step("properties", ("properties", _UNIT_TESTS, f"ARGS={_COLLECTION_ONLY}")),
            _modules("--not-quick"),
            _integration("changes", ONE_RELEASE, "ARGS=-n 0 -m 'not expensive'", optional=True),
            _integration("origins", ONE_RELEASE, "ARGS=-n 2 --dist loadfile -m 'not expensive'", optional=True),
            _scenarios("dead_member", "role_lifecycle"),
        ),
    ),
    "test-all": (
        Step("lint", ("lint", "GATE=test-all")),
        Step("unit", ("unit", "COVERAGE=core", "ARGS=-m 'not hypothesis'"), unprivileged=True),
        _integration("modules", "IMAGES="),
        _integration("testbed"),
        _integration("docker", "ARGS=-n 3", optional=True),
        *(
            _integration(part, "ARGS=-n 3 --dist loadfile", optional=True)
            for part in ("changes", "credentials", "diagnosis", "recovery")
        ),
        *(
            _integration(part, ONE_RELEASE, "ARGS=-n 3 --dist loadfile", optional=True)
            for part in ("origins", "adoption", "repairs")
        ),
        _integration("next-steps", ONE_RELEASE, "ARGS=-n 2", optional=True),
        _integration("recording", ONE_RELEASE, "ARGS=-n 0", optional=True),
        _integration("robustness"),
        _integration("life-cycles", "ARGS=-n 0", optional=True),
        _integration("docs", ONE_RELEASE, "IMAGES="),
        _integration("ci-jobs", ONE_RELEASE, "ARGS=-n 0", optional=True),
        Step("molecule", ("molecule", "SCENARIO=--sample"), optional=True),
        Step(
            "kills",
            ("molecule", "SCENARIO=--if-available role_killed role_recover_killed", "QUORUM_ETCD_HOPS=3.6-3.7"),
            optional=True,
        ),
        Step("bare", ("bare",), optional=True),
        # Each of these leaves a core idle for much of its time.
        replace(_integration("clients", "ARGS=-n 0", optional=True), background=True),
        _integration("oldest-core", "ARGS=-n 0 --exitfirst", optional=True),
        Step("properties", ("properties", "SEED=random", "CORE_EXAMPLES=300")),
        Step("targets", ("targets",)),
        _integration("ecosystem", "ARGS=-n 3"),
    ),
}
