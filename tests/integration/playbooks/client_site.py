# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with clients on hosts outside its group. A client is etcdctl with the delivered files."""

from __future__ import annotations

from contextlib import contextmanager

from tests.support.site import CLOSED_PORT, VARIABLES, Site, hosts_with_systemd, prefixed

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


class ClientSite(Site):
    """The hosts in `unreachable` refuse Ansible's connection."""

    def __init__(self, folder, hosts, group, **variables):
        super().__init__(folder, hosts, group, backup_before_change=False, **variables)
        self.client_hosts = [name for name in CLIENT_HOSTS if name in hosts]
        self.unreachable = ()
        self._neighbors = {}

    def add_neighbor(self, name):
        """Starts a second cluster on this host. Every later run must leave it alone."""
        self.shell(name, NEIGHBOR)
        self._neighbors[name] = self.shell(name, NEIGHBOR_STATE)

    def on_clients(self, command):
        return [self.shell(name, command) for name in self.client_hosts]

    def endpoints(self, *names):
        return ",".join(sorted(f"https://{self.address(name)}:2379" for name in names))

    def reloads(self):
        """The client, host and endpoints of the reloads since the last call, in order."""
        logs = zip(self.client_hosts, self.on_clients("cat /reloads; : > /reloads"), strict=True)
        lines = [(*line.split(), host) for host, log in logs for line in log.splitlines()]
        return [(name, host, urls) for name, _time, urls, host in sorted(lines, key=lambda line: int(line[1]))]

    def _group(self, names):
        """Each group has its own table of addresses, with which delegate_to would fail or reach the wrong host."""
        hosts = {name: {**self.hostvars[name], **(CLOSED_PORT if name in self.unreachable else {})} for name in names}
        addresses = {name: host.pop("ansible_host") for name, host in hosts.items()}
        return {"hosts": hosts, "vars": {"addresses": addresses, "ansible_host": "{{ addresses[inventory_hostname] }}"}}

    def inventory_content(self):
        return {
            "etcd": self._group(self.group),
            "apps": self._group(self.client_hosts),
            "all": {"vars": {**VARIABLES, **prefixed(**self.variables)}},
        }

    def run(self, playbook, *options, **keywords):
        tasks = super().run(playbook, "--diff", *options, **keywords)
        assert {name: self.shell(name, NEIGHBOR_STATE) for name in self._neighbors} == self._neighbors
        return tasks


@contextmanager
def client_site(folder, members, spares=(), capabilities=(), client_hosts=CLIENT_HOSTS, release=None, **variables):
    names = (*members, *spares, *client_hosts)
    with hosts_with_systemd(folder, *names, capabilities=capabilities, version=release) as hosts:
        site = ClientSite(folder, hosts, members, **variables)
        site.on_clients(PREPARE)
        yield site
