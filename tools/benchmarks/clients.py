# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failed requests of kube-apiserver and Patroni during each planned change: the role beside a plain playbook.

Each side of each round gets new hosts and a cluster that the role deploys. Both clients write about ten times per
second and never retry. Requests are counted from the start of a playbook until Patroni next reaches etcd.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence

from etcd_testbed.session import current
from tests.integration.real_clients.report import Report
from tests.integration.real_clients.stack import Stack, stack

from . import plain_changes
from .figures import Target, print_targets

OLD, NEW = "3.6", "3.7"
RESTART, REBUILD, REPLACE, UPGRADE = "restart", "replace, same host", "replace, new host", "upgrade"
RENEWAL, ROTATION = "renewal", "CA rotation"
OPERATIONS = (RESTART, REBUILD, REPLACE, UPGRADE, RENEWAL, ROTATION)
COLUMNS = ("writes", "in etcd", "restart", "writes", "failed", "demoted")
"""API writes fail `in etcd` or because of an API server's `restart`. `demoted` counts runs."""


def _with_role(running: Stack) -> Iterator[str]:
    """Makes each change, and then yields its name."""
    running.play("restart")
    yield RESTART
    running.play("replace", member="etcd2")
    yield REBUILD
    running.swap("etcd3", "etcd4")
    running.play("replace", member="etcd3")
    yield REPLACE
    running.play("upgrade", upgrade_to=running.use_release(NEW))
    yield UPGRADE
    running.play("rotate_certificates")
    yield RENEWAL
    running.play("rotate_certificates", rotate_ca=True)
    yield ROTATION


def _with_plain_playbooks(running: Stack) -> Iterator[str]:
    """The other changes need certificates from the role's CA, so they have no plain counterpart."""
    running.play(plain_changes.restart(running.folder))
    yield RESTART
    running.play(plain_changes.replace(running.folder, "etcd2", running.hosts["etcd1"].address))
    yield REBUILD
    running.use_release(NEW)
    running.play(plain_changes.upgrade(running.folder, running.variables["etcd_cluster_archive"]))
    yield UPGRADE


SIDES: dict[str, Callable[[Stack], Iterator[str]]] = {"role": _with_role, "plain": _with_plain_playbooks}


def measure(rounds: int) -> list[Target]:
    """Prints each sample with its errors, then the sums of all rounds."""
    reports: dict[tuple[str, str], list[Report]] = defaultdict(list)
    for _ in range(rounds):
        for side, changes in SIDES.items():
            with stack(current().new_directory(), OLD, spares=1) as running:
                running.start()
                running.report()
                for operation in changes(running):
                    report = running.report()
                    reports[operation, side].append(report)
                    print(f"{operation}, {side}: {report}", *report.harm, sep="; ", flush=True)
    print(f"\n{'':26}{'kube-apiserver':>27}{'PostgreSQL':>27}")
    print(f"{f'sum of {rounds} rounds':26}", *(f"{name:>8}" for name in COLUMNS))
    for operation in OPERATIONS:
        for side in SIDES:
            print(f"{operation:20}{side:6}{_row(reports[operation, side])}")
    harmful = sum(bool(report.harm) for operation in OPERATIONS for report in reports[operation, "role"])
    targets = [Target("role runs that harmed a client", 0, harmful, "runs")]
    print_targets(targets)
    return targets


def _row(reports: Sequence[Report]) -> str:
    if not reports:
        return f"{'none':>9}"
    return (
        f"{sum(one.kubernetes.requests for one in reports):9}"
        f"{sum(len(one.kubernetes.failures) for one in reports):9}"
        f"{sum(len(one.kubernetes.restart_failures) for one in reports):9}"
        f"{sum(one.postgres.requests for one in reports):9}"
        f"{sum(len(one.postgres.failures) for one in reports):9}"
        f"{sum(bool(one.demotions) for one in reports):9}"
    )
