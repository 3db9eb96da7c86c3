# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module, with its real argument spec and defaults, on a scripted cluster and that cluster's clock."""

from __future__ import annotations

import contextlib
import importlib
import os
import socket
import time
from unittest import mock

import pytest
from ansible.module_utils.basic import AnsibleModule

from tests.integration.modules.driver import call_function, run_main
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedCluster, ScriptedPool, client_url

IMPLEMENTATIONS = "ansible_collections.quorum.etcd.plugins.module_utils._functions"


def cluster_of(voters, learners=0, **attributes):
    """Returns a scripted cluster in which these attributes differ from the defaults."""
    cluster = ScriptedCluster(voters, learners)
    assert attributes.keys() <= vars(cluster).keys()
    vars(cluster).update(attributes)
    return cluster


def run_task(module, cluster, check_mode=False, **options):
    """Returns the module's result. The endpoint is m1's, unless the options name others."""
    with _scripted(f"{IMPLEMENTATIONS}.{module}", cluster):
        return run_main(module, {"endpoints": [client_url(1)], **options}, check_mode)


def call_on(cluster, function, **arguments):
    """Returns the result of a function that is called as by the role, with m1's endpoint."""
    with _scripted(function.__module__, cluster):
        return call_function(function, connection={"endpoints": [client_url(1)]}, **arguments)


@contextlib.contextmanager
def _scripted(implementation_name, cluster):
    """Connects a file of `_functions` to the scripted cluster and its clock, and forbids any other connection."""
    implementation = importlib.import_module(implementation_name)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ETCDCTL_")}
    connect = mock.Mock(side_effect=AssertionError("the module has bypassed the scripted cluster"))
    patches = (
        mock.patch.object(implementation, "EndpointPool", lambda connection: ScriptedPool(connection, cluster)),
        mock.patch.multiple(time, monotonic=cluster.clock.monotonic, sleep=cluster.clock.sleep),
        mock.patch.multiple(socket.socket, connect=connect, connect_ex=connect),
        mock.patch.object(AnsibleModule, "log"),
        mock.patch.dict(os.environ, environment, clear=True),
    )
    with contextlib.ExitStack() as stack:
        for patch in patches:
            stack.enter_context(patch)
        yield
    connect.assert_not_called()


def among_unrelated(code):
    """Returns a value for `accept` that has the code between two that no module on a scripted cluster reads."""
    return ["ca_lost", code, "v2_keys"]


def about(seconds):
    """Matches the duration of a wait, which ends with the first poll after its timeout."""
    return pytest.approx(seconds + 0.5, abs=0.5)
