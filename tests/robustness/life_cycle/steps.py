# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a life cycle. A step is written as its name and options: `restore backup=0 kill=7`."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from . import (
    fault_steps,  # noqa: F401 - registers its steps
    faults,
    oracle,
)
from .contested import ContestedKeys, lost_puts, wrong_keys
from .kinds import FAULT, INVENTORY, KINDS, OTHER, PLAYBOOK, Kind, only_if, reachable_hosts, serving_hosts, step
from .life import Life
from .operator import Operator, restore_variables
from .site import CLIENT, FIRST_MEMBERS, NEIGHBORS, SCHEDULE, VERSIONS, Command, Outcome
from .state import JOBS

NO_WAL_CODES = "wal_incomplete", "wal_mismatch"
SMALL_CLUSTER_CODES = "would_lose_quorum", "would_stop_writes"


@dataclass(frozen=True)
class Step:
    name: str
    options: Mapping[str, str] = field(default_factory=dict)

    def __str__(self) -> str:
        return " ".join([self.name, *(f"{name}={value}" for name, value in self.options.items())])

    @classmethod
    def parse(cls, text: str) -> Step:
        name, *options = text.split()
        if name not in KINDS:
            raise ValueError(f"unknown step {name}; use one of {', '.join(KINDS)}")
        return cls(name, dict(option.split("=", 1) for option in options))


def take_step(life: Life, next_step: Step) -> None:
    """Runs a step and then `check`, which must name the step's fault if the cluster had no other problem."""
    kind, was_calm = KINDS[next_step.name], life.is_calm
    kind.act(life, **next_step.options)
    if kind.category in (INVENTORY, FAULT):
        life.is_edited |= kind.category == INVENTORY
        life.changed()
    codes = [finding["code"] for finding in life.check().failures]
    if was_calm and kind.codes and codes and codes[0] not in kind.codes:
        life.report([("check", f"check reports {next_step.name} as {', '.join(codes)}")])
    life.site.keep_copy()


def play(life: Life, playbook: str, mode: Mapping[str, str], may_refuse=(), edit=None, **variables: str) -> Outcome:
    """Runs a playbook, and reports a violation if it fails on a working cluster with a code outside `may_refuse`.

    `mode` has the step's options check, limit, copy and kill. `edit` is a function that changes the inventory for
    this run. The change is undone after check mode or an immediate refusal.
    """
    site, was_calm = life.site, life.is_calm
    numbers = {name: int(mode[name]) for name in ("copy", "kill") if name in mode}
    command = Command(playbook, variables, "check" in mode, mode.get("limit", ""), **numbers)
    inventory = list(site.group), dict(site.variables)
    if edit:
        edit()
    outcome = life.run(command)
    if edit and (command.check or not (outcome.succeeded or any(task.changed for task in outcome.tasks))):
        site.group, site.variables = inventory
    allowed_codes = {*may_refuse, *(SMALL_CLUSTER_CODES if len(site.group) < len(FIRST_MEMBERS) else ())}
    if site.has_lost_recipients:
        allowed_codes.add("recipients_missing")
    if was_calm and outcome.failure and command.copy is None and outcome.reason.get("code") not in allowed_codes:
        life.report([("success", f"{playbook} fails: {str(outcome.failure.get('msg'))[:300]}")])
    return outcome


def signing_refusals(life: Life) -> tuple[str, ...]:
    """Returns the codes with which a playbook that signs certificates may refuse now."""
    return () if life.site.has_ca else ("ca_lost",)


def member_hosts(life: Life) -> list[str]:
    """Returns the hosts in etcd's member list, or the inventory group if no member serves."""
    cluster = life.state.cluster(life.ledger.cluster_id)
    return sorted(map(life.site.host_at, cluster["members"])) if cluster else life.site.group


def neighboring_version(life: Life, offset: int) -> list[str]:
    """Returns a list of the tested version `offset` places from the current version, or [] if there is none."""
    index = VERSIONS.index(life.site.variables["version"]) + offset
    return [VERSIONS[index]] if index in range(len(VERSIONS)) else []


@step(OTHER, weight=0)
def start(life: Life, version: str) -> None:
    """Deploys the cluster, starts the client's writer, and takes the first backup."""
    life.site.variables["version"] = version
    Operator(life, waits=True).run_and_follow_advice(Command("deploy"))
    life.set_writing(True)
    life.run(Command("backup"))


def register_playbook(name: str, weight: float, **options) -> None:
    """Registers a step that runs the playbook of the same name without extra variables."""

    def act(life: Life, **mode: str) -> None:
        play(life, name, mode)

    KINDS[name] = Kind(act, PLAYBOOK, weight, lambda life: {}, **options)


register_playbook("deploy", 4, changes=12, modes=("check", "limit", "copy"))
register_playbook("plan", 0.5, modes=("limit", "copy"))
register_playbook("status", 0.5, modes=("copy",))
register_playbook("check", 0.3, modes=("copy",))
register_playbook("monitor", 0.3, modes=("check",))
register_playbook("backup", 1.5, changes=1, modes=("check", "copy"))
register_playbook("maintain", 0.7, modes=("check", "copy"))
register_playbook("restart", 1, changes=4, modes=("check", "limit", "copy"))
register_playbook("migrate_tls", 0.4, modes=("check", "copy"))
register_playbook("adopt", 0.4, modes=("check", "copy"))


@step(PLAYBOOK, 0.6, lambda life: only_if(not life.state.hosts_where("is_full")), changes=4, modes=("check", "limit"))
def reboot(life: Life, **mode: str) -> None:
    play(life, "reboot", mode, ["would_affect_other_etcd"])


@step(PLAYBOOK, changes=8, modes=("check", "copy"))
def rotate_certificates(life: Life, **mode: str) -> None:
    play(life, "rotate_certificates", mode, signing_refusals(life))


@step(
    PLAYBOOK, 1.2, lambda life: {"until": ["pause_rotation", "keep_old_ca", "end", "end"]}, changes=30, modes=("check",)
)
def rotate_ca(life: Life, until: str, **mode: str) -> None:
    variables = {**({} if until == "end" else {until: "true"}), **({} if life.site.has_ca else {"accept": "ca_lost"})}
    play(life, "rotate_certificates", mode, rotate_ca="true", **variables)


def change_version(life: Life, playbook: str, to: str, mode: Mapping[str, str]) -> None:
    play(life, playbook, mode, ["would_affect_other_etcd"], lambda: life.site.variables.update(version=to))


@step(PLAYBOOK, 1, lambda life: {"to": neighboring_version(life, 1)}, changes=12, modes=("check", "limit"))
def upgrade(life: Life, to: str, **mode: str) -> None:
    change_version(life, "upgrade", to, mode)


@step(PLAYBOOK, 1, lambda life: {"to": neighboring_version(life, -1)}, changes=12, modes=("check",))
def downgrade(life: Life, to: str, **mode: str) -> None:
    change_version(life, "downgrade", to, mode)


@step(
    PLAYBOOK,
    choices=lambda life: {"member": member_hosts(life), "wipe": ["true", "false"], **only_if(len(life.site.group) > 2)},
    changes=6,
    modes=("check",),
)
def remove(life: Life, member: str, wipe: str, **mode: str) -> None:
    play(life, "remove", mode, member=member, wipe_stale_data=wipe)


@step(
    PLAYBOOK,
    1.2,
    lambda life: {"member": life.site.group, "by": ["itself", *life.site.spares[:1]]},
    changes=12,
    modes=("check",),
)
def replace(life: Life, member: str, by: str, **mode: str) -> None:
    def swap() -> None:
        life.site.group = sorted({*life.site.group, by} - {member})

    if by == "itself":
        play(life, "replace", mode, member=member)
    else:
        has_etcd_data = life.state.has_data(by) or by in NEIGHBORS
        play(
            life,
            "replace",
            mode,
            [*signing_refusals(life), *["stale_data", "cluster_id_mismatch"] * has_etcd_data],
            swap,
            member=member,
        )


def restorable_backups(life: Life) -> list[int]:
    """Returns the indexes of the backups whose etcd version is not newer than the inventory's."""
    return [number for number, backup in enumerate(life.backups) if backup.version <= life.site.variables["version"]]


@step(PLAYBOOK, 2, lambda life: {"backup": restorable_backups(life)}, changes=25, modes=("check",))
def restore(life: Life, backup: str, **mode: str) -> None:
    variables = restore_variables(life, int(backup))
    play(life, "restore", mode, forget="etcd", restore_again=f"run{next(life.labels)}", **variables)


def replayable_backups(life: Life) -> list[int]:
    """Returns the indexes of the restorable backups that were taken from the current cluster."""
    return [number for number in restorable_backups(life) if life.backups[number].cluster_id == life.ledger.cluster_id]


@step(
    PLAYBOOK,
    2,
    lambda life: {"backup": replayable_backups(life), "may_refuse": ["true"], **only_if(life.is_calm)},
    changes=25,
)
def undo(life: Life, backup: str, may_refuse: str = "", **mode: str) -> None:
    """Deletes keys as if by mistake, and restores the cluster to the point before the deletion.

    `may_refuse` allows a refusal for a missing WAL: members that have joined since the backup, or a cluster that was
    created again, have no WAL that continues the backup.
    """
    prefix, source = f"/orders/mistake{next(life.labels)}/", str(life.backups[int(backup)].path)
    variables = {"restore_from": source, "forget": "etcd"}
    life.site.shell(CLIENT, f"client put {prefix}key value; write; true")
    life.observe()
    required = life.ledger.required
    life.site.shell(CLIENT, f"client del --prefix {prefix}")
    allowed_codes = NO_WAL_CODES if may_refuse else ()
    preview = play(life, "restore", {"check": "true"}, allowed_codes, restore_until="end", **variables)
    match = re.search(rf"restore_until=(\d+) .*restore_keys\W+{prefix}\*", preview.plan)
    if preview.succeeded and not match:
        life.report([("success", "the plan of a replay does not list the last deletion")])
    if match:
        life.kept_until[match[1]] = required | {f"{prefix}key"}
        play(life, "restore", mode, restore_until=match[1], **variables)


def key_restore_choices(life: Life) -> dict[str, list]:
    can_back_up = life.is_calm and not life.site.has_lost_recipients
    return {
        "backup": [*replayable_backups(life), *["new"] * can_back_up],
        "differing": ["keep", "keep", *["overwrite"] * can_back_up],
        "may_refuse": ["true"],
        **only_if(life.lacks_at_most_a_minority),
    }


@step(PLAYBOOK, 3, key_restore_choices, changes=3, modes=("check",))
def restore_keys(life: Life, backup: str, differing: str = "keep", may_refuse: str = "", **mode: str) -> None:
    """Deletes and changes keys as if by mistake, and restores them while the client writes some of them.

    A killed run is resumed at once, while the same writer is still running.
    """
    keys = ContestedKeys(life.site, f"/orders/contested{next(life.labels)}/")
    keys.create()
    variables = {**source_of_present_keys(life, backup), "restore_keys": f"{keys.prefix}*"}
    restored = {**keys.original, **keys.damaged}
    if differing == "overwrite":
        variables["accept"] = "keys_differ"
        restored.update(keys.original)
    keys.damage()
    earlier_backups = len(life.backups)
    command = Command("restore_keys", variables, "check" in mode, kill=int(mode["kill"]) if "kill" in mode else None)
    with keys.being_written():
        outcome = life.run(command)
        if outcome.was_killed:
            life.interrupted = None
            outcome = life.run(command.with_changes(kill=None))
    if outcome.failure and not (may_refuse and outcome.reason.get("code") in NO_WAL_CODES):
        life.report([("success", f"a key restore fails: {str(outcome.failure.get('msg'))[:300]}")])
    if any(value in outcome.printed for value in keys.original.values()):
        life.report([("output", "a key restore has printed a value")])
    # The backup follows the plan, so the consent to overwrite covers no later put.
    consented = [taken.revision for taken in life.backups[earlier_backups:] if differing == "overwrite"]
    verify_restored_keys(
        life, keys, restored if outcome.succeeded and not command.check else keys.damaged, max([0, *consented])
    )


def source_of_present_keys(life: Life, backup: str) -> dict[str, str]:
    """Returns variables that restore the current keys: from a new backup, or an earlier one replayed up to now."""
    if backup == "new":
        play(life, "backup", {})
        return {"restore_from": str(life.backups[-1].path)}
    (endpoint,) = json.loads(
        faults.run_as_etcd_root(
            life.site, serving_hosts(life)[0], life.password, "{etcdctl} endpoint status --write-out json"
        )
    )
    return {"restore_from": str(life.backups[int(backup)].path), "restore_until": str(endpoint["Status"]["raftIndex"])}


def verify_restored_keys(life: Life, keys: ContestedKeys, expected: Mapping[str, str], consented_revision: int) -> None:
    """Reports the keys with an unexpected value, and those that lost a put made after `consented_revision`."""
    puts = keys.puts()
    values = keys.values()
    protected = sum(put.revision > consented_revision for put in puts)
    life.log(f"{protected} acknowledged puts must survive; {keys.prefix} has {len(values)} keys", 1)
    if not protected:
        life.report([("keys", "no put was acknowledged during a key restore")])
    if lost := lost_puts(puts, values, consented_revision):
        life.report([("keys", f"a key restore has lost the puts of {len(lost)} keys, such as {lost[0]}")])
    if wrong := wrong_keys(puts, values, expected):
        life.report([("keys", f"after a key restore, {len(wrong)} keys are wrong, such as {wrong[0]}")])


def backups_of_earlier_clusters(life: Life) -> list[int]:
    """Returns the indexes of the restorable backups that have keys and another cluster ID."""
    return [
        number
        for number in restorable_backups(life)
        if number not in replayable_backups(life) and life.backups[number].keys
    ]


@step(PLAYBOOK, 1, lambda life: {"backup": backups_of_earlier_clusters(life), **only_if(life.is_calm)})
def restore_old_keys(life: Life, backup: str) -> None:
    """Restores keys from a backup that precedes a restore or a recovery."""
    source = life.backups[int(backup)]
    variables = {"restore_from": str(source.path), "restore_keys": "/orders/*"}
    # A cluster that was deployed again has not replaced the backup's, and needs the consent.
    if not play(life, "restore", {}, ["other_cluster_backup"], accept="later_writes_exist", **variables).succeeded:
        play(life, "restore", {}, accept="other_cluster_backup,later_writes_exist", **variables)
    for host, member in life.state.serving(life.ledger.cluster_id).items():
        if missing := source.keys - set(member["keys"]):
            life.report([("keys", f"after a key restore, {host} lacks {len(missing)} keys of the backup")])


@step(PLAYBOOK, 0.7, lambda life: {"survivor": reachable_hosts(life)}, changes=25, modes=("check",))
def recover(life: Life, survivor: str, **mode: str) -> None:
    play(life, "recover", mode, ["quorum_alive"], recover_from=survivor)


@step(PLAYBOOK, 0.6, lambda life: {"wipe": ["true", "false"]}, changes=12, modes=("check",))
def uninstall(life: Life, wipe: str, **mode: str) -> None:
    life.set_writing(False)
    play(life, "uninstall", mode, forget="etcd", **({"wipe_stale_data": wipe} if wipe == "true" else {}))


@step(INVENTORY, 1.5, lambda life: {"host": life.site.spares})
def add_host(life: Life, host: str) -> None:
    life.site.group = sorted([*life.site.group, host])


@step(INVENTORY, 1, lambda life: {"size": range(2, 99)})
def change_setting(life: Life, size: str) -> None:
    life.site.variables["settings"] = {**life.site.variables["settings"], "snapshot-count": int(size) * 10}


@step(INVENTORY, 0.7)
def toggle_corruption_check(life: Life) -> None:
    settings, flag = life.site.variables["settings"], "experimental-initial-corrupt-check"
    life.site.variables["settings"] = {**settings, flag: not settings.get(flag)}


@step(INVENTORY, 1, lambda life: {"job": JOBS})
def toggle_schedule(life: Life, job: str) -> None:
    life.site.variables[f"{job}_schedule"] = "" if life.site.variables[f"{job}_schedule"] else SCHEDULE


@step(INVENTORY)
def toggle_encryption(life: Life) -> None:
    life.site.set_recipients([] if life.site.recipients() else [life.site.key.recipient])


@step(INVENTORY, 3, lambda life: {"how": ["blank", "null", "missing"], **only_if(life.site.recipients())})
def lose_recipients(life: Life, how: str) -> None:
    """Empties or deletes `backup_recipients`, as if a lookup returned nothing or a variables file were not loaded."""
    life.site.has_lost_recipients = True
    if how == "missing":
        del life.site.variables["backup_recipients"]
    else:
        life.site.variables["backup_recipients"] = {"blank": "", "null": None}[how]


@step(INVENTORY, 0)
def set_quota(life: Life, mib: str) -> None:
    life.site.variables["settings"] = {**life.site.variables["settings"], "quota-backend-bytes": int(mib) * 2**20}


@step(OTHER, 0)
def fill_and_shrink(life: Life, mib: str) -> None:
    """Overwrites a key with 1 MiB `mib` times, and frees the space. A replay repeats all but the defragmentation."""
    host = serving_hosts(life)[0]
    put = "head -c 1M /dev/zero | {etcdctl} put /large"
    faults.run_as_etcd_root(life.site, host, life.password, f"for time in $(seq {mib}); do {put}; done")
    faults.write_right_value(life.site, host, life.password)
    faults.run_as_etcd_root(life.site, host, life.password, "{etcdctl} --command-timeout 30s defrag --cluster")
    life.changed()


@step(INVENTORY)
def change_password(life: Life) -> None:
    life.site.variables.update(root_password=life.site.new_password(), previous_root_password=life.password)


@step(INVENTORY, 0.4, lambda life: only_if(life.site.has_ca))
def lose_password(life: Life) -> None:
    life.site.variables["root_password"] = life.site.new_password()
    life.site.variables.pop("previous_root_password", None)


@step(INVENTORY, 0.4, lambda life: {"host": serving_hosts(life)})
def set_password_by_hand(life: Life, host: str) -> None:
    life.site.variables["root_password"] = password = life.site.new_password()
    faults.run_as_etcd_root(
        life.site, host, life.password, f"echo {password} | {{etcdctl}} user passwd root --interactive=false"
    )


@step(OTHER, 1.2)
def toggle_writes(life: Life) -> None:
    life.set_writing(not life.is_writing)


@step(OTHER, 12, lambda life: only_if(life.interrupted))
def resume(life: Life) -> None:
    command, life.interrupted = life.interrupted, None
    if command:
        Operator(life, waits=True).run_and_follow_advice(command)


@step(OTHER, 12, lambda life: {"lost_hosts": ["return", "stay", "stay"], **only_if(not life.is_calm)})
def repair(life: Life, lost_hosts: str = "stay") -> None:
    before, cluster_id = life.state, life.ledger.cluster_id
    Operator(life, waits=lost_hosts == "return").repair()
    # A restore may bring back the wrong value from a backup.
    if life.ledger.cluster_id == cluster_id:
        life.report(oracle.right_value_is_served(before, life.state, cluster_id))
