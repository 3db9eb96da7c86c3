# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The quorum diagrams in docs/reference/safety-model.md, computed with the core's planner."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

import matplotlib

matplotlib.use("agg")
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import ABSENT, PRESENT, PROMOTED, Goal, Plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster, Member, Status
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.projection import project
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import is_healthy, quorum_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import ADD_VOTER, Step
from matplotlib import pyplot as plt  # must follow matplotlib.use
from matplotlib.patches import Circle, FancyBboxPatch

from ..figure_files import save_figure

CLUSTER_ID, RELEASE = 0xC1, "3.6.16"
INK, LINE = "#1f2328", "#7d8590"
GREEN, BLUE, YELLOW, RED, WHITE = "#7ad08a", "#9cc8ff", "#ffd65c", "#ff9a92", "#ffffff"
SAFE, AT_RISK, LOST = "#e9f9ec", "#fff6d6", "#ffe4e1"
CARD, GAP, HEIGHT = 2.3, 0.35, 2.15
RADIUS = 0.22


class Frame(NamedTuple):
    """An event and the resulting cluster."""

    event: str
    cluster: Cluster


def url_of(name: str) -> str:
    return f"http://{name}.example.org:2380"


def observed(up: Sequence[str], down: Sequence[str] = (), learner: str = "") -> Cluster:
    """A cluster with healthy and failed voting members, and optionally a live learner."""
    names = sorted({*up, *down, learner} - {""})
    members = [Member(number, name, (url_of(name),), (), name == learner) for number, name in enumerate(names, 1)]
    responding = [member for member in members if member.name not in down]
    leader = responding[0].member_id if len(up) > len(down) else 0
    return Cluster(
        CLUSTER_ID,
        tuple(members),
        tuple(
            Status(CLUSTER_ID, one.member_id, RELEASE, leader, 2, 9, 9, is_learner=one.is_learner) for one in responding
        ),
        leader_id=leader,
        has_quorum=bool(leader),
        live_learner_ids=tuple(one.member_id for one in members if one.is_learner),
    )


def changed(before: Cluster, state: str, name: str) -> Frame:
    """The first step of the core's plan, and its result."""
    found = plan(before, Goal(state, Identity(name, (url_of(name),))))
    assert isinstance(found, Plan), found
    return Frame(str(found.steps[0]).replace(url_of(name), name), project(before, found.steps[0]))


def joining(name: str, voters: Sequence[str]) -> list[Frame]:
    caught_up = observed(voters, learner=name)
    return [
        changed(observed(voters), PRESENT, name),
        Frame(f"{name} starts and catches up", caught_up),
        changed(caught_up, PROMOTED, name),
    ]


def pictures() -> dict[str, list[Frame]]:
    """The frames of each picture."""
    three, two = ("n1", "n2", "n3"), ("n1", "n2")
    lost = observed(two, down=("n3",))
    return {
        "join": [Frame("three voters", observed(three)), *joining("n4", three)],
        "replace": [Frame("n3 is lost", lost), changed(lost, ABSENT, "n3"), *joining("n4", two)],
        "add-first": [
            Frame("n3 is lost", lost),
            Frame("add n4 first", project(lost, Step(ADD_VOTER, 4, "n4", (url_of("n4"),)))),
        ],
        "recover": [
            Frame("n2 and n3 are lost", observed(("n1",), down=("n2", "n3"))),
            Frame("stop n1, take a snapshot", observed((), down=three)),
            Frame("restore it on all hosts", observed((), down=three)),
            Frame("start all as a new cluster", observed(three)),
        ],
    }


def caption(cluster: Cluster) -> tuple[str, str]:
    """A frame's quorum arithmetic and background colour."""
    quorum = quorum_of(cluster)
    counted = f"{quorum.healthy} of {quorum.voters} voters healthy\nquorum {quorum.size}, "
    if not quorum.holds:
        return f"{counted}no writes", LOST
    return f"{counted}tolerates {quorum.fault_tolerance}", SAFE if quorum.fault_tolerance else AT_RISK


def draw(frames: Sequence[Frame], file: Path) -> None:
    width = len(frames) * (CARD + GAP) - GAP + 0.1
    figure = plt.figure(figsize=(width, HEIGHT))
    axis = figure.add_axes((0, 0, 1, 1))
    axis.set_xlim(0, width)
    axis.set_ylim(0, HEIGHT)
    axis.axis("off")
    for number, frame in enumerate(frames):
        left = 0.05 + number * (CARD + GAP)
        _card(axis, left, frame)
        if number:
            arrow = {"arrowstyle": "-|>", "color": LINE, "lw": 1.4, "shrinkA": 0, "shrinkB": 0}
            axis.annotate("", (left - 0.04, HEIGHT / 2), (left - GAP + 0.04, HEIGHT / 2), arrowprops=arrow)
    save_figure(figure, file, transparent=True)


def _card(axis: plt.Axes, left: float, frame: Frame) -> None:
    text, colour = caption(frame.cluster)
    shape = "round,pad=0,rounding_size=0.09"
    axis.add_patch(FancyBboxPatch((left, 0.05), CARD, HEIGHT - 0.1, shape, facecolor=colour, edgecolor=LINE, lw=1))
    middle = left + CARD / 2
    axis.text(middle, HEIGHT - 0.32, frame.event, ha="center", va="center", fontsize=9.5, color=INK, weight="bold")
    members = frame.cluster.members
    for place, member in enumerate(members):
        _member(axis, middle + (place - (len(members) - 1) / 2) * 2.35 * RADIUS, frame.cluster, member)
    axis.text(middle, 0.42, text, ha="center", va="center", fontsize=9, color=INK, linespacing=1.4)


def _member(axis: plt.Axes, x: float, cluster: Cluster, member: Member) -> None:
    responds = any(status.member_id == member.member_id for status in cluster.statuses)
    if is_healthy(cluster, member):
        colour = BLUE if member.is_learner else GREEN
    elif responds:
        colour = YELLOW
    else:
        colour = RED if member.is_started else WHITE
    style = "--" if member.is_learner else "-"
    axis.add_patch(Circle((x, 1.22), RADIUS, facecolor=colour, edgecolor=INK, lw=1, linestyle=style))
    name = member.name or next(iter(member.peer_urls)).partition("://")[2].partition(".")[0]
    axis.text(x, 1.215, name, ha="center", va="center", fontsize=9.5, color=INK)
