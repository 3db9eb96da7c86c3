# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bad input gets the one error of its own kind: each variable of the role, wrong values of it, and what is said."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import VARIABLES

from tests.support.fast_yaml import load_yaml
from tools import ansible_startup

ROOT = Path(__file__).resolve().parents[2]
ROLE = ROOT / "roles" / "etcd_cluster"
SPECS = load_yaml((ROLE / "meta" / "argument_specs.yml").read_text())["argument_specs"]
OPTIONS = {name: option for spec in SPECS.values() for name, option in spec.get("options", {}).items()}
RELEASE = "etcd_cluster_upgrade_to"


@pytest.fixture(scope="module")
def complaints() -> Iterator[Callable[..., list[str]]]:
    """What Ansible and the role say of variables before any host is touched."""
    with ansible_startup.shared_cache(), subprocess.Popen(
        [sys.executable, "-m", "tests.support.role_options"],
        cwd=ROOT,
        env={
            **os.environ,
            **ansible_startup.environment(),
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".cache" / "collections"),
        },
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        asked, said = process.stdin, process.stdout
        assert asked is not None
        assert said is not None

        def ask(**variables: Any) -> list[str]:
            print(json.dumps(variables), file=asked, flush=True)
            answer = said.readline()
            assert answer, "the process ended; its error is in the output"
            return json.loads(answer)

        yield ask
        asked.close()


GIVEN = {"etcd_cluster_certificates": "given"}
NO_PORT = "It must be a port, from 1 to 65535"
NO_SECONDS = "It must be a whole number of seconds, 1 or more"
NO_DAYS = "It must be a whole number of days"
NO_DIRECTORY = "It must be an absolute path"
OF_THE_SYSTEM = "This is a system directory"
NO_ADDRESS = "It must be an IP address or a host name, without scheme and port"
NO_INTEGER = "unable to convert to int|cannot be converted to an int"
NO_BOOLEAN = "unable to convert to bool|is not a valid boolean"

# Variable: wrong values of it, and what is said. A dictionary of variables says what else is set.
TABLE: dict[str, list[tuple[Any, str]]] = {
    "etcd_cluster_group": [
        ("etdc", "This host is not in the group etdc.*or set etcd_cluster_group"),
        ("", "This host is not in the group"),
    ],
    "etcd_cluster_name": [
        ("", "etcd_cluster_name is empty. It must be a name"),
        ("a/b", "etcd_cluster_name is 'a/b'. It must be a name"),
        ("..", "It must be a name"),
        ('a"b', "It must be a name"),
        ("x" * 57, "at most 56 characters"),
    ],
    "etcd_cluster_recover_from": [(8, "etcd_cluster_recover_from is 8. It must be text")],
    "etcd_cluster_member_name": [
        ("", "etcd_cluster_member_name is empty. It must be a name"),
        ("n1,n2", "etcd_cluster_member_name is 'n1,n2'. It must be a name without spaces, commas"),
        ("n=1", "It must be a name without spaces"),
        ("n 1", "It must be a name without spaces"),
    ],
    "etcd_cluster_network": [
        (value, "It must be a subnet, such as 10.0.0.0/24, or the name of an interface")
        for value in ("10.0.0.1", "10.0.0", "fd00::1", "10.0.0.0/33", "eth0,eth1", "eth 1", "x" * 16)
    ],
    "etcd_cluster_address": [
        ("", "the host has no IPv4 or IPv6 default route"),
        ("https://10.0.0.1", f"etcd_cluster_address is 'https://10.0.0.1'. {NO_ADDRESS}"),
        ("10.0.0.1:2380", NO_ADDRESS),
        ("10.0.0.300", NO_ADDRESS),
        ("0.0.0.0", NO_ADDRESS),  # noqa: S104 - an address to listen on, which is refused here
        ("a b", NO_ADDRESS),
    ],
    "etcd_cluster_peer_port": [
        (0, f"etcd_cluster_peer_port is 0. {NO_PORT}"),
        (65536, NO_PORT),
        ("https", NO_INTEGER),
    ],
    "etcd_cluster_client_port": [
        (-1, f"etcd_cluster_client_port is -1. {NO_PORT}"),
        (99999, NO_PORT),
        ("", NO_INTEGER),
    ],
    "etcd_cluster_peer_urls": [
        ([], "etcd_cluster_peer_urls is empty. List at least one"),
        (["10.0.0.1:2380"], "etcd_cluster_peer_urls has '10.0.0.1:2380'. It has no scheme"),
        (["https://10.0.0.1"], "It has no port"),
        (["https://10.0.0.1:99999"], "The port '99999' is not a number from 1 to 65535"),
        (["https://0.0.0.0:2380"], "is a wildcard listen address"),
        (["https://10.0.0.1:2380", "https://10.0.0.1:2380"], "twice. Remove the duplicate"),
        (["ftp://10.0.0.1:2380"], "The scheme is 'ftp'"),
        (["http://10.0.0.1:2380"], "Without TLS, anyone on the network can read"),
        ({"a": 1}, "cannot be converted to a list|unable to convert to list"),
    ],
    "etcd_cluster_client_urls": [
        ([], "etcd_cluster_client_urls is empty"),
        (["n1:2379"], "etcd_cluster_client_urls has 'n1:2379'. It has no scheme"),
        (["https://n1:2379/path"], "unexpected text '/path' after the port"),
    ],
    "etcd_cluster_listen_peer_urls": [
        (["https://n1:2380"], "'n1' is a host name, but etcd listens only on IP addresses; use one of"),
        (["https://10.0.0.1:0"], "The port '0' is not a number"),
        ([], "etcd_cluster_listen_peer_urls is empty"),
    ],
    "etcd_cluster_listen_client_urls": [
        (["https://n1:2379"], "'n1' is a host name"),
        (["0.0.0.0:2379"], "It has no scheme"),
        (["http://0.0.0.0:2379"], "Without TLS, anyone on the network can read"),
        ([], "etcd_cluster_listen_client_urls is empty"),
    ],
    "etcd_cluster_metrics_urls": [
        (["http://n1:2381"], "'n1' is a host name"),
        (["http://0.0.0.0"], "It has no port"),
    ],
    "etcd_cluster_endpoints": [
        (["10.0.0.9"], "etcd_cluster_endpoints has '10.0.0.9'. It has no port"),
        (["https://10.0.0.9"], "It has no port"),
    ],
    "etcd_cluster_clients": [
        ([{"name": "app", "dest": "/etc/app"}], "Correct hosts of client app"),
        ([{"name": "app", "hosts": "aps", "dest": "/etc/app"}], "neither a group nor a host"),
    ],
    "etcd_cluster_pause_rotation": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_before_reboot_tasks": [("missing.yml", "no such file on the controller")],
    "etcd_cluster_after_reboot_tasks": [("missing.yml", "no such file on the controller")],
    "etcd_cluster_reboot_options": [({"timeout": 1}, "Its keys must be among")],
    "etcd_cluster_remove_unlisted": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_wipe_stale_data": [("etcd", NO_BOOLEAN)],
    "etcd_cluster_accept": [
        (["would_loose_quorum"], "etcd_cluster_accept has 'would_loose_quorum'. Did you mean would_lose_quorum?"),
        (["everything"], "etcd_cluster_accept has 'everything'. It must be one of .*would_lose_quorum"),
        (["split_brain"], "This refusal cannot be overridden"),
    ],
    "etcd_cluster_install_from": [
        ("source", "etcd_cluster_install_from .*must be one of package, archive, present"),
        ("", "etcd_cluster_install_from .*must be one of"),
    ],
    "etcd_cluster_version": [("3.6", "etcd_cluster_version is '3.6'. It must be a full version"), ("latest", "full")],
    "etcd_cluster_mirror": [("s3://etcd", "It must be a URL or a directory"), ("", "etcd_cluster_mirror is empty")],
    "etcd_cluster_download_dir": [("", "etcd_cluster_download_dir is empty")],
    "etcd_cluster_packages": [
        ([], "etcd_cluster_packages is empty"),
        (["etcd server"], "It must be the name of a package, without spaces"),
        ([""], "It must be the name of a package"),
    ],
    "etcd_cluster_hold_packages": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_archive": [
        ({"etcd_cluster_install_from": "archive"}, "To install from an archive, set etcd_cluster_archive"),
        (
            {"etcd_cluster_install_from": "archive", "etcd_cluster_archive": "/nowhere/etcd.tar.gz"},
            "etcd_cluster_archive is /nowhere/etcd.tar.gz, and there is no such file",
        ),
    ],
    "etcd_cluster_archive_checksum": [
        ("0123", "etcd_cluster_archive_checksum is '0123'. It must be the algorithm and the checksum"),
        ("0" * 64, "It must be the algorithm"),
        ("sha256:0123", "It must be the algorithm"),
        ("crc:" + "0" * 64, "It must be the algorithm"),
        (
            {"etcd_cluster_install_from": "archive", "etcd_cluster_archive": "https://example.org/etcd.tar.gz"},
            "and etcd_cluster_archive_checksum to its checksum",
        ),
    ],
    "etcd_cluster_program_dir": [
        ("bin", f"etcd_cluster_program_dir is 'bin'. {NO_DIRECTORY}"),
        ("", "etcd_cluster_program_dir is empty"),
        ("/opt/my etcd", "It must be a path without spaces"),
    ],
    "etcd_cluster_service": [
        ("a b", "etcd_cluster_service is 'a b'. It must be the name of a systemd unit"),
        ("", "etcd_cluster_service is empty"),
        ("etcd.service", "without .service"),
        ("a/b", "It must be the name of a systemd unit"),
        ("etcd@", "It must be the name of a systemd unit"),
    ],
    "etcd_cluster_system_user": [
        ("", "etcd_cluster_system_user is empty"),
        ("a b", "It must be a name of letters"),
        (1000, "It must be a name of letters"),
    ],
    "etcd_cluster_system_group": [
        ("", "etcd_cluster_system_group is empty"),
        ("etcd:etcd", "It must be a name of letters"),
    ],
    "etcd_cluster_config_dir": [
        ("etc/etcd", f"etcd_cluster_config_dir is 'etc/etcd'. {NO_DIRECTORY}"),
        ("/etc", f"etcd_cluster_config_dir is '/etc'. {OF_THE_SYSTEM}"),
        ("/", OF_THE_SYSTEM),
        ("", NO_DIRECTORY),
        ("/var/lib/etcd/data/config", "overlap"),
    ],
    "etcd_cluster_data_dir": [
        ("data", f"etcd_cluster_data_dir is 'data'. {NO_DIRECTORY}"),
        ("", "etcd_cluster_data_dir is empty"),
        ("/", f"etcd_cluster_data_dir is '/'. {OF_THE_SYSTEM}"),
        ("/var/lib/", OF_THE_SYSTEM),
        ("/var/lib/../etcd", "It must be a path without empty, . and .. parts"),
        ("/tmp/etcd", "does not survive a restart"),
        ("/etc/etcd", r"etcd_cluster_data_dir \(/etc/etcd\) and etcd_cluster_config_dir \(/etc/etcd\) overlap"),
        ("/etc/etcd/data", "overlap"),
        ("/srv/my data", "It must be a path without spaces"),
    ],
    "etcd_cluster_wal_dir": [
        ("wal", f"etcd_cluster_wal_dir is 'wal'. {NO_DIRECTORY}"),
        ("/var/lib/etcd/data", "Use a separate WAL directory"),
        ("/var/lib/etcd/data/member/wal", "or leave etcd_cluster_wal_dir empty"),
        ("/var/lib/etcd", "Use a separate WAL directory"),
        ("/etc/etcd/wal", "overlap"),
        ("/dev", OF_THE_SYSTEM),
    ],
    "etcd_cluster_preset": [
        ("fast", "etcd_cluster_preset .*must be one of default, ssd, wan, small"),
        ("", "etcd_cluster_preset .*must be one of"),
    ],
    "etcd_cluster_settings": [
        ([], "unable to convert to dict|cannot be converted to a dict"),
        ({"etcd_cluster_settings": {"data-dir": "/x"}}, "sets data-dir, .*Use etcd_cluster_data_dir instead"),
        (
            {"etcd_cluster_settings": {"quota-backend-byte": 1}},
            "sets quota-backend-byte, which is not a flag of etcd 3.4 to 3.7. Did you mean quota-backend-bytes?",
        ),
        (
            {"etcd_cluster_settings": {"auto-compaction-mode": "revision"}, "etcd_cluster_preset": "ssd"},
            "auto-compaction-retention is 1h, so etcd would never compact",
        ),
        ({"etcd_cluster_settings": {"log-level": {"a": 1}}}, "It must be a plain value on one line"),
        (
            {
                "etcd_cluster_settings": {"enable-v2": True},
                "etcd_cluster_install_from": "present",
                RELEASE: "3.6.16",
            },
            "which etcd 3.6.16 no longer supports. etcd 3.6 has no v2 API",
        ),
    ],
    "etcd_cluster_unit_settings": [
        ({"etcd_cluster_unit_settings": {"ExecStart": "/bin/etcd"}}, "sets ExecStart, which would override the role"),
        (
            {"etcd_cluster_unit_settings": {"Environment": "ETCD_NAME=x"}},
            "Put etcd settings in etcd_cluster_settings",
        ),
        ({"etcd_cluster_unit_settings": {"Memory Max": "4G"}}, "Use the name of a systemd setting"),
        ({"etcd_cluster_unit_settings": {"MemoryMax": "4G\nUser=root"}}, "It must be a plain value on one line"),
    ],
    "etcd_cluster_tls": [
        ("maybe", NO_BOOLEAN),
        ({"etcd_cluster_tls": False}, "Without TLS, anyone on the network can read"),
        (
            {
                "etcd_cluster_tls": False,
                "etcd_cluster_allow_plaintext": True,
                "etcd_cluster_peer_urls": ["https://10.0.0.1:2380"],
            },
            "etcd_cluster_tls is false, but .* uses https",
        ),
    ],
    "etcd_cluster_allow_plaintext": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_certificates": [
        ("foo", "etcd_cluster_certificates .*must be one of private_ca, given"),
        ("", "etcd_cluster_certificates .*must be one of"),
    ],
    "etcd_cluster_ca_host": [
        ("n9", "etcd_cluster_ca_host is n9, which is not in the inventory"),
        ("", "which is not in the inventory"),
    ],
    "etcd_cluster_ca_dir": [
        ("etcd-ca", f"etcd_cluster_ca_dir is 'etcd-ca'. {NO_DIRECTORY}"),
        ("", "Set etcd_cluster_ca_dir to a persistent directory on localhost"),
        ("/", NO_DIRECTORY),
    ],
    "etcd_cluster_ca_passphrase": [("secret", "etcd_cluster_ca_passphrase is shorter than 8 characters")],
    "etcd_cluster_previous_root_password": [(123456, "etcd_cluster_previous_root_password is not text")],
    "etcd_cluster_root_password": [(123456, "etcd_cluster_root_password is not text")],
    "etcd_cluster_ca_days": [
        (0, f"etcd_cluster_ca_days is 0. {NO_DAYS}"),
        (-1, NO_DAYS),
        ("10y", NO_INTEGER),
        (10_000_000, NO_DAYS),
        (30, "etcd_cluster_certificate_days is 365, but the CAs are valid for 30 days"),
    ],
    "etcd_cluster_certificate_days": [
        (-365, f"etcd_cluster_certificate_days is -365. {NO_DAYS}"),
        (0, NO_DAYS),
        (4000, "cannot outlive its CA"),
        (30, "so each run would renew them"),
    ],
    "etcd_cluster_renew_before_days": [
        (-1, f"etcd_cluster_renew_before_days is -1. {NO_DAYS}"),
        (365, "so each run would renew them. Make it less than etcd_cluster_certificate_days"),
        ("30d", NO_INTEGER),
    ],
    "etcd_cluster_certificate_names": [
        (["https://etcd.example.org"], "It must be a host name or an IP address, without scheme and port"),
        (["10.0.0.300"], "It must be a host name or an IP address"),
        (["a b"], "It must be a host name"),
        ([""], "It must be a host name"),
    ],
    **{
        name: [
            (GIVEN, f"set .*{name}.* to files that exist on the controller"),
            ({**GIVEN, name: f"/nowhere/{name}"}, f"{name}.* to files that exist on the controller"),
        ]
        for name in (
            "etcd_cluster_ca_cert",
            "etcd_cluster_server_cert",
            "etcd_cluster_server_key",
            "etcd_cluster_client_cert",
            "etcd_cluster_client_key",
            "etcd_cluster_peer_ca_cert",
            "etcd_cluster_peer_cert",
            "etcd_cluster_peer_key",
        )
    },
    "etcd_cluster_host_ca_cert": [("ca.crt", "It must be the absolute path of a file on the host")],
    "etcd_cluster_host_client_cert": [("/client.crt", "Set both etcd_cluster_host_client_cert and")],
    "etcd_cluster_host_client_key": [("/client.key", "and etcd_cluster_host_client_key, or neither")],
    "etcd_cluster_backup_dir": [
        ("/", NO_DIRECTORY),
    ],
    "etcd_cluster_backup_before_change": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_monitoring_dir": [("/", "It must be an absolute path")],
    "etcd_cluster_backup_schedule": [
        ("Mon 03:00\nUnit=other.service", "It must be a systemd calendar expression"),
    ],
    "etcd_cluster_backup_host_dir": [
        ("backups", f"etcd_cluster_backup_host_dir is 'backups'. {NO_DIRECTORY}"),
        ("", NO_DIRECTORY),
        ("/var", OF_THE_SYSTEM),
        ("/tmp/etcd", "does not survive a restart"),
        ("/var/lib/etcd/data/backups", "overlap. Use a separate backup directory"),
    ],
    "etcd_cluster_backup_rehearse": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_rehearse_from": [("/", "the path of a file")],
    "etcd_cluster_backup_offsite_command": [("rclone copy", "a list of arguments")],
    "etcd_cluster_backup_host_offsite_command": [(["rclone", {"path": None}], "Quote arguments")],
    "etcd_cluster_backup_offsite_timeout": [(-1, "0 or more")],
    "etcd_cluster_backup_keep": [
        (0, "etcd_cluster_backup_keep is 0. It must be a whole number of backups, 1 or more"),
        ("all", NO_INTEGER),
    ],
    "etcd_cluster_backup_keep_days": [(-1, "It must be a whole number of days, 0 or more")],
    "etcd_cluster_request_timeout": [
        (0, f"etcd_cluster_request_timeout is 0. {NO_SECONDS}"),
        ("5s", NO_INTEGER),
    ],
    "etcd_cluster_wait_timeout": [
        (-120, f"etcd_cluster_wait_timeout is -120. {NO_SECONDS}"),
        ("2m", NO_INTEGER),
    ],
    "etcd_cluster_wait_for_run": [
        (-1, "etcd_cluster_wait_for_run is -1. It must be a whole number of seconds, 0 or more"),
        ("", NO_INTEGER),
    ],
    "etcd_cluster_stall_timeout": [
        (0, f"etcd_cluster_stall_timeout is 0. {NO_SECONDS}"),
        ("", NO_INTEGER),
    ],
    "etcd_cluster_members": [
        ([""], "It must be the name of a member"),
        (["n1", "n1"], "etcd_cluster_members has 'n1' twice"),
    ],
    "etcd_cluster_defrag_threshold": [(100, "It must be a percentage from 0 to 99"), ("half", NO_INTEGER)],
    "etcd_cluster_defrag_min_size": [
        (-1, "It must be a whole number of bytes, 0 or more"),
        ("100M", "with a full unit"),
    ],
    "etcd_cluster_check_hashes": [("maybe", "It must be auto, true or false")],
    "etcd_cluster_compact": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_rotate_ca": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_upgrade_take_snapshots": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_keep_old_ca": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_manage_firewall": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_validate_certs": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_sandbox": [("maybe", NO_BOOLEAN)],
    RELEASE: [
        ("3.5", "etcd_cluster_upgrade_to is '3.5'. It must be a full version"),
        ("newest", "It must be a full version"),
        ("", "etcd_cluster_upgrade_to is empty"),
        ("3.5.30", "etcd_cluster_packages does not specify version 3.5.30"),
    ],
    "etcd_cluster_downgrade_to": [
        ("3.6", "etcd_cluster_downgrade_to is '3.6'. It must be a full version"),
        ("", "etcd_cluster_downgrade_to is empty. It must be a full version, such as 3.6."),
        ("3.6.16", "etcd_cluster_packages does not specify version 3.6.16"),
        (
            {
                "etcd_cluster_settings": {"max-learners": 2},
                "etcd_cluster_install_from": "present",
                "etcd_cluster_downgrade_to": "3.5.34",
            },
            "max-learners",
        ),
    ],
    "etcd_cluster_downgrade_cancel": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_restore_from": [("/", "It must be an absolute path on the controller")],
    "etcd_cluster_restore_until": [("14:00", "It must be a Raft index"), ("2027-01-02T14:00", "no zone")],
    "etcd_cluster_backup_wal_interval": [(9, "from 10"), (-1, "from 10"), (60, "etcd_cluster_backup_schedule")],
    "etcd_cluster_restore_revision": [(value, "It must be a revision") for value in (0, -1, "end", 1.5)],
    "etcd_cluster_restore_keys": [
        (value, "It must be a key pattern")
        for value in (
            "",
            None,
            [],
            ["/a", " "],
            7,
            [{"except": "/a"}],
            ["/a", {"exclude": "/b"}],
            ["/a", {"except": 7}],
        )
    ],
    "etcd_cluster_backup_recipients": [(["AGE-SECRET-KEY-1"], "It has a private key")],
    "etcd_cluster_backup_identity": [("AGE-SECRET-KEY-1", "not the key itself")],
    "etcd_cluster_restore_max_size": [(0, "1 byte or more"), ("16G", "with a full unit")],
    "etcd_cluster_restore_skip_hash_check": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_recover_database_only": [("maybe", NO_BOOLEAN)],
    "etcd_cluster_member": [
        ("", "etcd_cluster_member is empty. It must be the name of a member"),
        ("n1 n2", "It must be the name of a member"),
    ],
}


def test_the_table_covers_every_converter_and_check():
    """A variable needs no row if it only combines rules that other rows cover."""

    def rules(names):
        return {rule.__code__ for name in names for rule in (VARIABLES[name].convert, VARIABLES[name].check) if rule}

    # Any text is a valid label.
    assert rules(VARIABLES) == rules([*TABLE, "etcd_cluster_restore_again"])


def cases() -> list[Any]:
    rows = [(name, value, words) for name, wrong in TABLE.items() for value, words in wrong]
    return [
        pytest.param(
            value if isinstance(value, dict) and set(value) <= set(OPTIONS) else {name: value},
            words,
            id=f"{name}={value}",
        )
        for name, value, words in rows
    ]


@pytest.mark.parametrize(("variables", "words"), cases())
@pytest.mark.slow
def test_a_wrong_value_gets_one_error_that_names_its_variable(complaints, variables, words):
    """One also if other variables are made of it; two for an archive of which neither path nor checksum is right."""
    said = complaints(**variables)
    assert any(re.search(words, text) for text in said), said
    assert len(said) == 1 or "etcd_cluster_archive" in variables, said


def test_the_defaults_are_right(complaints):
    assert complaints() == []


@pytest.mark.parametrize(
    "variables",
    [
        {"etcd_cluster_address": "n1.example.org", "etcd_cluster_listen_peer_urls": ["https://0.0.0.0:2380"],
         "etcd_cluster_listen_client_urls": ["https://[::]:2379"]},
        {"etcd_cluster_address": "fd00::1", "etcd_cluster_certificate_names": ["*.example.org", "::1", "10.0.0.9"]},
        {"etcd_cluster_peer_port": "12380", "etcd_cluster_wal_dir": "/srv/wal/", "etcd_cluster_data_dir": "/srv/etcd/"},
        {"etcd_cluster_tls": False, "etcd_cluster_allow_plaintext": True},
        {"etcd_cluster_tls": False, "etcd_cluster_address": "127.0.0.1"},
        {"etcd_cluster_tls": "yes", "etcd_cluster_ca_host": "n2", "etcd_cluster_ca_dir": "~/ca"},
        {"etcd_cluster_install_from": "archive", "etcd_cluster_archive": "https://example.org/e.tar.gz",
         "etcd_cluster_archive_checksum": "sha256:" + "0" * 64, "etcd_cluster_packages": []},
        {"etcd_cluster_install_from": "archive", "etcd_cluster_archive": "https://example.org/e.tar.gz",
         "etcd_cluster_archive_checksum": "sha256:https://example.org/SHA256SUMS"},
        {"etcd_cluster_version": "v3.6.16", "etcd_cluster_mirror": "releases"},
        {RELEASE: "3.5.30", "etcd_cluster_packages": ["etcd-server=3.5.30*"]},
        {"etcd_cluster_downgrade_to": "3.6.16", "etcd_cluster_packages": ["etcd-server=3.6.16*"]},
        {"etcd_cluster_rotate_ca": "true", "etcd_cluster_keep_old_ca": "yes"},
        {"etcd_cluster_preset": "SSD ", "etcd_cluster_defrag_min_size": "8GiB", "etcd_cluster_members": "n1,n2"},
        {RELEASE: "v3.6.16", "etcd_cluster_install_from": "Present", "etcd_cluster_restore_from": "monday.db"},
        {"etcd_cluster_settings": '{"ETCD_PRE_VOTE": "yes"}', "etcd_cluster_unit_settings": "MemoryMax=4G"},
        {"etcd_cluster_service": "etcd@orders", "etcd_cluster_name": "my orders"},
        {"etcd_cluster_endpoints": ["10.0.0.9:2379", "https://etcd.example.org:2379/"]},
        {"etcd_cluster_accept": ["version_bug"], "etcd_cluster_members": ["n1", "n2"]},
        {"etcd_cluster_settings": {"unsafe-no-fsync": True, "quota_backend_bytes": "8589934592", "log-level": None}},
        {"etcd_cluster_unit_settings": {"MemoryMax": "4G", "Environment": "GOGC=50", "CPUWeight": 500}},
    ],
)  # fmt: skip
def test_what_is_right_is_not_refused(complaints, variables):
    assert complaints(**variables) == []


def test_a_host_with_an_address_has_no_problem(complaints):
    assert complaints(ansible_host="2001:db8::1", ansible_facts={}) == []


def test_a_host_without_an_address_is_told_what_was_looked_at(complaints):
    facts = {"default_ipv6": {"address": "fe80::9", "scope": "link"}}
    (problem,) = complaints(ansible_host="n1.example.org", ansible_facts=facts)
    assert problem.startswith("etcd_cluster_address is empty. Ansible connects through a host name")


@pytest.mark.parametrize(("tls", "scheme"), [(True, "https"), (False, "http")])
def test_of_a_host_with_a_name_both_variables_are_named_with_an_example(complaints, tls, scheme):
    said = complaints(etcd_cluster_address="n1.example.org", etcd_cluster_tls=tls, etcd_cluster_allow_plaintext=True)
    assert [problem.partition(". ")[0] for problem in said] == [
        f"etcd_cluster_listen_client_urls has '{scheme}://n1.example.org:2379'",
        f"etcd_cluster_listen_peer_urls has '{scheme}://n1.example.org:2380'",
    ]
    assert all("0.0.0.0 or [::]" in problem for problem in said)


def test_everything_that_is_wrong_is_named_at_once(complaints):
    said = complaints(
        etcd_cluster_group="etdc", etcd_cluster_data_dir="/", etcd_cluster_settings={"data-dir": "/x", "nmae": "n1"}
    )
    assert len(said) == 4, said


def test_a_password_is_not_looked_at(complaints):
    assert complaints(etcd_cluster_root_password="a b\n'\"") == []
