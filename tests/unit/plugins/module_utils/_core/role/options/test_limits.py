# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which unknown variables stop which playbooks."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.misspellings import misspellings
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.options.limits import (
    check_spelling,
    check_stray_text,
    limits_of,
)

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._core.role.runs import Run


def is_refused(entry_point, name, is_extra=False, secrets=None, **options):
    found = misspellings([name], [name] if is_extra else [])
    parsed = Run(entry_point, **options).context().options
    refusals = list(check_spelling(parsed, limits_of(parsed, secrets or {}), found))
    assert {refusal.code for refusal in refusals} <= {"misspelled_variable"}
    return bool(refusals)


def slips(name):
    """Yields the name with each character dropped, doubled, replaced, or swapped with the next."""
    for index, character in enumerate(name):
        head = name[:index]
        tail = name[index + 1 :]
        yield from (head + tail, head + 2 * character + tail, f"{head}x{tail}", head + tail[:1] + character + tail[1:])


@pytest.mark.parametrize("prefix", ["etcd_cluster_", "etcd_", ""])
@pytest.mark.parametrize("variable", ["restore_keys", "restore_until"])
@pytest.mark.parametrize("is_extra", [False, True])
def test_every_slip_of_one_character_is_recognized(prefix, variable, is_extra):
    names = sorted(set(slips(prefix + variable)) - {f"etcd_cluster_{variable}"})
    assert [name for name in names if variable not in misspellings([name], names * is_extra)] == []


@pytest.mark.parametrize(
    "name", ["ETCD_CLUSTER_RESTORE_KEYS", "restore-keys", "etcd_cluster_keys", "etcd_cluster_restore_prefix"]
)
def test_only_a_whole_restore_is_stopped_by_a_misspelled_selection(name):
    assert is_refused("restore", name)
    assert not any(is_refused(entry_point, name) for entry_point in ("restore_keys", "status", "main", "recover"))


@pytest.mark.parametrize(
    "name",
    [
        "etcd_cluster_datadir",
        "etcd_cluster_restore_form",
        "etcd_cluster_token",
        "pg_restore_keys",
        "etcd_group",
        "groups",
        "etcd_restore",
        "restore_dir",
        "restore_user",
    ],
)
def test_the_variables_of_other_roles_and_harmless_slips_stop_nothing(name):
    assert not is_refused("restore", name)


@pytest.mark.parametrize(
    ("entry_point", "name", "options", "expected"),
    [
        *((entry_point, "etcd_group", {}, True) for entry_point in ("uninstall", "recover", "remove", "replace")),
        ("main", "group", {"wipe_stale_data": True}, True),
        ("main", "group", {}, False),
        ("backup", "backup_keep", {}, True),
        ("backup", "backup_keep", {"rehearse_from": "/a.db"}, False),
        ("upgrade", "etcd_cluster_backup_keep_day", {"backup_before_change": True}, True),
        ("upgrade", "etcd_cluster_backup_keep_day", {"backup_before_change": False}, False),
        ("maintain", "etcd_cluster_compaction", {}, True),
    ],
)
def test_a_limit_counts_only_where_data_is_discarded(entry_point, name, options, expected):
    assert is_refused(entry_point, name, is_extra=True, **options) == expected


@pytest.mark.parametrize(
    ("entry_point", "name", "rotate_ca", "expected"),
    [
        ("rotate_certificates", "keep_old_authorities", True, True),
        ("rotate_certificates", "keep_old_cas", True, True),
        ("rotate_certificates", "pause_rotaton", True, True),
        ("rotate_certificates", "rotate_authorities", False, True),
        ("rotate_certificates", "rotate_cas", False, True),
        ("rotate_certificates", "rotate_authorities", True, False),
        ("rotate_certificates", "keep_old_authorities", False, False),
        ("main", "keep_old_authorities", True, False),
    ],
)
def test_an_unknown_name_cannot_change_which_cas_a_rotation_keeps(entry_point, name, rotate_ca, expected):
    assert is_refused(entry_point, f"etcd_cluster_{name}", rotate_ca=rotate_ca) == expected


@pytest.mark.parametrize(
    ("entry_point", "name", "options", "expected"),
    [
        ("main", "backup_recipient", {}, True),
        ("backup", "backup_recipient", {}, True),
        ("backup", "backup_recipients_file", {"backup_recipients": ["age1"]}, False),
        ("backup", "backup_shedule", {}, False),
        ("adopt", "backup_shedule", {}, True),
        ("main", "root_pasword", {}, True),
        ("main", "root_password_file", {"secrets": {"etcd_cluster_root_password": "set"}}, False),
        ("restore", "backup_recipient", {}, False),
        ("status", "root_pasword", {}, False),
    ],
)
def test_a_misspelled_protection_is_refused_where_it_would_be_missing(entry_point, name, options, expected):
    assert is_refused(entry_point, f"etcd_cluster_{name}", **options) == expected


@pytest.mark.parametrize(
    ("entry_point", "accept", "count"),
    [("restore", [], 1), ("restart", [], 1), ("status", [], 0), ("main", ["misspelled_variable"], 0)],
)
def test_text_outside_an_assignment_stops_every_run_but_a_report(entry_point, accept, count):
    refusals = check_stray_text(Run(entry_point, accept=accept).context().options)
    assert [refusal.code for refusal in refusals] == ["misspelled_variable"] * count


def test_only_its_own_code_overrides_the_refusal():
    assert is_refused("restore", "restore_keys", accept=all_codes_but("misspelled_variable"))
    assert not is_refused("restore", "restore_keys", accept=["misspelled_variable"])
