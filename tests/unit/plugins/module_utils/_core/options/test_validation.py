# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of role variables, individually and in combination, without Ansible."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.parser import TYPES, parse
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.relations import RELATIONS
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.validation import (
    secret_problems,
    typed_problems,
)
from hypothesis import given
from hypothesis import strategies as st

PEER, CLIENT = "https://10.0.0.1:2380", "https://10.0.0.1:2379"
VALID = {
    "etcd_cluster_name": "orders",
    "etcd_cluster_member_name": "n1",
    "etcd_cluster_address": "10.0.0.1",
    "etcd_cluster_peer_port": 2380,
    "etcd_cluster_client_port": 2379,
    "etcd_cluster_peer_urls": [PEER],
    "etcd_cluster_client_urls": [CLIENT],
    "etcd_cluster_listen_peer_urls": [PEER],
    "etcd_cluster_listen_client_urls": [CLIENT, "https://127.0.0.1:2379"],
    "etcd_cluster_metrics_urls": ["http://0.0.0.0:2381"],
    "etcd_cluster_install_from": "package",
    "etcd_cluster_packages": ["etcd-server"],
    "etcd_cluster_archive": "",
    "etcd_cluster_archive_checksum": "",
    "etcd_cluster_config_dir": "/etc/etcd",
    "etcd_cluster_data_dir": "/var/lib/etcd/data",
    "etcd_cluster_wal_dir": "",
    "etcd_cluster_backup_host_dir": "/var/backups/etcd",
    "etcd_cluster_settings": {},
    "etcd_cluster_unit_settings": {},
    "etcd_cluster_tls": True,
    "etcd_cluster_allow_plaintext": False,
    "etcd_cluster_certificates": "private_ca",
    "etcd_cluster_ca_days": 3650,
    "etcd_cluster_certificate_days": 365,
    "etcd_cluster_renew_before_days": 30,
}


def problems(options, release=""):
    """Parses raw variables, and returns their problems."""
    options = {"etcd_cluster_version": "", **options}
    parsed = parse(options, lambda name, _parsed: options[name])
    return typed_problems({**options, **parsed.values}, parsed.errors, release)


# Variable, value and expected message fragment ("" if the value is valid).
VALUES = [
    ("etcd_cluster_name", "my orders", ""),
    ("etcd_cluster_listen_client_urls", ["https://localhost:2379", CLIENT], ""),
    ("etcd_cluster_listen_client_urls", ["https://127.0.0.1:2379", "http://127.0.0.1:2379"], ""),
    ("etcd_cluster_name", "a/b", "etcd_cluster_name is 'a/b'. It must be a name"),
    ("etcd_cluster_name", "", "etcd_cluster_name is empty. It must be a name"),
    ("etcd_cluster_member_name", "1", ""),
    ("etcd_cluster_member_name", 1.1, "Quote it"),
    ("etcd_cluster_address", "fd00::1", ""),
    ("etcd_cluster_address", "n1.example.org", ""),
    ("etcd_cluster_address", "10.0.0.1:2380", "without scheme and port"),
    ("etcd_cluster_address", "", "no IPv4 or IPv6 default route"),
    ("etcd_cluster_peer_port", "12380", ""),
    ("etcd_cluster_peer_port", 65536, "It must be a port, from 1 to 65535."),
    ("etcd_cluster_peer_port", "x", "whole number"),
    ("etcd_cluster_peer_urls", ["n1:2380"], "etcd_cluster_peer_urls has 'n1:2380'. It has no scheme; use scheme://"),
    ("etcd_cluster_peer_urls", PEER, ""),
    ("etcd_cluster_peer_urls", [], "etcd_cluster_peer_urls is empty. List at least one"),
    ("etcd_cluster_peer_urls", [PEER, PEER], "has 'https://10.0.0.1:2380' twice."),
    ("etcd_cluster_listen_peer_urls", ["https://0.0.0.0:2380"], ""),
    ("etcd_cluster_listen_peer_urls", ["https://[::]:2380"], ""),
    ("etcd_cluster_listen_peer_urls", ["https://n1:2380"], "'n1' is a host name"),
    ("etcd_cluster_listen_peer_urls", ["n1:2380"], "It has no scheme"),
    ("etcd_cluster_listen_peer_urls", ["https://0.0.0.0"], "It has no port"),
    ("etcd_cluster_endpoints", ["10.0.0.9:2379", "https://10.0.0.8:2379"], ""),
    ("etcd_cluster_endpoints", ["10.0.0.9"], "It has no port"),
    ("etcd_cluster_accept", ["version_bug"], ""),
    ("etcd_cluster_accept", ["version_buk"], "Did you mean version_bug?"),
    ("etcd_cluster_accept", ["nonsense"], "It must be one of "),
    ("etcd_cluster_accept", ["split_brain"], "This refusal cannot be overridden"),
    ("etcd_cluster_archive_checksum", "sha256:" + "0" * 64, ""),
    ("etcd_cluster_archive_checksum", "sha256:https://example.org/SHA256SUMS", ""),
    ("etcd_cluster_archive_checksum", "0" * 64, "It must be the algorithm and the checksum"),
    ("etcd_cluster_certificate_names", ["*.example.org", "10.0.0.9", "::1"], ""),
    ("etcd_cluster_certificate_names", ["10.0.0.300"], "It must be a host name or an IP address"),
    ("etcd_cluster_data_dir", "/srv/etcd/", ""),
    ("etcd_cluster_data_dir", "etcd", "It must be an absolute path."),
    ("etcd_cluster_data_dir", "", "etcd_cluster_data_dir is empty. It must be an absolute path."),
    ("etcd_cluster_data_dir", "/", "system directory"),
    ("etcd_cluster_data_dir", "/var/../srv/etcd", "without empty, . and .. parts"),
    ("etcd_cluster_data_dir", "/srv/my data", "without spaces"),
    ("etcd_cluster_data_dir", "/run/etcd", "does not survive a restart"),
    ("etcd_cluster_program_dir", "/usr/bin", ""),
    ("etcd_cluster_system_user", "etcd-1", ""),
    ("etcd_cluster_system_user", "a b", "It must be a name of letters"),
    ("etcd_cluster_backup_dir", "", ""),
    ("etcd_cluster_backup_dir", "backups", "It must be an absolute path."),
    ("etcd_cluster_backup_schedule", "", ""),
    ("etcd_cluster_backup_schedule", 750, "Quote"),
    ("etcd_cluster_backup_schedule", "daily\\", "one line"),
    ("etcd_cluster_backup_schedule", "daily\nUnit=other.service", "systemd calendar expression"),
    ("etcd_cluster_settings", "a", "It must be a dictionary"),
    ("etcd_cluster_settings", {"data-dir": "/x"}, "Use etcd_cluster_data_dir instead."),
    ("etcd_cluster_unit_settings", {"User": "x"}, "Use etcd_cluster_system_user instead."),
    ("etcd_cluster_of_the_user", object(), ""),
]
# Conflicting variables and the expected message fragment.
CONFLICTS = [
    ({"etcd_cluster_tls": "false"}, "https://10.0.0.1:2380 uses https"),
    ({"etcd_cluster_client_urls": ["http://10.0.0.1:2379"]}, "etcd_cluster_allow_plaintext"),
    ({"etcd_cluster_data_dir": "/etc/etcd/data"}, "(/etc/etcd/data) and etcd_cluster_config_dir"),
    ({"etcd_cluster_config_dir": "/var/lib/etcd/data/x"}, "etcd_cluster_config_dir (/var/lib/etcd/data/x) overlap"),
    ({"etcd_cluster_wal_dir": "/etc/etcd/wal"}, "(/etc/etcd/wal) and etcd_cluster_config_dir"),
    ({"etcd_cluster_wal_dir": "/var/lib/etcd/data/member/wal"}, "or leave etcd_cluster_wal_dir empty."),
    ({"etcd_cluster_wal_dir": "/var/lib/etcd/"}, "or leave etcd_cluster_wal_dir empty."),
    ({"etcd_cluster_backup_host_dir": "/var/lib/etcd/data/x"}, "separate backup directory"),
    ({"etcd_cluster_renew_before_days": 365}, "Make it less than etcd_cluster_certificate_days."),
    ({"etcd_cluster_ca_days": 364}, "Make it less than etcd_cluster_ca_days."),
    ({"etcd_cluster_install_from": "archive"}, "To install from an archive, set etcd_cluster_archive"),
    ({"etcd_cluster_packages": []}, "etcd_cluster_packages is empty. List at least one."),
    ({"etcd_cluster_upgrade_to": "3.5.3"}, "etcd_cluster_packages does not specify version 3.5.3"),
    (
        {"etcd_cluster_upgrade_to": "3.5.3", "etcd_cluster_packages": ["etcd-server=3.5.30-1"]},
        "etcd_cluster_packages does not specify version 3.5.3",
    ),
    (
        {"etcd_cluster__all_settings": {"auto-compaction-mode": "revision", "auto-compaction-retention": "1h"}},
        "never compact",
    ),
    # Variables derived from an invalid one are not reported.
    (
        {
            "etcd_cluster_address": "a b",
            "etcd_cluster_peer_urls": ["https://a b:2380"],
            "etcd_cluster_listen_peer_urls": ["https://a b:2380"],
        },
        "etcd_cluster_address is 'a b'.",
    ),
]
VALID_COMBINATIONS = [
    {"etcd_cluster__all_settings": {"heartbeat-interval": 200}},
    {},
    {"etcd_cluster_wal_dir": "/srv/wal"},
    {"etcd_cluster_settings": {"log-outputs": "/var/lib/etcd/data/etcd.log"}},
    # The validity period of user-provided certificates is unknown here.
    {"etcd_cluster_certificates": "given", "etcd_cluster_renew_before_days": 400_000},
    {"etcd_cluster_install_from": "present", "etcd_cluster_packages": []},
    {"etcd_cluster_upgrade_to": "3.5.30", "etcd_cluster_packages": ["etcd-server=3.5.30*"]},
    {"etcd_cluster_allow_plaintext": "yes", "etcd_cluster_client_urls": ["http://10.0.0.1:2379"]},
    {"etcd_cluster_listen_client_urls": [CLIENT, "http://127.0.0.1:2379"]},
]


@pytest.mark.parametrize(("name", "value", "expected"), VALUES)
def test_value_messages(name, value, expected):
    found = problems({name: value})
    assert len(found) == (1 if expected else 0), found
    assert all(expected in problem and problem.startswith(name) for problem in found), found


# `systemd-analyze calendar` accepts all of these.
CALENDAR = (
    "daily", "Weekly UTC", "*-*-* 03:00:00", "03:00", "Mon..Fri 8:00", "Sat,Sun 20:30 Europe/Berlin", "*-*-1..7 4:00",
    "*:0/15", "Mon *-05~07/1", "2027-01-01", "sunday", "Mon-Fri 03:00", "*-*-* 0,6,12,18:30:00",
)  # fmt: skip


@pytest.mark.parametrize("expression", [*CALENDAR, "@1893456000", "Mon *-*-* 03:00 UTC", "*-*-* *:*:00"])
def test_calendar_expression_is_a_valid_schedule(expression):
    assert problems({"etcd_cluster_backup_schedule": expression}) == ()


@pytest.mark.parametrize("name", ["etcd_cluster_backup_schedule", "etcd_cluster_maintain_schedule"])
@pytest.mark.parametrize("cron", ["30 4 * * 0", "*/15 */6 * * *", " 5,35  8-12/2 1 JAN *", "0 0 3 * * ?", "@daily"])
def test_cron_expression_is_refused_with_an_example(name, cron):
    (problem,) = problems({name: cron})
    assert "*-*-* 03:00:00" in problem


@pytest.mark.parametrize(("length", "count"), [(1, 0), (56, 0), (57, 1)])
@pytest.mark.parametrize("letter", ["\u00e9", "e\u0301"], ids=ascii)
def test_a_decomposed_name_is_checked_like_the_composed_one(letter, length, count):
    assert len(problems({"etcd_cluster_name": letter * length})) == count


@pytest.mark.parametrize(("variables", "expected"), CONFLICTS)
def test_conflicting_variables_are_reported(variables, expected):
    (problem,) = problems({**VALID, **variables})
    assert expected in problem


@pytest.mark.parametrize("variables", VALID_COMBINATIONS)
def test_compatible_variables_are_accepted(variables):
    assert problems({**VALID, **variables}) == ()


def test_every_problem_is_reported():
    wrong = {"etcd_cluster_name": "", "etcd_cluster_data_dir": "x", "etcd_cluster_settings": {"name": "n9"}}
    assert len(problems({**VALID, **wrong})) == 3


def test_settings_are_checked_against_the_etcd_version():
    settings = {"etcd_cluster_settings": {"feature-gates": "PriorityRequest=true"}}
    assert problems(settings) == ()
    (problem,) = problems(settings, "3.6.16")
    assert "added in etcd 3.7" in problem


@pytest.mark.parametrize(
    ("secrets", "expected"),
    [
        ({}, ""),
        ({"etcd_cluster_root_password": "", "etcd_cluster_ca_passphrase": None}, ""),
        ({"etcd_cluster_root_password": "n2"}, ""),
        *(({"etcd_cluster_root_password": value}, "Quote it") for value in (123456, 0, 1.1, False, ["a"])),
        ({"etcd_cluster_ca_passphrase": 12345678}, "Quote it"),
    ],
)
def test_secret_must_be_text(secrets, expected):
    found = secret_problems(secrets)
    assert len(found) == (1 if expected else 0), found
    assert all(expected in problem for problem in found)


def test_relations_use_known_variables():
    assert {name for relation in RELATIONS for name in relation.variables} <= set(TYPES)


ANYTHING = st.one_of(st.none(), st.booleans(), st.integers(), st.text(max_size=20), st.lists(st.text(max_size=9)))


@given(st.dictionaries(st.sampled_from(sorted(TYPES)), ANYTHING))
def test_arbitrary_values_produce_messages_that_name_a_variable(variables):
    assert all(problem.startswith("etcd_cluster") for problem in problems({**variables, "etcd_cluster_tls": True}))


@pytest.mark.parametrize(("key", "count"), [("/client.key", 0), ("", 1)])
def test_a_client_certificate_on_the_host_needs_its_key(key, count):
    assert len(problems({"etcd_cluster_host_client_cert": "/client.crt", "etcd_cluster_host_client_key": key})) == count


@pytest.mark.parametrize("name", ["etcd_cluster_backup_offsite_command", "etcd_cluster_backup_host_offsite_command"])
@pytest.mark.parametrize(
    ("command", "replacement"),
    [
        ("rclone sync {directory} offsite:etcd", ["rclone", "copy", "{path}", "offsite:etcd/"]),
        ("/bin/rclone --key SECRET sync {directory} offsite:", ["/bin/rclone", "copy", "{path}", "offsite:"]),
        ("aws s3 sync --delete {directory} s3://b/etcd/", ["aws", "s3", "cp", "{path}", "s3://b/etcd/"]),
        ("rsync -a --delete {directory}/ me@host:/etcd", ["rsync", "{path}", "me@host:/etcd/"]),
        ("cp {path} {directory}/copy", ["cp", "{path}", "DESTINATION/"]),
        ("rclone sync {directory} :s3,key=SECRET:b", ["rclone", "copy", "{path}", "DESTINATION/"]),
        ("rclone sync /var/backups/etcd offsite: --include {name}", ["rclone", "copy", "{path}", "DESTINATION/"]),
        ("upload SECRET", ["upload", "...", "{path}", "..."]),
    ],
)
def test_an_offsite_command_for_a_directory_is_refused_with_the_one_for_a_file(name, command, replacement):
    (message,) = problems({name: command.split()})
    assert (name in message, json.dumps(replacement) in message, "SECRET" in message) == (True, True, False)
    assert not problems({name: replacement})
