# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of steps that the task files decide."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves

from tests.unit.plugins.plugin_utils._steps.states import restoring
from tests.unit.test_role_tasks import FILES, STEP, included, steps_of

MOVES = "the moves"


def outline(name):
    """The steps of a file in order, with one entry for a loop over the planned moves."""
    for task in FILES[name]:
        if STEP in task:
            yield task[STEP]["name"]
        elif len(included(task)) > 2:
            yield MOVES
        else:
            yield from (step for child in included(task) for step in outline(child))


def assert_in_order(steps, expected):
    """Each step first occurs after the one before it."""
    assert sorted(expected, key=list(steps).index) == expected


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("deploy/change.yml", ["lease.take", "plan.cluster", "install.host", "change.stage", MOVES, "change.finish"]),
        ("replace.yml", ["lease.take", "plan.cluster", "change.stage", MOVES, "former_hosts.clean", "lease.release"]),
        ("restart.yml", ["lease.take", "plan.cluster", "change.stage", MOVES, "change.finish"]),
        ("adopt.yml", ["plan.cluster", "ca.store", "backup.take", "change.stage", MOVES]),
        ("upgrade.yml", ["install.download", "install.stage_version", "backup.take", MOVES, "plan.verify_version"]),
        ("downgrade.yml", ["install.stage_version", "backup.take", MOVES, "plan.verify_version"]),
        (
            "restore/cluster.yml",
            ["restore_source.verify", "replay.apply", "plan.cluster", "restore.back_up_or_copy", "change.stage", MOVES],
        ),
        ("restore/cluster.yml", ["plan.cluster", "snapshot_files.fetch", "change.stage"]),
        ("restore/keys.yml", ["lease.take", "restore_keys.plan", "backup.take", "restore_keys.write", "lease.release"]),
        ("recover.yml", ["recover.plan_recovery", "recover.save_survivor", MOVES, "recover.end_recovery"]),
        ("phases/rebuild.yml", ["recover.save_survivor", "plan.cluster", "change.stage", MOVES]),
        (
            "remove.yml",
            ["removal.plan_wipe", "clients.update", "removal.stop_first", "removal.remove", "removal.decommission"],
        ),
        (
            "uninstall.yml",
            ["backup.take", "uninstall.begin", "uninstall.stop", "uninstall.set_aside", "uninstall.delete"],
        ),
        ("rotate_certificates.yml", ["plan.cluster", "backup.take", "ca.protect", MOVES, "ca.replace_old"]),
        ("moves/join.yml", ["members.add", "members.join"]),
        ("moves/reboot.yml", ["reboot.before_hook", "reboot.before", "reboot.after"]),
        ("moves/update_peer_urls.yml", ["members.update_peer_urls", "members.commit_peer_urls"]),
    ],
)
def test_what_can_fail_or_saves_data_precedes_what_stops_or_deletes(name, expected):
    assert_in_order(outline(name), expected)


@pytest.mark.parametrize(
    ("entry_point", "first"),
    [
        ("restore", []),
        ("recover", ["recover.require_recovery_space", "recover.stop_and_read", "recover.save_survivor"]),
    ],
)
def test_the_old_data_is_replaced_only_when_all_hosts_have_the_new_and_have_stopped(entry_point, first):
    turns = [turn for turn in moves(restoring(entry_point).context()) if not turn["name"]]
    steps = [step for turn in turns for step in steps_of(f"moves/{turn['file']}.yml")]
    replacement = ["restore.stage", "restore.record_revision", "restore.stop", "restore.activate"]
    assert_in_order(steps, [*first, *replacement, "members.start", "restore.verify"])
