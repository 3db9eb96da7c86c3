# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role as it presents itself: a complete argument specification, and files where one looks for them."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from tests.support.fast_yaml import load_yaml
from tests.support.parsed_options import with_options

try:
    from ansible.template import trust_as_template
except ImportError:  # before 2.19 every text was one that may be expanded
    trust_as_template = str

ROLE = Path(__file__).resolve().parents[2] / "roles" / "etcd_cluster"
DEFAULTS = load_yaml((ROLE / "defaults" / "main.yml").read_text())
SPECS = load_yaml((ROLE / "meta" / "argument_specs.yml").read_text())["argument_specs"]
OPTIONS = {name: option for spec in SPECS.values() for name, option in spec.get("options", {}).items()}
ENTRY_POINTS = {
    "main": "deploy",
    "adopt": "adopt",
    "uninstall": "uninstall",
    "plan": "plan",
    "status": "status",
    "check": "check",
    "backup": "backup",
    "monitor": "monitor",
    "restart": "restart",
    "reboot": "reboot",
    "maintain": "maintain",
    "upgrade": "upgrade",
    "downgrade": "downgrade",
    "restore": "restore",
    "restore_keys": "restore_keys",
    "recover": "recover",
    "rotate_certificates": "rotate_certificates",
    "migrate_tls": "migrate_tls",
    "remove": "remove",
    "replace": "replace",
}
"""The playbook of each."""
INTERNAL_FILES = sorted((ROLE / "vars" / "main").glob("*.yml"))
INTERNAL = {name: value for path in INTERNAL_FILES for name, value in load_yaml(path.read_text()).items()}


def test_every_entry_point_is_specified_and_has_its_playbook():
    assert set(SPECS) == set(ENTRY_POINTS)
    for entry_point, playbook in ENTRY_POINTS.items():
        assert (ROLE / "tasks" / f"{entry_point}.yml").is_file()
        assert "quorum.etcd.etcd_cluster" in (ROLE.parents[1] / "playbooks" / f"{playbook}.yml").read_text()


@pytest.mark.parametrize("playbook", [*ENTRY_POINTS.values()])
def test_a_playbook_finds_its_group_and_pins_what_it_depends_on(playbook):
    """Ansible takes an empty group for a success, and a strategy of ansible.cfg for every play."""
    (play,) = load_yaml((ROLE.parents[1] / "playbooks" / f"{playbook}.yml").read_text())
    assert (play["hosts"], play["vars_files"]) == ("{{ etcd_cluster__play_hosts }}", ["common/vars.yml"])
    assert play["strategy"] == "ansible.builtin.linear"
    assert "serial" not in play


def files_of(*folders: str) -> list[Path]:
    return sorted(path for folder in folders for path in (ROLE / folder).rglob("*") if path.is_file())


def test_the_top_level_task_files_are_the_entry_points():
    assert {path.stem for path in (ROLE / "tasks").glob("*.yml")} == set(ENTRY_POINTS)


def test_a_nested_file_imports_by_an_absolute_path():
    """Under include_role, ansible-core 2.18 crashes on a path relative to tasks/ in an included file."""
    nested = (path for path in files_of("tasks") if path.parent.name != "tasks")
    imports = [
        (path, name) for path in nested for name in re.findall(r'import_tasks: (?:>-\s+|")?(.*)', path.read_text())
    ]
    assert imports
    assert [(path, name) for path, name in imports if not name.startswith("{{ role_path }}/tasks/")] == []


@pytest.mark.parametrize("path", files_of("defaults", "vars", "tasks"), ids=lambda path: str(path.relative_to(ROLE)))
def test_the_role_decides_nothing_in_a_program_of_jinja(path):
    """Decisions are made in the core, where a table tests them; a loop or an assignment in a template is a program."""
    assert "{%" not in path.read_text()


def test_a_variable_stands_in_one_file():
    names = [name for path in INTERNAL_FILES for name in load_yaml(path.read_text())]
    assert len(names) == len(set(names))


@pytest.mark.parametrize("name", [*DEFAULTS, *INTERNAL])
def test_a_variable_carries_the_roles_name(name):
    assert name.startswith("etcd_cluster__" if name in INTERNAL else "etcd_cluster_")


# -- where a member is -------------------------------------------------------------------------------------------------

IPV4, IPV6 = {"default_ipv4": {"address": "10.0.0.9"}}, {"default_ipv6": {"address": "2001:db8::9", "scope": "global"}}
NO_IPV4: dict[str, dict[str, str]] = {"default_ipv4": {}}
LINK_LOCAL = {"default_ipv6": {"address": "fe80::9", "scope": "link"}}
NOT_GATHERED = "facts are not gathered"


def rendered(expression: str, ansible_host: str | None, facts: dict | str, **variables: object) -> Any:
    """What an expression of the role is on a host with these facts."""
    host = {"inventory_hostname": "n1", "inventory_dir": "/inventory", "playbook_dir": "/playbooks"}
    known = {"ansible_facts": {} if facts == NOT_GATHERED else facts}
    named = {} if ansible_host is None else {"ansible_host": ansible_host}
    everything = {**DEFAULTS, **INTERNAL, **host, **known, **named, **variables}
    return Templar(loader=DataLoader(), variables=with_options(trusted(everything))).template(trusted(expression))


def trusted(value: Any) -> Any:
    """The same with every text marked as one that Ansible may expand, as those of a role's files are."""
    if isinstance(value, dict):
        return {key: trusted(one) for key, one in value.items()}
    if isinstance(value, list):
        return [trusted(one) for one in value]
    return trust_as_template(value) if isinstance(value, str) else value


@pytest.mark.parametrize(
    ("ansible_host", "facts", "address"),
    [
        ("10.0.0.1", NOT_GATHERED, "10.0.0.1"),
        ("10.0.0.1", IPV4, "10.0.0.1"),
        ("2001:db8::1", IPV4, "2001:db8::1"),
        ("[2001:db8::1]", NOT_GATHERED, "2001:db8::1"),
        # names
        ("n1.example.org", NOT_GATHERED, ""),
        ("n1.example.org", IPV4, "10.0.0.9"),
        ("n1.example.org", {**IPV4, **IPV6}, "10.0.0.9"),
        ("n1.example.org", {**NO_IPV4, **IPV6}, "2001:db8::9"),
        ("n1.example.org", IPV6, "2001:db8::9"),
        ("n1.example.org", {**NO_IPV4, **LINK_LOCAL}, ""),
        ("container-name", IPV4, "10.0.0.9"),
        ("127.example.org", IPV4, "10.0.0.9"),
        ("10.0.0.1.example.org", IPV4, "10.0.0.9"),
        (None, IPV4, "10.0.0.9"),
        # addresses that other hosts cannot use, as of a forwarded port
        ("127.0.0.1", NOT_GATHERED, ""),
        ("127.0.0.1", IPV4, "10.0.0.9"),
        ("127.0.1.1", IPV4, "10.0.0.9"),
        ("::1", IPV4, "10.0.0.9"),
        ("fe80::1", IPV6, "2001:db8::9"),
        ("fe80::1%eth0", IPV4, "10.0.0.9"),
        ("FE80::1", IPV4, "10.0.0.9"),
    ],
)
def test_the_address_of_a_host_is_what_ansible_connects_to_or_the_default_one(ansible_host, facts, address):
    assert rendered(DEFAULTS["etcd_cluster_address"], ansible_host, facts) == address


def test_a_host_that_is_called_by_its_address_has_it():
    assert rendered(DEFAULTS["etcd_cluster_address"], None, IPV4, inventory_hostname="10.0.0.1") == "10.0.0.1"


@pytest.mark.parametrize(
    ("ansible_host", "peer", "clients"),
    [
        ("10.0.0.1", "https://10.0.0.1:2380", ["https://10.0.0.1:2379", "https://127.0.0.1:2379"]),
        ("2001:db8::1", "https://[2001:db8::1]:2380", ["https://[2001:db8::1]:2379", "https://[::1]:2379"]),
    ],
)
def test_a_member_listens_at_the_address_and_at_loopback_of_the_same_family(ansible_host, peer, clients):
    assert rendered(DEFAULTS["etcd_cluster_listen_peer_urls"], ansible_host, NOT_GATHERED) == [peer]
    assert rendered(DEFAULTS["etcd_cluster_listen_client_urls"], ansible_host, NOT_GATHERED) == clients
