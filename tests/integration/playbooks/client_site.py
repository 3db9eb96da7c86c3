# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with two clients on two hosts outside its group. A client is etcdctl with the delivered files."""

from __future__ import annotations

import json
from contextlib import closing, contextmanager

import yaml

from etcd_testbed.docker.engine import connect
from tests.integration.playbooks.deployment import prefixed
from tests.support.ansible_playbook import PlaybookRun, TaskEnded
from tests.support.commands import printed_by
from tests.support.site import VARIABLES, hosts_with_systemd

CLIENT_HOSTS = ("c1", "c2")
PASSWORD = 'it\'s "$HOME" \\ `id` {x} é'
PREPARE = r"""
set -e
useradd --system app
cat > /usr/local/bin/client <<'END'
#!/bin/sh
set -a; . "/etc/$1/client.env"; shift; exec etcdctl "$@"
END
cat > /usr/local/bin/reload <<'END'
#!/bin/sh
[ ! -e /broken ] || { echo cannot reload; exit 1; }
. "/etc/$1/client.env"; echo "$1 $(date +%s%N) $ETCDCTL_ENDPOINTS" >> /reloads
END
chmod +x /usr/local/bin/client /usr/local/bin/reload
touch /reloads
"""
NEIGHBOR = r"""
set -e
install -D /usr/bin/etcd /opt/events/etcd
cat > /etc/systemd/system/events.service <<END
[Service]
Type=notify
ExecStart=/opt/events/etcd --data-dir /srv/events --unsafe-no-fsync --listen-peer-urls http://127.0.0.1:2480 \
  --listen-client-urls http://127.0.0.1:2479 --advertise-client-urls http://127.0.0.1:2479
[Install]
WantedBy=multi-user.target
END
systemctl enable --now events
etcdctl --endpoints 127.0.0.1:2479 put key value
"""
NEIGHBOR_STATE = "systemctl show --property=InvocationID events && etcdctl --endpoints 127.0.0.1:2479 get key -w json"


def client(name, **options):
    return {
        "name": name,
        "hosts": "apps",
        "dest": f"/etc/{name}",
        "prefixes": [f"/{name}/"],
        "reload_command": f"reload {name}",
        "health_command": ["client", name, "put", f"/{name}/health", "ok"],
        **options,
    }


class ClientSite:
    def __init__(self, folder, hosts, members, variables):
        self.folder, self._hosts, self.variables = folder, hosts, variables
        by_address = {
            network["IPAddress"]: container
            for container in connect().containers.list(ignore_removed=True)
            for network in container.attrs["NetworkSettings"]["Networks"].values()
        }
        self.containers = {name: by_address[host["etcd_address"]] for name, host in hosts.items()}
        self.members = list(members)
        self.unreachable = ()
        self.output = ""
        self.succeeded = set()
        self._neighbors = {}

    def add_neighbor(self, name):
        """Starts a second cluster on this host. Every later run must leave it alone."""
        self.shell(name, NEIGHBOR)
        self._neighbors[name] = self.shell(name, NEIGHBOR_STATE)

    def shell(self, name, command):
        return printed_by(self.containers[name], command).strip()

    def on_clients(self, command):
        return [self.shell(name, command) for name in CLIENT_HOSTS]

    def endpoints(self, *names):
        return ",".join(sorted(f"https://{self._hosts[name]['etcd_address']}:2379" for name in names))

    def reloads(self):
        """The client, host and endpoints of the reloads since the last call, in order."""
        logs = zip(CLIENT_HOSTS, self.on_clients("cat /reloads; : > /reloads"), strict=True)
        lines = [(*line.split(), host) for host, log in logs for line in log.splitlines()]
        return [(name, host, urls) for name, _time, urls, host in sorted(lines, key=lambda line: int(line[1]))]

    def _group(self, names):
        """Each group has its own table of addresses, with which delegate_to would fail or reach the wrong host."""
        closed_port = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1}
        hosts = {name: {**self._hosts[name], **(closed_port if name in self.unreachable else {})} for name in names}
        addresses = {name: host.pop("ansible_host") for name, host in hosts.items()}
        return {"hosts": hosts, "vars": {"addresses": addresses, "ansible_host": "{{ addresses[inventory_hostname] }}"}}

    def start(self, playbook, *options, **variables):
        inventory = {
            "etcd": self._group(self.members),
            "apps": self._group(name for name in CLIENT_HOSTS if name in self._hosts),
            "all": {"vars": {**VARIABLES, **prefixed(backup_before_change=False, **self.variables)}},
        }
        (self.folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
        name = playbook if "/" in playbook else f"quorum.etcd.{playbook}"
        arguments = ["-i", str(self.folder / "hosts.yml"), name, "--diff", *options]
        return PlaybookRun([*arguments, "-e", json.dumps(prefixed(**variables))], self.folder)

    def run(self, playbook, *options, exit_code=0, **variables):
        run = self.start(playbook, *options, **variables)
        tasks = [event for event in run if isinstance(event, TaskEnded)]
        self.output = "".join(run.text) + json.dumps([task.result for task in tasks], ensure_ascii=False)
        failed = [(task.name, task.result) for task in tasks if task.outcome == "failed"]
        assert run.exit_code == exit_code, f"{failed} {''.join(run.text)}"
        assert {name: self.shell(name, NEIGHBOR_STATE) for name in self._neighbors} == self._neighbors
        if exit_code == 0:
            self.succeeded.add(playbook)
        return tasks

    def kill_after(self, task, playbook, *options, results=1, **variables):
        """Kills the run once tasks with this name have ended so many times. Skipped ones do not count."""
        with closing(iter(self.start(playbook, *options, **variables))) as events:
            ended = (one for one in events if isinstance(one, TaskEnded) and one.outcome != "skipped")
            for _ in range(results):
                last = next(one for one in ended if one.outcome == "failed" or task in one.name)
                assert last.outcome == "ok", last

    def changes(self, playbook, *options, **variables):
        return [task.name for task in self.run(playbook, *options, **variables) if task.changed]

    def failure(self, playbook, *options, **variables):
        return next(
            task.result for task in self.run(playbook, *options, exit_code=2, **variables) if task.outcome == "failed"
        )


@contextmanager
def client_site(folder, members, spares=(), capabilities=(), **variables):
    with hosts_with_systemd(folder, *members, *spares, *CLIENT_HOSTS, capabilities=capabilities) as hosts:
        site = ClientSite(folder, hosts, members, variables)
        site.on_clients(PREPARE)
        yield site
