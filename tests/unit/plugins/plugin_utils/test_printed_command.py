# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that undoes a deletion, as a shell and Ansible's own parsers read it."""

import json
import os
import shlex
import subprocess
from types import SimpleNamespace
from unittest import mock

import pytest
from ansible import context
from ansible.cli.playbook import PlaybookCLI
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.utils.context_objects import CLIArgs
from ansible.utils.vars import load_extra_vars
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Pattern, exact_pattern
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.parser import SECRETS
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import PREFIX
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.deletions import deletions_text
from ansible_collections.quorum.etcd.plugins.plugin_utils._role_variables import RoleVariables

from tests.unit.plugins.module_utils._core.role.data.test_deletions import DELETION, commands_in, found
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.variables.table import ROWS

PLAYBOOK = "quorum.etcd.restore_keys"
UNDO = {f"{PREFIX}restore_from": "/a.db", f"{PREFIX}restore_until": "14", f"{PREFIX}restore_keys": ["/orders/*"]}
AWKWARD_KEYS = [
    *(b"{{ 6 * 7 }}", b"{% raw %}", b"{# a #}", b"#jinja2:", b"$(echo a)", b"`echo a`", b"$HOME", b"~", b"~/a", b"!!"),
    *(b"a b=c", b"a,b", b" ", b"a\n", b"'", b'"', b'["a"]', b"[]", b"@file", b"--check", b"*", b"\\", b"\\*", b"\\x41"),
    *(b"010", b"1.10", b"true", b"None", b"null", b"\xff\x00", "é\u202e😀".encode(), bytes(range(256))),
]


def started_with(*arguments):
    """Returns what Ansible and the role make of the arguments of ansible-playbook."""
    cli = PlaybookCLI(["ansible-playbook", *arguments])
    cli.init_parser()
    options = CLIArgs.from_options(cli.post_process_args(cli.parser.parse_args(arguments)))
    loader = DataLoader()
    with mock.patch.object(context, "CLIARGS", options), mock.patch.object(
        load_extra_vars, "extra_vars", {}, create=True
    ):
        extra = load_extra_vars(loader)
        variables = RoleVariables(extra, Templar(loader=loader, variables=extra), loader)
        parsed = variables.parse("")
        return SimpleNamespace(
            options={**options, "extra_vars": ()},
            values=parsed.values,
            requests_plaintext=variables.requests_plaintext(),
            command_line=variables.command_line(parsed.values),
            whole_command_line=variables.command_line(parsed.values, is_whole=True),
        )


def plan_of(run, path="/a.db", **group):
    state = Run("restore", restore_from=path, command_line=run.command_line).context()
    return deletions_text(state, found({**DELETION, **group}))


def pasted(plan):
    """Returns the run that the plan's command starts in a shell."""
    (command,) = commands_in(plan)
    assert command.isprintable()
    words = subprocess.run(["sh", "-c", f"printf '%s\\0' {command}"], capture_output=True, check=True).stdout
    return started_with(*map(os.fsdecode, words.split(b"\0")[1:-1]))


@pytest.mark.parametrize("key", AWKWARD_KEYS, ids=lambda key: exact_pattern(key[:12]))
@pytest.mark.parametrize("wildcard", ["", "*"])
def test_one_pattern_arrives_unchanged(key, wildcard):
    run = pasted(plan_of(started_with(PLAYBOOK), patterns=[exact_pattern(key) + wildcard]))
    assert run.values == {**UNDO, f"{PREFIX}restore_keys": [exact_pattern(key) + wildcard]}
    pattern = Pattern(*run.values[f"{PREFIX}restore_keys"])
    assert (pattern.matches(key), pattern.matches(key + b"x")) == (True, bool(wildcard))


@pytest.mark.parametrize(
    "patterns", [["*"], [exact_pattern(bytes([byte])) for byte in range(256)], [*map(exact_pattern, AWKWARD_KEYS)]]
)
def test_a_list_of_patterns_arrives_unchanged(patterns):
    assert pasted(plan_of(started_with(PLAYBOOK), patterns=patterns)).values[f"{PREFIX}restore_keys"] == patterns


@pytest.mark.parametrize("path", ["/my backups/a.db", '/it\'s/"a".db', "/a=b\\n.db", "/é/$HOME/😀.db"])
def test_the_path_of_the_backup_arrives_unchanged(path):
    assert pasted(plan_of(started_with(PLAYBOOK), path)).values[f"{PREFIX}restore_from"] == path


@pytest.mark.parametrize(
    "arguments",
    [
        "-i 'my hosts.yml' -i h1,h2, -l 'etcd:!h4'",
        "-u admin --private-key /keys/id -c local -k",
        "-b --become-method su --become-user etcd -K",
        "--vault-id a@prompt --vault-id b@/keys/b --vault-password-file /keys/vault",
        "--ask-vault-pass --become-password-file /keys/sudo --connection-password-file /keys/ssh",
        "-t etcd --skip-tags slow",
        "--user=-admin",
    ],
)
def test_the_hosts_are_reached_as_before_but_not_in_check_mode(arguments):
    given = [*shlex.split(arguments), "site.yml"]
    assert pasted(plan_of(started_with("--check", "--diff", *given))).options == started_with(*given).options


def test_the_defaults_of_ansible_are_not_printed():
    run = started_with("-i", "/hosts.yml", "-C", PLAYBOOK)
    assert run.command_line == {"arguments": ["-i", "/hosts.yml", PLAYBOOK], "omitted": []}


@pytest.mark.parametrize(
    "assignment",
    [
        *("forget=etcd", "accept=keys_differ", "restore_again=label", "wipe_stale_data=true"),
        *("restore_from=/b.db", "restore_until=end", "restore_keys=/b", "wait_timeout=invalid"),
    ],
)
def test_consents_the_earlier_selection_and_invalid_values_are_dropped(assignment):
    run = started_with(PLAYBOOK, "-e", PREFIX + assignment)
    assert plan_of(run) == plan_of(started_with(PLAYBOOK))


@pytest.mark.parametrize("value", ["", "{{ [] }}"])
def test_lost_recipients_do_not_become_a_request_for_plaintext(value):
    run = started_with(PLAYBOOK, "-e", json.dumps({f"{PREFIX}backup_recipients": value}))
    assert (run.requests_plaintext, pasted(plan_of(run)).requests_plaintext) == (False, False)


@pytest.mark.parametrize("name", [*SECRETS, f"{PREFIX}backup_offsite_command", "ansible_become_password", "token"])
def test_a_variable_that_may_be_secret_is_only_named(name):
    for text in (f"{PREFIX}name=orders {name}=hunter2", json.dumps({f"{PREFIX}name": "orders", name: "hunter2"})):
        plan = plan_of(started_with(PLAYBOOK, "-e", text))
        assert ("hunter2" in plan, name in plan) == (False, True)
        assert pasted(plan).values == {**UNDO, f"{PREFIX}name": "orders"}


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("clients", [{"name": "app", "password": "HUNTER2"}]),
        ("backup_host_offsite_command", ["upload", "HUNTER2"]),
        ("backup_identity", "AGE-SECRET-KEY-1HUNTER2"),
        ("mirror", "https://user:HUNTER2@mirror.invalid"),
    ],
)
def test_a_secret_within_another_variable_is_not_printed(name, value):
    assert "HUNTER2" not in plan_of(started_with(PLAYBOOK, "-e", json.dumps({PREFIX + name: value})))


def test_every_repeated_variable_keeps_its_value():
    run = started_with(PLAYBOOK, "-e", json.dumps({PREFIX + name: row[0] for name, row in ROWS.items()}))
    repeated = pasted(plan_of(run)).values
    assert repeated == {**{name: run.values[name] for name in repeated}, **UNDO}
    assert {PREFIX + name for name in ("name", "service", "tls", "endpoints", "backup_identity")} <= set(repeated)


def test_a_file_is_repeated_by_name_and_overridden_as_before(tmp_path):
    file = tmp_path / "my variables.json"
    content = {"root_password": "hunter2", "name": "orders", "service": "old", "restore_until": "end"}
    file.write_text(json.dumps({PREFIX + name: value for name, value in content.items()}))
    run = started_with(PLAYBOOK, "-e", f"@{file}", "-e", f"{PREFIX}service=new")
    plan = plan_of(run)
    assert ("hunter2" in plan, run.command_line["omitted"]) == (False, [])
    assert pasted(plan).values == {**UNDO, f"{PREFIX}name": "orders", f"{PREFIX}service": "new"}


@pytest.mark.parametrize("flag", ["--ssh-common-args", "--ssh-extra-args"])
def test_ssh_arguments_are_only_named(flag):
    run = started_with(PLAYBOOK, f"{flag}=-o ProxyCommand='sshpass -p hunter2 ssh bastion'")
    assert ("hunter2" in plan_of(run), run.command_line["omitted"]) == (False, [flag])


@pytest.mark.parametrize(
    "playbook", ["quorum.etcd.restore", "/c/ansible_collections/quorum/etcd/playbooks/restore.yml"]
)
def test_a_whole_restore_prints_the_commands_of_restore_keys(playbook):
    assert started_with(playbook).command_line == started_with(PLAYBOOK).command_line


def test_a_whole_restore_keeps_its_playbook_and_only_names_the_variables_of_a_deployment():
    variables = f"{PREFIX}mirror=https://user:hunter2@mirror.invalid {PREFIX}forget=etcd {PREFIX}backup_identity=/key"
    assert started_with("-i", "/hosts.yml", "quorum.etcd.restore", "-e", variables).whole_command_line == {
        "arguments": ["-i", "/hosts.yml", "quorum.etcd.restore", "-e", f"{PREFIX}backup_identity=/key"],
        "omitted": [f"{PREFIX}mirror"],
    }
