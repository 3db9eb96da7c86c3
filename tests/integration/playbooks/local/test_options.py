# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's variables as Ansible delivers them: from an INI inventory, extra variables and a vault."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.support.ansible_playbook import PROGRAM, ansible_environment
from tests.support.parsed_options import LOCAL_PORTS

ROLE = "quorum.etcd.etcd_cluster"
PASSWORD = " sesame of the vault"


def parse(result, entry_point="main", **variables):
    """Tasks that parse the variables and save the options to the file `result`."""
    role = {"name": ROLE, "tasks_from": "phases/options.yml", "public": True}
    content = "{{ etcd_cluster__options | to_json }}"
    tasks = [{"include_role": role}, {"copy": {"dest": "{{ playbook_dir }}/" + result, "content": content}}]
    return {"block": tasks, "vars": {"etcd_cluster__entry_point": entry_point, **variables}}


def play(folder, host, tasks, *arguments, exit_code=0):
    (folder / "hosts.ini").write_text(f"[etcd]\nn1 {host}\n")
    (folder / "play.yml").write_text(yaml.safe_dump([{"hosts": "etcd", "gather_facts": False, "tasks": tasks}]))
    program = os.environ.get(PROGRAM) or Path(sys.executable).with_name("ansible-playbook")
    done = subprocess.run(
        [program, "-vvv", "-clocal", "-ihosts.ini", "play.yml", "-eetcd_cluster_config_dir=/srv/no-etcd", *arguments],
        cwd=folder,
        env={**os.environ, **ansible_environment(folder), "ANSIBLE_STDOUT_CALLBACK": "default"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert done.returncode == exit_code, done.stdout[-3000:]
    return done.stdout


def test_two_uses_of_the_role_get_their_own_typed_values_and_show_no_secret(tmp_path):
    vaulted = VaultLib().encrypt(PASSWORD, VaultSecret(b"key")).decode()
    (tmp_path / "key").write_text("key")
    (tmp_path / "vars.yml").write_text(
        f"etcd_cluster_root_password: !vault {json.dumps(vaulted)}\n"
        "etcd_cluster_ca_cert: !unsafe '{{ 1 + 1 }}'\netcd_cluster_restore_again: 2026-12-18\n"
    )
    tasks = [
        parse("first", etcd_cluster_address="192.0.2.1"),
        parse(
            "second", etcd_cluster_address="192.0.2.2", etcd_cluster__overrides={"peer_port": 81, "wal_dir": "/srv/wal"}
        ),
        {"assert": {"that": f"etcd_cluster__root_password | length == {len(PASSWORD)}"}},
    ]
    extra = "etcd_cluster_members=a,b etcd_cluster_peer_port=' 80' etcd_cluster_backup_dir=b etcd_cluster_waldir=/x"
    host = "etcd_cluster_tls=y etcd_cluster_keep_old_ca=y etcd_cluster_monitoring_dir=~/m"
    ports = " ".join(f"{name}={port}" for name, port in LOCAL_PORTS.items())
    output = play(tmp_path, f"{host} {ports}", tasks, "-e", extra, "-e@vars.yml", "--vault-password-file=key")
    first, second = (json.loads((tmp_path / name).read_text()) for name in ("first", "second"))
    expected = {
        "listen_peer_urls": ["https://192.0.2.1:80"],
        "members": ["a", "b"],
        "keep_old_ca": True,
        "backup_dir": str(tmp_path / "b"),
        "monitoring_dir": str(Path.home() / "m"),
        "peer_ca_cert": "{{ 1 + 1 }}",
        "restore_again": "2026-12-18",
    }
    assert {name: first[name] for name in expected} == expected
    assert first["evaluated"]["etcd_cluster__unit_mark"] != second["evaluated"]["etcd_cluster__unit_mark"]
    assert second["listen_peer_urls"] == ["https://192.0.2.2:81"]
    assert PASSWORD not in output + json.dumps(first)
    assert "etcd_cluster_wal_dir?" in output


@pytest.mark.expensive
def test_a_numeric_password_is_refused_and_not_shown(tmp_path):
    host = "etcd_cluster_address=127.0.0.1 etcd_cluster_root_password=918273645"
    output = play(tmp_path, host, [parse("options")], exit_code=2)
    assert "etcd_cluster_root_password" in output
    assert "918273645" not in output


@pytest.mark.expensive
@pytest.mark.parametrize(
    "fault",
    ["ansible_connection=ssh ansible_ssh_executable={exe}", "ansible_become_user=nobody ansible_become_exe={exe}"],
)
def test_monitor_needs_neither_the_host_nor_the_variables_of_a_deploy(tmp_path, fault):
    failing = tmp_path / "fail"
    failing.write_text("#!/bin/sh\nexit 255\n")
    failing.chmod(0o755)
    host = f"ansible_host=192.0.2.1 etcd_cluster_preset=fast etcd_cluster_certificates=no {fault.format(exe=failing)}"
    tasks = [{"include_role": {"name": ROLE, "tasks_from": "monitor"}}]
    play(tmp_path, host, tasks, "-eetcd_cluster_metrics_urls=http://0.0.0.0:2381/")
    assert "192.0.2.1:2381" in (tmp_path / "etcd-monitoring/targets-etcd.json").read_text()


@pytest.mark.etcd(size=2)
def test_no_etcd_with_another_data_directory_is_discovered(etcd_cluster, tmp_path):
    """Without the role's default ports, only the data directory rules out the other etcd processes of this machine."""
    variables = {
        "etcd_cluster_tls": "y",
        "etcd_cluster_data_dir": str(tmp_path / "data"),
        "etcd_cluster_root_password": "",
        "etcd_cluster_previous_root_password": "",
        "etcd_cluster_ca_passphrase": "",
    }
    tasks = [
        {"quorum.etcd.role_options": {"entry_point": "status"}, "register": "options", "vars": variables},
        {"copy": {"dest": str(tmp_path / "options"), "content": "{{ options | to_json }}"}},
    ]
    play(tmp_path, "", tasks)
    options = json.loads((tmp_path / "options").read_text())
    assert options["tls"] is True
    assert options["instance"] == {}


def test_an_unknown_variable_that_would_keep_the_old_cas_stops_a_rotation(tmp_path):
    host = "etcd_cluster_address=127.0.0.1 etcd_cluster_rotate_ca=true etcd_cluster_keep_old_authorities=true"
    ports = " ".join(f"{name}={port}" for name, port in LOCAL_PORTS.items())
    output = play(tmp_path, f"{host} {ports}", [parse("options", "rotate_certificates")], exit_code=2)
    assert "misspelled_variable" in output
    assert not (tmp_path / "options").exists()
