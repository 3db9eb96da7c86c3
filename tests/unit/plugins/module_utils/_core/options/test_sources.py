# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which missing variables count as not loaded, and which as deleted."""

import json
import operator

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.sources import (
    RECORDED,
    Definitions,
    Sources,
    inputs_to_record,
    names_not_loaded,
    origins_of,
)

SCHEDULE, SETTINGS, TLS = "etcd_cluster_backup_schedule", "etcd_cluster_settings", "etcd_cluster_tls"
DEFAULTS = {SCHEDULE: "", SETTINGS: {}, TLS: True}
DAILY, QUOTA = {SCHEDULE: "daily"}, {SETTINGS: {"quota-backend-bytes": 8}}
BOTH = {**DAILY, **QUOTA}


def called(playbook="", play=(), inventory=(), files=(), extra=(), inventories=("hosts.yml",)):
    """Without a `playbook`, it is one of the collection's. `play` is whatever a playbook provides."""
    files, inventory = dict(files), dict(inventory)
    in_files = {name: value for one in files.values() for name, value in one.items()}
    effective = {**DEFAULTS, **inventory, **dict(play), **in_files, **dict(extra)}
    origins = origins_of(Definitions(effective, DEFAULTS, [inventory], {*in_files, *extra}, in_files), operator.eq)
    named = [(file, list(one)) for file, one in files.items()]
    return Sources(origins, dict.fromkeys(inventory, 1), [playbook] if playbook else [], inventories, named)


def deployed(*runs):
    record = None
    for sources in runs:
        record = inputs_to_record(record, sources)
    return record


SITE, MOVED, FILE = called("site.yml", BOTH), called(inventory=BOTH), called(files={"vars.yml": BOTH})
TWO = called(inventory=BOTH, inventories=["hosts.yml", "hosts.yml"])
OVERRIDING = called("site.yml", QUOTA, {SETTINGS: {"log-level": "warn"}})
# The earlier deployments, the run, and what it has not loaded.
CASES = {
    "the collection's playbook": ([SITE], called(), BOTH),
    "another playbook": ([SITE], called("other.yml", QUOTA), DAILY),
    "a forgotten file": ([FILE], called(), BOTH),
    "another file": ([FILE], called(files={"restore.yml": {}}), BOTH),
    "one of two files": ([called(files={"a.yml": DAILY, "b.yml": QUOTA})], called(files={"b.yml": QUOTA}), DAILY),
    "a forgotten inventory": ([TWO], called(inventory=QUOTA), DAILY),
    "one file of a directory": ([called(inventory=BOTH, inventories=["prod/"])], called(inventory=QUOTA), DAILY),
    "only the overridden value": ([OVERRIDING], called(inventory={SETTINGS: {"log-level": "warn"}}), QUOTA),
    "only the default value": ([called("site.yml", {TLS: False})], called(inventory={TLS: True}), [TLS]),
    "moved out of the inventory": ([MOVED, SITE], called(), BOTH),
    "moved into a file": ([SITE, called("site.yml", files={"vars.yml": BOTH})], called("site.yml"), BOTH),
    "added to the playbook": (
        [called(inventory=QUOTA), called("site.yml", DAILY, QUOTA)],
        called(inventory=QUOTA),
        DAILY,
    ),
    "after values for one run": ([SITE, called(extra=BOTH)], called(), BOTH),
    "after a changed value for one run": ([SITE, called("site.yml", BOTH, extra=BOTH)], called(), BOTH),
    "deleted from the playbook": ([SITE], called("site.yml", QUOTA), []),
    "all deleted": ([SITE], called("site.yml"), []),
    "deleted from the file": ([FILE], called(files={"vars.yml": {}}), []),
    "deleted from a generated file": ([FILE], called(files={"tmp1.yml": QUOTA}), []),
    "deleted on another controller": ([SITE], called("site.yml", QUOTA, inventories=["tmp1"]), []),
    "deleted, with more sources": ([MOVED], called("site.yml", QUOTA, inventories=["a", "b/"]), []),
    "deleted from the inventory": ([called("site.yml", inventory=BOTH)], called(inventory=QUOTA), []),
    "deleted after the move": ([SITE, MOVED], called(inventory=QUOTA), []),
    "deleted after a run with the file": ([SITE, FILE], called("site.yml", QUOTA), []),
    "deleted earlier": ([SITE, called("site.yml", inventory=QUOTA)], called(inventory=QUOTA), []),
    "moved beside the inventory": ([SITE], MOVED, []),
    "an override that was moved": ([OVERRIDING], called(inventory=QUOTA)._replace(in_inventory={SETTINGS: 2}), []),
    "loaded from a file": ([SITE], FILE, []),
    "given for this run": ([SITE], called(extra={**QUOTA, SCHEDULE: ""}), []),
    "a value of an earlier run": ([called("site.yml", inventory=QUOTA, extra=DAILY)], called(inventory=QUOTA), []),
    "a default value": ([called("site.yml", {TLS: True}, QUOTA)], called(inventory=QUOTA), []),
}


@pytest.mark.parametrize("case", CASES)
def test_a_variable_is_deleted_only_if_its_sources_are_loaded(case):
    earlier, sources, expected = CASES[case]
    assert names_not_loaded(deployed(*earlier), sources) == sorted(expected)


@pytest.mark.parametrize("case", CASES)
def test_a_repeated_deployment_keeps_the_record_and_is_not_refused(case):
    earlier, sources, _expected = CASES[case]
    record = deployed(*earlier, sources)
    assert inputs_to_record(record, sources) == record
    assert record is None or names_not_loaded(record, sources) == []


@pytest.mark.parametrize(
    "runs",
    [
        (SITE, FILE),
        (TWO, MOVED),
        (SITE, called("other.yml", BOTH)),
        (FILE, called(files={"tmp1.yml": BOTH}, inventories=["tmp2"])),
    ],
)
def test_alternating_invocations_change_nothing(runs):
    assert deployed(*runs) == deployed(*runs, runs[0]) == deployed(*runs, *runs)


def test_the_playbook_does_not_matter_for_variables_of_the_inventory():
    assert deployed(called("site.yml", inventory=BOTH)) == deployed(MOVED)


def test_the_variables_of_one_run_are_not_recorded():
    names = "accept member members wipe_stale_data restore_from forget rotate_ca upgrade_to previous_root_password"
    variables = {f"etcd_cluster_{name}": "x" for name in names.split()}
    assert deployed(called("site.yml", variables)) is deployed(called(files={"run.yml": variables})) is None


def test_no_value_is_recorded():
    record = deployed(called("site.yml", dict.fromkeys(RECORDED, "sesame")))
    assert ("etcd_cluster_root_password" in record["variables"], "sesame" in json.dumps(record)) == (True, False)
