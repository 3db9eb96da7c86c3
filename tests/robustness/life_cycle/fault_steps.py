# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that cause a fault. Importing this module registers them."""

from __future__ import annotations

import shutil

from . import faults
from .kinds import FAULT, hosts_with_data, only_if, reachable_hosts, serving_hosts, step
from .life import Life
from .site import CLIENT, VERSIONS

SHARED_BINARY, OWN_BINARY = "/usr/local/bin/etcd", "/opt/events/etcd"


@step(FAULT, 0.4, lambda life: {"host": serving_hosts(life)}, codes=("authentication_disabled",))
def disable_authentication(life: Life, host: str) -> None:
    faults.run_as_etcd_root(life.site, host, life.password, "{etcdctl} auth disable")


@step(
    FAULT,
    1.2,
    lambda life: {"host": hosts_with_data(life), **only_if(len(reachable_hosts(life)) > 1)},
    codes=("host_unreachable",),
)
def lose_host(life: Life, host: str) -> None:
    faults.lose_host(life.site, host)


@step(
    FAULT,
    1.2,
    lambda life: {"survivor": hosts_with_data(life), **only_if(hosts_with_data(life) == life.site.group)},
    codes=("host_unreachable",),
)
def lose_majority(life: Life, survivor: str) -> None:
    for host in (host for host in life.site.group if host != survivor):
        faults.lose_host(life.site, host)


@step(FAULT, 3, lambda life: {"rejoin": ["true", "false"], **only_if(life.site.lost)})
def return_hosts(life: Life, rejoin: str) -> None:
    """Boots all lost hosts. If `rejoin` is "true", also puts them back into the inventory group."""
    for host in sorted(life.site.lost):
        faults.return_host(life.site, host)
        life.crashed.discard(host)
        if rejoin == "true" and host not in life.site.group:
            life.site.group = sorted([*life.site.group, host])
            life.is_edited = True


@step(FAULT, 0.7, lambda life: {"host": hosts_with_data(life)}, codes=("member_stopped",))
def stop_member(life: Life, host: str) -> None:
    life.site.shell(host, "systemctl stop etcd; true")
    life.crashed.discard(host)


@step(
    FAULT,
    0.4,
    lambda life: {"host": serving_hosts(life), **only_if(life.is_calm and len(life.site.group) > 2)},
    codes=("member_crashing",),
)
def crash_member(life: Life, host: str) -> None:
    faults.crash(life.site, host)
    life.crashed.add(host)


@step(
    FAULT, 1.5, lambda life: {"host": hosts_with_data(life), "part": faults.DAMAGE}, codes=("data_damaged", "data_lost")
)
def damage_disk(life: Life, host: str, part: str) -> None:
    faults.damage(life.site, host, part)
    life.ledger.held[host].clear()
    life.crashed.discard(host)


@step(
    FAULT,
    1.2,
    lambda life: {
        "host": serving_hosts(life),
        "restart": ["", *serving_hosts(life)],
        **only_if(life.is_calm and len(life.site.group) > 2),
    },
    codes=("data_differs",),
)
def change_value(life: Life, host: str, restart: str = "") -> None:
    """Corrupts a value on `host`, then restarts the member on the host `restart`, if given."""
    faults.write_right_value(life.site, host, life.password)
    faults.change_value(life.site, host)
    if restart:
        # With the initial corruption check, this member cannot start, even if its own data is correct.
        life.site.shell(restart, "timeout 10 systemctl restart etcd; true")


@step(FAULT, 1, lambda life: {"host": hosts_with_data(life)}, codes=("disk_full",))
def fill_disk(life: Life, host: str) -> None:
    faults.fill_disk(life.site, host)
    life.crashed.discard(host)


@step(
    FAULT,
    1,
    lambda life: {"host": [name for name in hosts_with_data(life) if name not in life.state.hosts_where("is_blocked")]},
    codes=("peer_unreachable",),
)
def block_port(life: Life, host: str) -> None:
    faults.block_port(life.site, host)


@step(FAULT, 1, lambda life: {"host": [*hosts_with_data(life)[:1], "all"]}, codes=("certificate_expired",))
def expire_certificates(life: Life, host: str) -> None:
    for target in [*reachable_hosts(life), CLIENT] if host == "all" else [host]:
        faults.expire_certificates(life.site, target, life.state.hosts[target]["pem"])


@step(FAULT, 0.5, lambda life: only_if(life.site.has_ca))
def lose_ca(life: Life) -> None:
    shutil.rmtree(life.site.directory() / "etcd-ca")


@step(FAULT, 0.4, lambda life: only_if(life.is_calm and life.site.variables["version"] == VERSIONS[-1]))
def toggle_shared_binary(life: Life) -> None:
    """Switches the second cluster's member on n1 between its own etcd binary and the role's."""
    swap = f"s#={OWN_BINARY} #={SHARED_BINARY} #; t; s#={SHARED_BINARY} #={OWN_BINARY} #"
    if "n1" in life.site.group:
        life.site.shell("n1", f"sed -i '{swap}' /etc/systemd/system/events.service; systemctl daemon-reload")
        life.site.shell("n1", "systemctl restart events")
