# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the text of a next step, as an operator whose lost hosts never return."""

from __future__ import annotations

import re

from tests.small_scope.advice.effects import CONFIRMATIONS
from tests.small_scope.advice.states import DAMAGED, HEALTHY, STOPPED, UNSTARTED
from tests.support.next_steps import step_of
from tests.support.site import codes, failed

_VARIABLE = r"-e etcd_cluster_\w+=[\w,./-]*\w"


def follow(broken, step):
    """Runs the commands of the first alternative that applies. Returns those that it has run."""
    for alternative in re.split(r"(?<=\.) (?!After the join)|, or ", step):
        found = [(match, action) for pattern, action in _ACTIONS.items() for match in re.finditer(pattern, alternative)]
        found.sort(key=lambda pair: pair[0].start())
        done = [match[0] for match, action in found if action(broken, *match.groups()) is not False]
        if done:
            return done
    raise AssertionError(f"nothing can be done: {step}")


def _playbook(broken, name, variables):
    options = variables.replace("FILE", str(broken.backup)).split()
    failures = _failures(broken, name, options)
    if name == "restore" and codes(failures) == {"later_writes_exist"}:
        # A damaged WAL shows the write that the backup lacks. Its loss may be confirmed only if no copy has it.
        assert not broken.state.has_usable_data, failures
        options += _confirmation(failures)
        failures = _failures(broken, name, options)
    if name in ("recover", "restore"):
        assert failures
        assert codes(failures) <= set(CONFIRMATIONS), failures
        failures = _failures(broken, name, [*options, *_confirmation(failures)])
    assert failures == [], failures


def _confirmation(failures):
    return " ".join(re.findall(_VARIABLE, step_of(failures[0]))).split()


def _failures(broken, name, options):
    return [result for result in failed(broken.run(name, *options)) if not result.get("unreachable")]


def _shell(broken, command, host):
    broken.site.shell(host, f"timeout 60 {command}")


def _add_hosts(broken, hosts):
    added = [host for host in hosts if host not in broken.group]
    broken.group += added
    return bool(added)


def _add_hosts_with_data(broken, names=""):
    hosts = broken.hosts_that_are(HEALTHY, STOPPED, DAMAGED)
    return _add_hosts(broken, [host for host in hosts if not names or broken.member_name(host) in names.split()])


def _add_unstarted_host(broken, address):
    return _add_hosts(
        broken, [host for host in broken.hosts_that_are(UNSTARTED) if broken.site.address(host) == address]
    )


def _drop_hosts(broken, hosts):
    broken.group = [host for host in broken.group if host not in hosts.split(", ")]


def _set_name(broken, host, name):
    broken.host_variables[host]["etcd_cluster_member_name"] = name


_ACTIONS = {
    rf"quorum\.etcd\.(?!status|adopt)(\w+)((?: {_VARIABLE})*)": _playbook,
    r"(systemctl (?:start|enable) [\w -]+?) on (node\d)": _shell,
    r"has the data of (.+?), add it to the group": _add_hosts_with_data,
    r"add their hosts to the group": _add_hosts_with_data,
    r"Add the host of https://([\d.]+):": _add_unstarted_host,
    r"[Rr]emove ((?:node\d(?:, )?)+) from the group": _drop_hosts,
    r"Set etcd_cluster_member_name of (\w+) to ([\w-]+)": _set_name,
    # The next run of `status` is the wait.
    r"within a minute": lambda _broken: None,
}
