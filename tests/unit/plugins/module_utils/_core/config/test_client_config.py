# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client's files are read by the programs that they are meant for."""

from __future__ import annotations

import subprocess

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.config import client_config
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.client_config import ClientConfig

URLS = ("https://10.0.0.1:2379", "https://[2001:db8::2]:2379")
PASSWORD = "a \"b\" 'c' $d `e` \\ # {f} é 🔑"
MANIFEST = """\
spec:
  containers:
  - command:
    - kube-apiserver
    # - --etcd-servers=commented
    - --etcd-cafile=/old/ca.crt
    - '--etcd-certfile=/old/a.crt'
    - "--etcd-keyfile=/old/a.key"
    - --etcd-servers=https://old:2379,https://older:2379  # kept
    - --etcd-servers-overrides=/events#https://events:2379
    volumeMounts:
    - mountPath: /etc/kubernetes/pki
"""


def config(kind="generic", directory="/etc/kubernetes/pki/client", urls=URLS, password=""):
    return ClientConfig("app", kind, directory, urls, password)


def sourced(text):
    done = subprocess.run(["/bin/sh", "-ac", f"{text}\n/usr/bin/env"], env={}, capture_output=True, check=True)
    return dict(line.split("=", 1) for line in done.stdout.decode().splitlines())


@pytest.mark.parametrize(
    ("kind", "password", "common_name"),
    [("generic", "", "app"), ("kube_apiserver", "", "app"), ("generic", "secret", ""), ("patroni", "", "")],
)
def test_only_a_client_that_logs_in_by_certificate_has_a_common_name(kind, password, common_name):
    assert config(kind, password=password).common_name == common_name


def test_a_shell_reads_the_password_as_text():
    variables = sourced(config(password=PASSWORD).files()["client.env"])
    assert (variables["ETCDCTL_PASSWORD"], variables["ETCDCTL_ENDPOINTS"]) == (PASSWORD, ",".join(URLS))


def test_api_server_arguments():
    arguments = sourced(config("kube_apiserver", "/d").files()["client.env"])["KUBE_ETCD_ARGS"].split()
    files = ["--etcd-cafile=/d/ca.crt", "--etcd-certfile=/d/client.crt", "--etcd-keyfile=/d/client.key"]
    assert arguments == [f"--etcd-servers={','.join(URLS)}", *files]


def test_patroni_section():
    assert yaml.safe_load(config("patroni", "/d", password=PASSWORD).files()["etcd3.yml"])["etcd3"] == {
        "hosts": ["10.0.0.1:2379", "[2001:db8::2]:2379"],
        "protocol": "https",
        "cacert": "/d/ca.crt",
        "cert": "/d/client.crt",
        "key": "/d/client.key",
        "username": "app",
        "password": PASSWORD,
    }
    plain = config("patroni", urls=("http://a:1",)).files()["etcd3.yml"]
    assert yaml.safe_load(plain) == {"etcd3": {"hosts": ["a:1"], "protocol": "http"}}


def test_an_api_server_may_write_the_compaction_key():
    assert client_config.permissions("generic", ["/a/"]) == [{"prefix": "/a/", "access": "readwrite"}]
    assert {"key": "compact_rev_key", "access": "readwrite"} in client_config.permissions("kube_apiserver", ["/a/"])


def test_only_the_flag_values_of_a_manifest_change():
    flags = config().api_server_flags()
    changed = client_config.with_flags(MANIFEST, flags)
    command = yaml.safe_load(changed)["spec"]["containers"][0]["command"]
    assert {f"--{name}={value}" for name, value in flags.items()} < set(command)
    assert [text in changed for text in ("=commented", "# kept", "/events#https://events:2379")] == [True] * 3
    assert client_config.with_flags(changed, flags) == changed
    assert client_config.manifest_problem(MANIFEST, flags) == ""


def test_a_manifest_must_have_the_flags_and_mount_the_files():
    flags = config(directory="/etc/kubernetes/pki-etcd").api_server_flags()
    assert "/etc/kubernetes/pki-etcd" in client_config.manifest_problem(MANIFEST, flags)
    assert "--etcd-cafile" in client_config.manifest_problem(MANIFEST.replace("cafile", "other"), flags)
