# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which processes are a client's, and what they started with."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.client_config import ClientConfig
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.client_processes import (
    DeliveredConfig,
    Process,
    client_processes,
    endpoints_file,
    endpoints_in,
    with_version,
)

OLD, NEW = "http://a:1", "https://a:1"
PATRONI = ["/usr/bin/python3", "-u", "/usr/bin/patroni"]


def found(*processes, kind="generic"):
    versions = [(10, OLD), (20, NEW)]
    client = DeliveredConfig(kind, "/etc/app", ["sh", "-c", "systemctl reload app"], {"a:1"}, versions, [(20, "ca")])
    return client_processes(processes, client)


@pytest.mark.parametrize("kind", ["generic", "kube_apiserver", "patroni"])
def test_the_endpoints_are_read_from_the_rendered_file(kind):
    urls = ("https://[::1]:1", "https://b:2")
    files = ClientConfig("app", kind, "/etc/app", urls, 'ETCDCTL_ENDPOINTS="x"').files()
    assert (endpoints_in(files[endpoints_file(kind)]), endpoints_in("")) == (",".join(urls), "")


def test_only_a_new_value_is_a_version():
    first = with_version([], OLD, 1)
    assert with_version(first, OLD, 2) == with_version(first, "", 2) == [(1, OLD)]
    assert with_version(first, NEW, 2) == [(1, OLD), (2, NEW)]


@pytest.mark.parametrize(("started", "endpoints"), [(5, []), (15, [OLD]), (19.995, [NEW]), (25, [NEW])])
def test_a_process_has_the_files_of_its_start(started, endpoints):
    (one,) = found(Process(1, ["app"], started, has_connected=True))
    assert (one["endpoints"], one["has_old_ca"]) == (endpoints, endpoints != [NEW])


@pytest.mark.parametrize(
    ("command", "fields", "belongs"),
    [
        (["app"], {}, False),
        (["app"], {"has_connected": True, "is_interactive": True}, True),
        (["etcd", "--name=a"], {"has_connected": True}, False),
        (["app"], {"variable": OLD}, True),
        (["app"], {"variable": "http://other:1"}, False),
        (["-bash"], {"variable": OLD, "is_interactive": True}, False),
        (["app"], {"unit": "app.service"}, True),
        (["app"], {"unit": "cron.service"}, False),
        (["app", "--config=/etc/app"], {}, True),
        (["sh", "-c", ". /etc/app/client.env; run"], {}, True),
        (["tail", "/etc/app/log", "/etc/apple", "/mnt/etc/app"], {}, False),
    ],
)
def test_ties_to_the_client(command, fields, belongs):
    assert bool(found(Process(1, command, 25, **fields))) is belongs


@pytest.mark.parametrize(
    ("flags", "endpoints"),
    [([f"--etcd-servers={OLD}"], [OLD]), (["--etcd-servers", OLD], [OLD]), (["--etcd-servers=http://proxy:1"], [])],
)
def test_arguments_outweigh_the_start_time(flags, endpoints):
    process = Process(1, ["kube-apiserver", *flags, "--etcd-cafile=/etc/app/ca.crt"], 25, variable=NEW)
    (one,) = found(process, kind="kube_apiserver")
    assert (one["type"], one["endpoints"], one["has_own_endpoints"]) == ("kube_apiserver", endpoints, True)


@pytest.mark.parametrize(("argument", "endpoints"), [("/etc/app", [NEW]), ("/etc/app/patroni.yml", [])])
def test_patroni_alone_is_the_client_and_needs_the_directory(argument, endpoints):
    processes = Process(1, [*PATRONI, argument], 25, variable=OLD), Process(2, ["postgres"], 5, unit="app.service")
    assert [(one["pid"], one["endpoints"]) for one in found(*processes, kind="patroni")] == [(1, endpoints)]


def test_no_argument_is_returned():
    processes = [Process(1, command, 25, has_connected=True) for command in (["app: SECRET"], ["app", "SECRET"])]
    assert "SECRET" not in str(found(*processes))
