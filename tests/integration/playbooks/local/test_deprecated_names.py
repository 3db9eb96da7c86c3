# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deprecated options, variables and entry points behave as they did, and Ansible warns of them."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
from pathlib import Path

import pytest
import trustme
import yaml

from tests.integration.modules.driver import run_main
from tests.support.ansible_playbook import ansible_environment

pytestmark = pytest.mark.deprecated_names

CA, OTHER_CA = trustme.CA(), trustme.CA()
HOST = {"name": "n1", "peer_urls": ["https://127.0.0.1:2380"], "data_dir": "/nonexistent"}
NO_FILES = {"name": "n1", "files": {}}


def bundle(ca):
    return ca.cert_pem.bytes().decode()


def leaf(ca):
    return ca.issue_cert("n1").cert_chain_pems[0].bytes().decode()


@pytest.mark.parametrize(
    ("files", "current", "refusal", "error"),
    [
        ({"peer.crt": leaf(CA), "client.crt": None, "notes": "ignored"}, True, None, None),
        ({"peer.crt": leaf(CA)}, False, "untrusted_certificate", None),
        ({"peer.crt": leaf(OTHER_CA)}, True, "untrusted_certificate", None),
        ({"peer.crt": "no PEM"}, True, None, "tls_error"),
    ],
)
def test_certificate_check_compares_wanted_with_hosts(files, current, refusal, error):
    hosts = [{"name": "n2", "files": {"peer-ca.crt": bundle(CA)}, "current": current}]
    run = run_main("etcd_certificate_check", {"wanted": {"name": "n1", "files": files}, "hosts": hosts})
    assert (run.ok, run.refusal, run.error) == (not (refusal or error), refusal, error)


@pytest.mark.etcd(size=1, tls=True)
def test_served_certificate_takes_a_single_certificate(etcd_cluster, tmp_path):
    files, urls = etcd_cluster.client_certificates, [etcd_cluster.members[0].client_url]
    served = {"certificate": str(files.server), "key": str(files.server_key), "served_at": urls}
    assert [one["url"] for one in run_main("etcd_served_certificate", served)["served"]] == urls
    etcd_cluster.ca.issue_cert("n1").private_key_and_cert_chain_pem.write_to_path(tmp_path / "other")
    other = {"certificate": str(tmp_path / "other"), "key": str(tmp_path / "other"), "wait_timeout": 0}
    assert len(run_main("etcd_served_certificate", {**other, "accepted_by": urls})["served"]) == 1
    assert run_main("etcd_served_certificate", {**other, "served_at": urls}).error == "tls_error"


def test_host_info_finds_a_certificate_of_another_authority_due(tmp_path):
    (tmp_path / "crt").write_text(leaf(CA))
    certificates = [{"path": str(tmp_path / "crt"), "authority": bundle(ca)} for ca in (CA, OTHER_CA)]
    run = run_main("etcd_host_info", {**HOST, "certificates": certificates})
    assert [bool(one["due"]) for one in run["certificates"]] == [False, True]


@pytest.mark.parametrize(
    ("module", "arguments", "named"),
    [
        ("etcd_certificate_check", {}, "certificates"),
        ("etcd_certificate_check", {"certificates": [], "wanted": NO_FILES}, "certificates|wanted"),
        ("etcd_served_certificate", {"certificates": None}, "certificates"),
        ("etcd_served_certificate", {"certificate": "a"}, "key"),
        ("etcd_served_certificate", {"certificates": [], "served_at": []}, "certificates|served_at"),
        ("etcd_host_info", {**HOST, "certificates": [{"path": "a", "ca": "b", "authority": "c"}]}, "ca|authority"),
    ],
)
def test_missing_or_conflicting_options_are_named(module, arguments, named):
    run = run_main(module, arguments)
    assert (run.ok, run.error) == (False, None)
    assert named in run.message


def play(folder, tasks, *arguments):
    """The deprecation warnings of a successful run on this machine."""
    host = {"ansible_connection": "local", "etcd_cluster_address": "127.0.0.1"}
    (folder / "hosts.yml").write_text(yaml.safe_dump({"etcd": {"hosts": {"n1": host}}}))
    (folder / "play.yml").write_text(yaml.safe_dump([{"hosts": "etcd", "gather_facts": False, "tasks": tasks}]))
    settings = {"ANSIBLE_STDOUT_CALLBACK": "default", "ANSIBLE_DEPRECATION_WARNINGS": "true"}
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.yml", "play.yml", *arguments],
        cwd=folder,
        env={**os.environ, **ansible_environment(folder), **settings},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return [text for text in done.stderr.split("[DEPRECATION WARNING]")[1:] if "10.0.0" in text]


def test_each_deprecated_option_warns_only_when_it_is_given(tmp_path):
    path = str(tmp_path / "crt")
    Path(path).write_text(leaf(CA))
    old = {
        "etcd_certificate_check": {"wanted": NO_FILES, "hosts": []},
        "etcd_served_certificate": {"certificate": path, "key": path, "served_at": [], "accepted_by": []},
        "etcd_host_info": {**HOST, "certificates": [{"path": path, "authority": bundle(CA)}]},
    }
    new = {
        "etcd_certificate_check": {"certificates": []},
        "etcd_served_certificate": {"certificates": []},
        "etcd_host_info": {**HOST, "certificates": [{"path": path, "ca": bundle(CA)}]},
    }
    for calls, expected in ((old, 7), (new, 0)):
        assert len(play(tmp_path, [{f"quorum.etcd.{name}": given} for name, given in calls.items()])) == expected


def test_preview_plans_and_the_deprecated_variables_set_their_replacements(tmp_path):
    with socket.socket() as client, socket.socket() as peer:
        # Bound but not listening, so that the plan finds no cluster.
        client.bind(("127.0.0.1", 0))
        peer.bind(("127.0.0.1", 0))
        variables = {
            "client_port": client.getsockname()[1],
            "peer_port": peer.getsockname()[1],
            "service": "etcd-preview-test",
            "config_dir": "/srv/etcd-preview-test/config",
            "data_dir": "/srv/etcd-preview-test/data",
            "tls": "false",
            "rotate_authorities": "true",
            "keep_old_authorities": "true",
        }
        role = {"name": "quorum.etcd.etcd_cluster", "tasks_from": "preview", "public": True}
        expected = [
            "etcd_cluster__plan.plan[0].action == 'bootstrap'",
            "etcd_cluster_rotate_ca",
            "etcd_cluster_keep_old_ca",
        ]
        tasks = [{"ansible.builtin.include_role": role}, {"ansible.builtin.assert": {"that": expected}}]
        warnings = play(tmp_path, tasks, *(f"-eetcd_cluster_{name}={value}" for name, value in variables.items()))
    for name in ("preview", "etcd_cluster_rotate_authorities", "etcd_cluster_keep_old_authorities"):
        assert sum(name in warning for warning in warnings) == 1
