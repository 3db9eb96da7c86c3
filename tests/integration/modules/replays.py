# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores a backup to an entry as the role does, from increments or from the members' WALs."""

from __future__ import annotations

import re
import typing as t

from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.replay import member_checkpoints
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_replay
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest

from etcd_testbed import releases
from tests.integration.modules.driver import Run, call_function, run_main
from tests.integration.modules.test_point_in_time import choose
from tests.integration.modules.workload import State, state_in
from tests.support.archives import archived_option, collect_for
from tests.support.log_sources import log_source


class Restored(t.NamedTuple):
    """The outcome of a replay up to `last_index`. `state` is None if it was refused."""

    run: Run
    last_index: int
    state: State | None

    @property
    def advised_index(self):
        (index,) = re.findall(r"until: (\d+)", self.run["refusal"]["next_step"])
        return int(index)


def from_archive(backup, version, until="end", **options):
    bundle = backup.parent.with_name("bundle")
    archive = collect_for(backup, bundle, str(until))
    archived = archived_option(archive, bundle) if archive["count"] else None
    log = log_source(backup.with_name("absent"), uses_wal=False, archived=archived)
    return _apply(backup, version, archive["last_index"] if until == "end" else until, {"log": log, **options})


def from_wal(backup, version, cluster, until="end", **options):
    choice = choose(backup, cluster.members, until)
    used = choice.candidates[0]
    members = run_main("etcd_cluster_info", cluster.connection)["members"] if cluster.live else []
    source = {"log": log_source(cluster[used.host].data_dir), "checkpoints": member_checkpoints(choice, used, members)}
    return _apply(backup, version, choice.last_index, {**source, **options})


def _apply(backup, version, last_index, options):
    result = backup.parent.with_name("result.db")
    result.unlink(missing_ok=True)
    arguments = {
        "path": str(backup),
        "sha256": file_digest(str(backup)),
        "staging": str(result),
        "last_index": last_index,
        "program": str(releases.find(version).etcd),
    }
    run = call_function(member_replay.apply, **{**arguments, **options})
    assert run.ok or run.refusal, run
    return Restored(run, last_index, state_in(result) if run.ok else None)
