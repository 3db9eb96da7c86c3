# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that make up a plan."""

from __future__ import annotations

import typing as t

from .model import hex_id

ADD_LEARNER = "add_learner"
ADD_VOTER = "add_voter"
UPDATE_PEER_URLS = "update_peer_urls"
PROMOTE = "promote"
MOVE_LEADER = "move_leader"
REMOVE = "remove"
ENABLE_DOWNGRADE = "enable_downgrade"
CANCEL_DOWNGRADE = "cancel_downgrade"
DEFRAGMENT = "defragment"
COMPACT = "compact"
DISARM_NOSPACE = "disarm_nospace"
DISARM_CORRUPT = "disarm_corrupt"


class Step(t.NamedTuple):
    """One mutating request to etcd. `member_id` is 0 until etcd has assigned an ID."""

    action: str
    member_id: int = 0
    name: str = ""
    peer_urls: tuple[str, ...] = ()

    @property
    def label(self) -> str:
        """The name to use for the member in messages."""
        if self.name:
            return self.name
        if self.member_id:
            return hex_id(self.member_id)
        return ", ".join(self.peer_urls)

    def __str__(self) -> str:
        """Returns the step as a verb phrase that can follow `cannot`, such as `promote etcd-4`."""
        # An action without a description, such as `upgrade`, is used as the verb.
        template = _DESCRIPTIONS.get(self.action, f"{self.action} {{}}")
        return template.format(self.label)


_DESCRIPTIONS: t.Mapping[str, str] = {
    ADD_LEARNER: "add {} as a learner",
    ADD_VOTER: "add {} as a voter",
    UPDATE_PEER_URLS: "update the peer URLs of {}",
    PROMOTE: "promote {}",
    MOVE_LEADER: "move leadership to {}",
    REMOVE: "remove {}",
    COMPACT: "compact the keyspace",
    DISARM_NOSPACE: "disarm the NOSPACE alarm on {}",
    DISARM_CORRUPT: "disarm the CORRUPT alarm on {}",
}
