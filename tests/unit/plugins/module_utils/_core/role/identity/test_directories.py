# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CA and backup directories of a cluster, for real inventories in a temporary directory."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.backups import backups_on
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.directories import (
    backup_warnings,
    check_ca_directory,
    directory_name,
)
from ansible_collections.quorum.etcd.plugins.plugin_utils._inventory_paths import inventory_paths
from ansible_collections.quorum.etcd.plugins.plugin_utils._survey import survey

from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, member

OURS, THEIRS = (trustme.CA().cert_pem.bytes().decode() for _ in range(2))
INVENTORY = "etcd:\n  hosts:\n    other:\n"
SPELLINGS = ["inventory/prod", "inventory/prod/hosts.yml", "current", "current/hosts.yml", "link.yml"]
SHARED, OWN = "inventory/etcd-{}/etcd", "inventory/etcd-{}/etcd@prod"


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write("inventory/prod/hosts.yml")
    Path("current").symlink_to("inventory/prod")
    Path("link.yml").symlink_to("inventory/prod/hosts.yml")


def write(path, text=INVENTORY):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)


def store(place, ca="", backup_of=0, day=1, extension=".db"):
    """Members 1 to 3 belong to the cluster."""
    if ca:
        write(f"{place.format('ca')}/ca.crt", ca)
    if backup_of:
        record = dict.fromkeys(("revision", "hash", "cluster_id", "member"))
        record.update(sha256="", size=0, taken_at=f"2026-01-0{day}T00:00:00Z", members=[member(backup_of)])
        write(f"{place.format('backups')}/{backup_of}{extension}", "")
        write(f"{place.format('backups')}/{backup_of}{extension}.json", json.dumps(record))


def run_with(source="inventory/prod", trusted="", entry_point="main", unit_name="etcd", **given):
    """The first host is new, so only the others have a unit and trust a CA."""
    source = Path(source).absolute()
    file = source / "hosts.yml" if source.is_dir() else source
    name = given.get("name", "etcd")
    paths = inventory_paths(file.parent, [source], name)
    defaults = {"ca_dir": paths["ca"], "backup_dir": f"{paths['files']}/etcd-backups/{name}", "neighbors": []}
    run = Run(entry_point, **{**defaults, **given}, explicit=list(given))
    hostvars = {host: {"inventory_file": str(file), "inventory_hostname": host} for host in HOSTS}
    variables = {**run.variables, "hostvars": hostvars, "ansible_inventory_sources": [str(source), "extra,"]}
    for host in HOSTS:
        options = run.of[host]["options"]
        options["own"] = {"trusted": {"ca": {"text": trusted}}} if host != "h1" else {}
        options["unit_name"] = unit_name if host != "h1" else ""
        options["survey"] = survey(options, variables, inventory_paths(file.parent, [source], directory_name(options)))
    return run.context()


def directories(run):
    (found,) = {(one.options["ca_dir"], one.options["backup_dir"]) for one in run.everywhere}
    return [os.path.relpath(os.path.realpath(path)) for path in found]


def both(place):
    return [place.format("ca"), place.format("backups")]


def verdict(run):
    """The code of the refusal, or the number of warnings."""
    found = check_ca_directory(run.options, run.options_of.values())
    return len(found) if isinstance(found, list) else found.code


@pytest.mark.parametrize("has_sibling", [False, True])
@pytest.mark.parametrize("first", SPELLINGS)
def test_every_spelling_finds_what_another_has_created(first, has_sibling):
    if has_sibling:
        write("inventory/staging/hosts.yml")
        store(SHARED, THEIRS, backup_of=9)
    created = directories(run_with(first))
    assert not any(map(os.path.exists, created))
    store(created[0].replace("etcd-ca", "etcd-{}"), OURS, backup_of=2)
    for source in SPELLINGS:
        run = run_with(source, OURS)
        assert (directories(run), verdict(run), backup_warnings(run.options)) == (created, 0, [])


@pytest.mark.parametrize("source", SPELLINGS)
@pytest.mark.parametrize(("trusted", "entry_point"), [(OURS, "main"), ("", "restore")], ids=["running", "reinstalled"])
def test_an_existing_cluster_keeps_its_directories_beside_a_sibling(source, trusted, entry_point):
    write("inventory/staging/hosts.yml")
    store(SHARED, OURS, backup_of=2)
    assert directories(run_with(source, trusted, entry_point)) == both(SHARED)


@pytest.mark.parametrize(
    ("file", "text", "place"),
    [
        ("staging.yml", INVENTORY, OWN),
        ("staging", "[etcd]\nother\n", OWN),
        ("staging.json", '{"etcd": {"hosts": {"other": {}}}}', OWN),
        ("staging.yml", f"{INVENTORY}  vars:\n    etcd_cluster_name: staging\n", SHARED),
        ("larger.yml", f"{INVENTORY}    h1:\n", SHARED),
        ("compose.yml", "services:\n  etcd:\n    image: etcd\n", SHARED),
    ],
)
def test_a_new_cluster_avoids_the_directories_of_a_sibling_file_with_its_name(file, text, place):
    write("inventory/prod.yml")
    write(f"inventory/{file}", text)
    store(SHARED, THEIRS, backup_of=9)
    run = run_with("inventory/prod.yml")
    assert (directories(run), verdict(run)) == (both(place), int(place == OWN))


def test_a_second_cluster_on_the_hosts_has_its_own_directories():
    store(SHARED, OURS, backup_of=9)
    assert directories(run_with(service="events", neighbors=[instance()])) == both(f"{OWN}-events")
    assert directories(run_with(service="events")) == both(SHARED)


def test_a_shared_backup_directory_is_left():
    write("inventory/staging/hosts.yml")
    store(SHARED, OURS, backup_of=1)
    store(SHARED, backup_of=9)
    run = run_with(trusted=OURS)
    assert (directories(run), len(backup_warnings(run.options))) == ([SHARED.format("ca"), OWN.format("backups")], 1)


@pytest.mark.parametrize("extension", [".db", ".db.age"])
def test_backups_continue_beside_the_newest(extension):
    store(SHARED, backup_of=1, day=2, extension=extension)
    store("inventory/prod/etcd-{}/etcd", backup_of=1)
    assert directories(run_with("inventory/prod/hosts.yml"))[1] == SHARED.format("backups")


@pytest.mark.parametrize("differs", [False, True])
def test_different_copies_of_the_cas_are_not_guessed(differs):
    store(SHARED, OURS)
    store("inventory/prod/etcd-{}/etcd", OURS + THEIRS * differs)
    assert verdict(run_with(trusted=OURS)) == ("ambiguous_identity" if differs else 0)


def test_a_restore_on_unknown_hosts_needs_the_variable_beside_a_sibling():
    write("inventory/staging/hosts.yml")
    store(SHARED, OURS, backup_of=9)
    assert verdict(run_with(entry_point="restore")) == "ambiguous_identity"
    run = run_with(entry_point="restore", ca_dir="/ca")
    assert (verdict(run), run.options["ca_dir"]) == (0, "/ca")


@pytest.mark.parametrize(
    ("saved", "counts"), [(member(1, id="b1"), True), (member(9, id="a1"), True), (member(9), False)]
)
def test_the_newest_backup_on_a_host_must_have_its_member(saved, counts):
    newest = {"taken_at": "2026-01-01T00:00:00Z", "size": 1, "members": [saved]}
    (found,) = backups_on(
        {"host": Run().host(), "backups": {"active": True, "late": False, "error": None, "newest": newest}}
    )
    assert bool(found.taken_at) is counts


@pytest.mark.parametrize("suffix", ["", "@prod"])
@pytest.mark.parametrize("trusted", [OURS, ""], ids=["running", "reinstalled"])
@pytest.mark.parametrize("given", ["caf\u00e9", "cafe\u0301"], ids=ascii)
@pytest.mark.parametrize("stored", ["caf\u00e9", "cafe\u0301"], ids=ascii)
def test_directories_are_found_with_composed_and_decomposed_accents(stored, given, trusted, suffix):
    place = f"inventory/etcd-{{}}/{stored}{suffix}"
    store(place, OURS)
    Path(place.format("backups")).mkdir(parents=True)
    assert all(map(os.path.samefile, directories(run_with(trusted=trusted, name=given)), both(place)))


def test_a_sibling_with_composed_accents_has_the_same_name():
    write("inventory/staging/hosts.yml", f"{INVENTORY}  vars:\n    etcd_cluster_name: caf\u00e9\n")
    assert directories(run_with(name="cafe\u0301")) == both("inventory/etcd-{}/cafe\u0301@prod")


@pytest.mark.parametrize(
    ("entry_point", "unit_name", "given", "name"),
    [
        ("backup", "orders", {}, "orders"),
        ("status", "orders", {}, "orders"),
        ("backup", "orders", {"name": "etcd"}, "etcd"),
        # It is refused, or renames the cluster.
        ("main", "orders", {}, "etcd"),
        ("backup", "", {}, "etcd"),
        ("backup", "../orders", {}, "etcd"),
        ("backup", "..", {}, "etcd"),
    ],
)
def test_a_run_without_the_name_uses_the_directories_of_the_deployed_name(entry_point, unit_name, given, name):
    run = run_with(entry_point=entry_point, unit_name=unit_name, **given)
    assert directories(run) == both("inventory/etcd-{}/" + name)


@pytest.mark.parametrize(("backup_of", "name"), [(2, "etcd"), (9, "orders")], ids=["own", "another cluster's"])
def test_a_run_without_the_name_continues_its_backups_under_the_default_name(backup_of, name):
    store(SHARED, backup_of=backup_of)
    assert directories(run_with(entry_point="backup", unit_name="orders"))[1] == f"inventory/etcd-backups/{name}"


@pytest.mark.parametrize("backup_of", [0, 2, 9], ids=["no backups", "own", "another cluster's"])
def test_a_second_cluster_on_the_hosts_has_the_same_directories_without_its_name(backup_of):
    store("inventory/etcd-{}/orders", backup_of=backup_of)
    given = {"entry_point": "backup", "unit_name": "orders", "service": "events", "neighbors": [instance()]}
    assert directories(run_with(**given)) == directories(run_with(**given, name="orders"))


def test_backups_in_the_selected_directory_cause_no_warning():
    write("inventory/staging/hosts.yml")
    store(SHARED, backup_of=1)
    assert backup_warnings(run_with().options) == []
