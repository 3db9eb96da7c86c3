# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs single steps of the role on this machine, as the host of a cluster's leader."""

import yaml

from tests.support.parsed_options import PARSE_OPTIONS


def play_of_steps(cluster, folder, steps, variables):
    """Returns the arguments of ansible-playbook. Each task has the name of its step."""
    member = cluster.leader
    shared = {
        "ansible_connection": "local",
        "etcd_cluster_address": "127.0.0.1",
        "etcd_cluster_tls": False,
        "etcd_cluster_peer_urls": ["http://127.0.0.1:1"],
        "etcd_cluster_client_urls": ["http://127.0.0.1:2"],
        "etcd_cluster_listen_peer_urls": ["http://127.0.0.1:1"],
        "etcd_cluster_listen_client_urls": ["http://127.0.0.1:2"],
        "urls": {"peer_urls": [member.peer_url], "client_urls": [member.client_url]},
        "etcd_cluster_data_dir": "/var/lib/etcd-of-nobody/data",
        **variables,
    }
    tasks = [
        {"import_role": PARSE_OPTIONS["ansible.builtin.include_role"], "vars": {"etcd_cluster__entry_point": "main"}},
        # The option check refuses the URLs of an etcd that the role has not installed.
        {"set_fact": {"etcd_cluster__options": "{{ etcd_cluster__options | combine(urls) }}"}},
        {"quorum.etcd.role_step": {"name": "hosts.inspect_briefly"}, "register": "etcd_cluster__observed"},
        *({"name": name, "quorum.etcd.role_step": {"name": name}} for name in steps),
    ]
    (folder / "hosts.yml").write_text(yaml.safe_dump({"etcd": {"hosts": {member.name: shared}}}))
    (folder / "play.yml").write_text(yaml.safe_dump([{"hosts": "etcd", "gather_facts": False, "tasks": tasks}]))
    return [str(folder / "play.yml"), f"--inventory={folder / 'hosts.yml'}"]
