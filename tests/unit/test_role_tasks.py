# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's task files, and the names with which they refer to files, steps, values and state."""

import inspect
import itertools
import re
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.action.role_step import STEPS
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import misspellings, parser
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.operations import OPERATIONS
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.state import EXCLUDED_HOST, PREFIX, Run
from ansible_collections.quorum.etcd.plugins.plugin_utils import _scope
from ansible_collections.quorum.etcd.plugins.plugin_utils._role_values import GIVEN_FILES, VALUES

from tests.support.fast_yaml import load_yaml

ROLE = Path(__file__).resolve().parents[2] / "roles" / "etcd_cluster"
STEP = "quorum.etcd.role_step"


def tasks_in(items, inherited=()):
    """Each task, with the keywords of its blocks."""
    for item in items:
        nested = [task for part in ("block", "rescue", "always") for task in item.get(part, ())]
        own = {name: value for name, value in item.items() if name not in ("block", "rescue", "always")}
        yield from tasks_in(nested, {**dict(inherited), **own}) if nested else [{**dict(inherited), **own}]


def text_of(*folders):
    return "\n".join(path.read_text() for folder in folders for path in (ROLE / folder).rglob("*") if path.is_file())


FILES = {
    str(path.relative_to(ROLE / "tasks")): list(tasks_in(load_yaml(path.read_text())))
    for path in sorted((ROLE / "tasks").rglob("*.yml"))
}
TASKS = [task for tasks in FILES.values() for task in tasks]
ENTRY_POINTS = [name for name in FILES if "/" not in name]
# restore.yml only selects one of these operations.
RESTORES = {"restore": "restore/cluster.yml", "restore_keys": "restore/keys.yml"}
MOVES = [name for name in FILES if name.startswith("moves/")]
INTERNAL = {name for path in (ROLE / "vars").rglob("*.yml") for name in load_yaml(path.read_text())}
STATE = {PREFIX + one.name for one in vars(Run).values() if hasattr(one, "shared")}


def included(task):
    name = task.get("ansible.builtin.import_tasks") or task.get("ansible.builtin.include_tasks", "")
    name = name.removeprefix("{{ role_path }}/tasks/")
    if " else " in name:
        return [re.sub("{{.*}}", choice, name) for choice in re.findall(r"'([\w/]+)'", name)]
    return MOVES if name.startswith("moves/{{") else [name] if name and "_reboot_tasks" not in name else []


def test_only_moves_are_dispatched_by_name_and_every_file_is_used():
    assert {name for task in TASKS for name in included(task)} | {*ENTRY_POINTS} == set(FILES)


@pytest.mark.parametrize("entry_point", sorted({*ENTRY_POINTS, *RESTORES.values()} - {"restore.yml"}))
def test_includes_are_at_most_three_levels_deep(entry_point):
    def depth(name, parents=()):
        children = {child for task in FILES[name] for child in included(task)}
        # A second plan is complete, so it is not followed by a third.
        return max((1 + depth(child, (*parents, name)) for child in children - {name, *parents}), default=0)

    assert depth(entry_point) <= 3


@pytest.mark.parametrize("step", [task[STEP] for task in TASKS if STEP in task], ids=lambda step: step["name"])
def test_a_step_exists_and_takes_its_options(step):
    signature = inspect.signature(STEPS[step["name"]][0])
    assert signature.bind("step", **step.get("options", {})).args[0] == "step"


def test_the_lookup_has_exactly_the_values_that_the_role_uses():
    used = set(re.findall(r"role_value', '(\w+)", text_of("tasks", "vars", "templates")))
    assert used == {*VALUES, *GIVEN_FILES, "inventory_paths"}


def test_every_variable_that_is_read_is_assigned_and_the_reverse():
    assigned = {task["register"] for task in TASKS if "register" in task} | INTERNAL
    assigned |= {*re.findall(r"(?:loop_var: |^ +)(etcd_cluster__\w+)(?::|$)", text_of("tasks"), re.MULTILINE)}
    lines = text_of("defaults", "vars", "tasks", "templates")
    reads = re.sub(r"(register|loop_var): \w+|^ *etcd_cluster_\w+:", "", lines, flags=re.MULTILINE)
    read = {*re.findall(r"\betcd_cluster__\w+", reads), *STATE, EXCLUDED_HOST}
    # The playbooks set the group.
    assert read - assigned == {f"{PREFIX}play_group"}
    # The action role_options reads the mark. The diagnosis is for plays.
    assert assigned - read == {"etcd_cluster_diagnosis"}
    assert set(re.findall(r"(?<!\.)\betcd_cluster_[a-z]\w+", reads)) <= {*parser.TYPES, *parser.SECRETS}


@pytest.mark.parametrize("name", ["options", "observed", "ca", "history"])
def test_a_result_that_later_steps_need_is_never_replaced_by_a_skip(name):
    registering = [task for task in TASKS if task.get("register") == PREFIX + name]
    assert registering
    assert [task["name"] for task in registering if "when" in task] == []


# A step with a condition is `ok` even if it does nothing. The names of these are true in that case too.
TRUE_WHEN_IDLE = {
    # Another task of the run does the work, or has done it.
    *("plan.first", "plan.check", "hosts.check", "hosts.inspect_again", "change.finish", "members.commit_peer_urls"),
    # The host is unreachable, has no member, or is not among those that the task concerns.
    *("lease.join", "replay.read_logs", "drift.compare_host", "members.start", "members.await_started"),
    # The work is already done on this host.
    *("restore.stop", "uninstall.begin", "uninstall.stop", "uninstall.delete"),
    # The next task fails with the reason.
    "reports.compare",
}


def test_the_name_of_a_task_that_may_do_nothing_says_so():
    conditional = {name for name, (function, _scope) in STEPS.items() if "step.when(" in inspect.getsource(function)}
    assert conditional >= TRUE_WHEN_IDLE
    names = {task["name"] for task in TASKS if STEP in task and task[STEP]["name"] in conditional - TRUE_WHEN_IDLE}
    assert sorted(name for name in names if not re.search(r"\b(if|any|look for)\b", name, re.IGNORECASE)) == []


def test_every_declared_step_is_used():
    assert {task[STEP]["name"] for task in TASKS if STEP in task} == set(STEPS)


def steps_of(name, parents=()):
    for task in FILES[name]:
        yield from [task[STEP]["name"]] if STEP in task else ()
        for child in (one for one in included(task) if one not in parents):
            yield from steps_of(child, (*parents, name))


@pytest.mark.parametrize(
    "name", [*(RESTORES.get(one, f"{one}.yml") for one in OPERATIONS), "phases/cancel_downgrade.yml"]
)
def test_no_host_changes_before_the_cluster_is_identified(name):
    early = itertools.takewhile(lambda step: step not in ("hosts.check", "identity.verify"), steps_of(name))
    writing = {step for step in early if STEPS[step][1].writes and STEPS[step][1].place is not _scope.CONTROLLER}
    # An inspection takes the lease, and needs the version of the binary.
    assert {step for step in writing if not step.startswith("hosts.inspect")} <= {"lease.take", "restore.copy_binary"}


def test_only_the_cleanup_writes_without_renewing_the_lease():
    found = {name for name, (_step, scope) in STEPS.items() if scope.writes > scope.renews_lease}
    assert found == {"lease.release", "maintenance.clean_up"}


def test_a_failure_of_another_host_does_not_stop_the_cleanup():
    """Before ansible-core 2.17, a step with any_errors_fatal refuses to run after such a failure."""
    items = [item for path in (ROLE / "tasks").rglob("*.yml") for item in load_yaml(path.read_text())]
    tasks = [task for item in items for task in item.get("always", ())]
    tasks += [task for parent in tasks for name in included(parent) for task in FILES[name]]
    assert {task.get("any_errors_fatal") for task in tasks if STEP in task} == {False}


def test_a_step_for_one_host_runs_once_and_a_move_runs_on_every_host():
    for task in (task for task in TASKS if STEP in task and "loop" not in task):
        place = STEPS[task[STEP]["name"]][1].place
        # Each host gets its own certificates.
        if task[STEP]["name"] != "ca.issue":
            assert task.get("run_once", False) == (place is not _scope.EACH_HOST and not place.condition), task


def test_no_task_selects_its_own_host_or_mode():
    """delegate_to can reach the wrong host, and ansible_check_mode ignores the keyword check_mode."""
    assert [task for task in TASKS if task.keys() & {"delegate_to", "connection", "check_mode"}] == []
    assert "ansible_check_mode" not in text_of("tasks", "vars", "templates")


def test_every_step_on_the_cas_runs_on_their_host():
    elsewhere = [name for name in STEPS if name.startswith("ca.") and STEPS[name][1].place is not _scope.CA_HOST]
    assert elsewhere == ["ca.read_key"]


def test_steps_that_return_private_keys_are_not_logged():
    secret = [
        task for task in TASKS if task.get(STEP, {}).get("name") in ("ca.issue", "ca.read_key", "root_password.issue")
    ]
    assert {task.get("no_log") for task in secret} == {True}


def test_a_limit_only_adds_the_excluded_hosts_to_the_examination():
    assert [task for task in FILES["limit/examine.yml"] if "loop" not in task] == FILES["phases/examine.yml"]


def test_restore_runs_only_the_operation_that_the_options_have_selected():
    assert [(included(task), task.get("when")) for task in FILES["restore.yml"]] == [
        (["phases/options.yml"], None),
        *(([file], f"etcd_cluster__desired.entry_point == '{name}'") for name, file in RESTORES.items()),
        (["phases/summary.yml"], None),
    ]


def test_a_key_restore_has_no_step_that_stops_or_reconfigures_a_member():
    writing = {step for step in steps_of(RESTORES["restore_keys"]) if STEPS[step][1].writes}
    others = {step for step in writing if not step.startswith(("lease.", "hosts.inspect"))}
    assert others == {"restore.copy_binary", "protections.record_encryption", "backup.take", "restore_keys.write"}


@pytest.mark.parametrize("name", RESTORES.values())
def test_temporary_files_are_deleted_after_the_failure_of_any_task(name):
    (block,) = load_yaml((ROLE / "tasks" / name).read_text())
    first = block["always"][0]
    assert (first[STEP]["name"], "when" in first) == ("snapshot_files.clean_up", False)


@pytest.mark.parametrize("name", ["phases/examine_reachable.yml", "check.yml", "recover.yml"])
def test_a_tolerated_unreachable_host_does_not_end_a_play_with_any_errors_fatal(name):
    tolerant = [task for task in FILES[name] if task.get("ignore_unreachable") and not task.get("ignore_errors")]
    assert {task.get("any_errors_fatal") for task in tolerant} == {False}


def test_a_later_use_of_the_role_does_not_warn_of_the_roles_own_results():
    facts = [name for task in TASKS for name in task.get("ansible.builtin.set_fact", ())]
    assert "etcd_cluster_backup_result" in facts
    assert misspellings.unknown_variables([*facts, *(task["register"] for task in TASKS if "register" in task)]) == []


def test_restore_keys_has_only_the_tasks_of_a_key_restore_whatever_the_variables():
    files = [included(task) for task in FILES["restore_keys.yml"]]
    assert files == [["phases/options.yml"], [RESTORES["restore_keys"]], ["phases/summary.yml"]]


def test_no_variable_of_the_role_counts_as_a_misspelling():
    registered = [task["register"] for task in TASKS if "register" in task]
    assert misspellings.misspellings([*INTERNAL, *STATE, *registered, *parser.TYPES], parser.TYPES) == {}


@pytest.mark.parametrize("name", [name for name in FILES if "always:" in (ROLE / "tasks" / name).read_text()])
def test_no_cleanup_begins_with_an_import_which_old_versions_of_ansible_would_skip(name):
    (block,) = [task for task in load_yaml((ROLE / "tasks" / name).read_text()) if "always" in task]
    assert block["always"][0].keys().isdisjoint(["ansible.builtin.import_tasks", "block"])
