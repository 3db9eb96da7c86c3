# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The membership procedures under comparison: playbooks with etcd_member, and two ways to use etcdctl."""

from __future__ import annotations

import json
import re
import time
from abc import abstractmethod
from contextlib import AbstractContextManager
from pathlib import Path
from types import TracebackType
from typing import ClassVar

from etcd_testbed import Cluster, Member
from etcd_testbed.backend import EtcdctlFailed
from etcd_testbed.session import current
from tests.support.ansible_playbook import run
from tools.demo.hosts import Hosts

PLAYBOOKS = Path(__file__).parents[2] / "examples"
TEMPORARY = re.compile("unhealthy cluster|in sync with leader|not supported for learner")
RETRY_TIMEOUT = 30.0
SECONDS_BETWEEN_ATTEMPTS = 0.5


class Operator(AbstractContextManager["Operator"]):
    """Changes the membership of one cluster."""

    name: ClassVar[str]

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        """There is nothing to clean up by default."""

    @abstractmethod
    def join(self, host: Member) -> None: ...

    @abstractmethod
    def remove(self, member: Member) -> None: ...


class Baseline(Operator):
    """Changes nothing."""

    name = "baseline"

    def join(self, host: Member) -> None:
        raise AssertionError(host)

    def remove(self, member: Member) -> None:
        raise AssertionError(member)


class MemberModule(Operator):
    """Runs the playbooks in examples/."""

    name = "quorum.etcd"

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self._directory = current().new_directory()
        self._hosts = Hosts(cluster.members, self._directory)

    def __enter__(self) -> MemberModule:
        self._hosts.__enter__()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._hosts.__exit__(kind, problem, trace)

    def join(self, host: Member) -> None:
        self._play("join.yml", "--limit", host.name)

    def remove(self, member: Member) -> None:
        self._play("remove.yml", "-e", f"member={member.name}")

    def _play(self, playbook: str, *arguments: str) -> None:
        ended = run(["-i", str(self._hosts.inventory), str(PLAYBOOKS / playbook), *arguments], self._directory)
        failed = next((task for task in ended if task.outcome not in ("ok", "skipped")), None)
        if failed is not None or not ended:
            raise RuntimeError(
                f"{playbook} {' '.join(arguments)}: {failed.result.get('msg') if failed else 'no task was run'}"
            )


class Etcdctl(Operator):
    """Follows etcd's op-guide/runtime-configuration.md: `member add`, start, `member remove`.

    The new member starts immediately after it is added, so the result is a lower bound for the manual procedure.
    """

    name = "etcdctl"

    def join(self, host: Member) -> None:
        self._add(host)

    def _add(self, host: Member, *options: str) -> None:
        printed = self._etcdctl("member", "add", host.name, f"--peer-urls={host.peer_url}", *options)
        host.start(dict(re.findall(r'^(ETCD_\w+)="(.*)"$', printed, re.MULTILINE)))

    def remove(self, member: Member) -> None:
        number = self._member_ids()[member.name]
        try:
            self._etcdctl("member", "remove", f"{number:x}")
        except EtcdctlFailed:
            # A member that removes itself applies the change and responds with "server stopped".
            if member.name in self._member_ids():
                raise

    def _member_ids(self) -> dict[str, int]:
        """Member IDs by name."""
        return {
            record["name"]: record["ID"]
            for record in json.loads(self._etcdctl("member", "list", "-w", "json"))["members"]
        }

    def _etcdctl(self, *arguments: str) -> str:
        """Retries temporary errors. etcd reports an unhealthy cluster for five seconds after a change."""
        end = time.monotonic() + RETRY_TIMEOUT
        while True:
            try:
                return self._cluster.etcdctl(*arguments)
            except EtcdctlFailed as failed:
                if not TEMPORARY.search(str(failed)) or time.monotonic() > end:
                    raise
            time.sleep(SECONDS_BETWEEN_ATTEMPTS)


class EtcdctlWithLearners(Etcdctl):
    """Uses `member add --learner` and `member promote`, and `move-leader` before it removes the leader."""

    name = "etcdctl, learners"

    def join(self, host: Member) -> None:
        self._add(host, "--learner")
        self._etcdctl("member", "promote", f"{self._member_ids()[host.name]:x}")

    def remove(self, member: Member) -> None:
        if member is self._cluster.leader:
            self._etcdctl("move-leader", f"{self._member_ids()[self._cluster.followers[0].name]:x}")
        super().remove(member)


OPERATORS: tuple[type[Operator], ...] = (MemberModule, EtcdctlWithLearners, Etcdctl)
