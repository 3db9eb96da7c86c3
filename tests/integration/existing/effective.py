# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a member effectively runs with, according to systemd, the kernel and etcd, and how two such states differ."""

from __future__ import annotations

import json
import re

from etcd_testbed.gateway import GatewayError
from tests.integration.existing import day_two

# Properties that describe a run of the unit, where it was read from, or which other units are loaded.
_STATE = re.compile(
    r".*(Timestamp(Monotonic)?|PID|Current|Available|Peak|Result|Bytes|Packets|Operations)|CPUUsageNSec|ControlGroupId"
    r"|ExecMain.*|InvocationID|NRestarts|FragmentPath|Environment(Files)?|StatusText|ExecStart(Ex)?|Can.*|WatchdogUSec"
    r"|RestartUSecNext|BoundBy|ConsistsOf|RequiredBy"
)
_LISTS = re.compile("After|Before|BindsTo|Conflicts|Requires|RequiresMountsFor|Wants|OnFailure")
# The directive that also sets a property.
_SET_BY = {"NotifyAccess": "Type", "TimeoutAbortSec": "TimeoutStopSec", "GuessMainPID": "Type"}
_AMBIENT = re.compile(
    r"_|PWD|SHLVL|INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|MEMORY_PRESSURE_.*|ETCD_(?!TYPO|UNSUP).*"
)
# Fields of etcd's log that belong to its first start.
_FIRST_START = re.compile("ts|initial-cluster.*|member-initialized")


def files_and_process(cluster, name="node1"):
    """A value that changes with any file of the member or its units, and with a start of etcd."""
    roots = "/etc/store /etc/etcd /etc/quorum-etcd /etc/systemd/system /opt/store/run /var/lib/etcd"
    listing = cluster.shell(name, f"find {roots} -printf '%p %u %m %s %T@\\n' 2>&-; ls -R /srv/store; true")
    return listing, cluster.hosts[name].process_start("etcd")


def effective(cluster, name="node1"):
    """The facts as sets of values, by the name under which a plan would list them."""
    unit, facts = cluster.layout.unit, {}
    for line in cluster.shell(name, f"systemctl show {unit}").splitlines():
        key, _equals, value = line.partition("=")
        if not _STATE.fullmatch(key):
            directive = re.sub("USec$", "Sec", re.sub("(Soft|(?<=[a-z])Ex)$", "", key))
            values = value.split() if _LISTS.fullmatch(key) else [f"{key} {value.partition(' ; start_time')[0]}"]
            facts.setdefault(_SET_BY.get(directive, directive), set()).update(values)
    variables = day_two.environment(cluster, name)
    facts.update({key: {value} for key, value in variables.items() if not _AMBIENT.fullmatch(key)})
    log = cluster.shell(
        name, "journalctl --sync; journalctl --output cat --all | grep -F 'starting an etcd server' | tail -1"
    )
    facts.update({key: {str(value)} for key, value in json.loads(log).items() if not _FIRST_START.fullmatch(key)})
    facts["other clients"] = {_accepts(cluster, "someone-else")}
    facts["process user"] = {cluster.shell(name, "stat -c %u:%g /proc/$(pgrep -x etcd)")}
    facts["active units"] = set(
        cluster.shell(name, "for unit in app web; do systemctl -q is-active $unit && echo $unit; done; true").split()
    )
    return facts


def lost(before, after):
    """The names of the facts that no longer hold."""
    return {key for key, values in before.items() if not values <= after.get(key, set())}


def _accepts(cluster, common_name):
    try:
        cluster.layout.client(common_name=common_name).ask(lambda member: member.put("probe", "yes"))
    except GatewayError:
        return False
    return True
