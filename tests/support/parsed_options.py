# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`etcd_cluster__options` for tests that run or render only a part of the role."""

from __future__ import annotations

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import parser
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.desired import desired_state

LOCAL_PORTS = {"etcd_cluster_client_port": 2579, "etcd_cluster_peer_port": 2580}
"""Ports for a host that is this machine, where concurrent tests run etcd with its default URLs."""

LOCAL_HOST = {
    "etcd_cluster_address": "127.0.0.1",
    "etcd_cluster_data_dir": "/var/lib/etcd-of-nobody/data",
    **LOCAL_PORTS,
}
"""Variables for a host that is this machine. Without a data directory, discovery selects any etcd that runs here."""

PARSE_OPTIONS = {
    "name": "Parse the options",
    "ansible.builtin.include_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": "phases/options.yml"},
    "vars": {"etcd_cluster__entry_point": "maintain"},
}
"""A task that parses all variables. As `maintain`, it accepts temporary directories and hosts outside the group."""


def with_options(variables, entry_point="main"):
    """Returns the variables with their parsed values added as `etcd_cluster__options`. Templates must be trusted."""

    def read(name, values):
        try:
            return Templar(loader=DataLoader(), variables={**variables, **values}).template(variables[name])
        except AnsibleError as error:
            raise parser.EvaluationError(str(error)) from error

    values = parser.parse(variables, read).values
    options = {name.removeprefix(parser.PREFIX): value for name, value in values.items()}
    options["desired"] = desired_state(options, entry_point, check_mode=False)
    return {**variables, "etcd_cluster__options": options}
