# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a member's data is missing or damaged.

The repair of either discards the data, so each needs evidence from the files.
"""

from __future__ import annotations

import re
import typing as t

from ..deploy.host_checks import check_dirs_unchanged
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..state.finding import Finding
from ..state.hosts import ABSENT, DATA, EMPTY, INCOMPLETE, DataDir, Host, Overrides, PriorConfig
from . import exits
from .observation import MemberHost, Observation

MOVED = (codes.DATA_DIR_CHANGED, codes.WAL_DIR_CHANGED)
_MISSING = (ABSENT, EMPTY, INCOMPLETE)
_ACKNOWLEDGED = re.compile(r"tocommit\((\d+)\)")


def wrong_directory_findings(host: MemberHost) -> t.Iterator[Finding]:
    """Yields a finding if the inventory names a data or WAL directory that the member does not use.

    The inspection of that directory then says nothing about the member's data.
    """
    data = host.observed["host"]["data_dir"]
    past = host.observed["host"]["past"]
    prior = PriorConfig(
        data_dir=past["data_dir"] or "",
        process_data_dir=past["process_data_dir"] or "",
        holds_data=past["holds_data"],
        wal_dir=past["wal_dir"] or "",
        process_wal_dir=past["process_wal_dir"] or "",
        holds_log=past["holds_log"],
        is_unfinished=past["unfinished"],
    )
    inspected_dir = DataDir(data["state"], path=data["path"], wal_dir=data["wal_dir"])
    refusal = check_dirs_unchanged([Host(host.name, (), inspected_dir, past=prior)], Overrides())
    if refusal:
        option = "data_dir" if refusal.code == codes.DATA_DIR_CHANGED else "wal_dir"
        variable = terms.option(option)
        step = advise(
            "Revert {}. To move the directory, see docs/reference/configuration.md#directory-changes.", variable
        )
        yield Finding(refusal.code, f"{refusal.message}.", step)
    elif host.is_running and data["state"] in _MISSING and not (host.detached or prior.process_data_dir):
        names = advise("{} and {}", terms.option("data_dir"), terms.option("wal_dir"))
        yield Finding(
            codes.DATA_DIR_CHANGED,
            f"{host.name} is running, but not with data in {data['path']}.",
            advise("Set {} to the directories that it uses{}.", names, Advice("", foreign=", or unset them")),
            evidence=tuple(filter(None, [data["reason"]])),
        )


def has_not_joined(observation: Observation, host: MemberHost) -> bool:
    """Returns whether the host is not expected to have data, and lacks the settings for a first start."""
    observed = host.observed["host"]
    if host.data["state"] not in (ABSENT, EMPTY) or observed["first_start"]:
        return False
    member = observation.member_of(host)
    return observed["past"]["unfinished"] or bool(member and not member["name"])


def is_missing(observation: Observation, host: MemberHost) -> bool:
    """Returns whether the host should have a member's data, but its data directory is absent, empty or incomplete."""
    # The member's health is ignored, because etcd reports a member that runs on deleted files as healthy.
    may_be_member = bool(observation.member_of(host)) or not observation.members
    expects_data = may_be_member and not host.observed["host"]["past"]["unfinished"]
    return expects_data and host.data["state"] in _MISSING


def exit_concerns_current_data(host: MemberHost, reason: exits.Exit) -> bool:
    """Returns whether a logged exit that blames the data concerns the member's current files and process."""
    evidence = host.evidence
    if evidence["data_is_newer"] or host.observed["service"]["state"] == "active":
        return False
    if reason is not exits.OUTDATED or host.data["state"] != DATA:
        return True
    # etcd logs the same after a start without these files, as before their disk was mounted.
    acknowledged = _ACKNOWLEDGED.search(evidence["exit_reason"])
    return bool(acknowledged and (evidence["last_index"] or 0) < int(acknowledged[1]))
