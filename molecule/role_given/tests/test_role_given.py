# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After two restarts, each member uses the company certificates and rejects the old ones. No write was lost."""

from __future__ import annotations

import os
from pathlib import Path

from etcd_testbed.verification.served import (
    PKI,
    test_certificates_of_the_old_ca_are_refused,
    test_what_is_served_is_new,
    test_what_is_served_is_of_another_ca,
)
from etcd_testbed.verification.starts import test_members_were_restarted_for_their_trust_only_and_never_twice
from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = [
    "test_certificates_of_the_old_ca_are_refused",
    "test_members_were_restarted_for_their_trust_only_and_never_twice",
    "test_no_acknowledged_write_is_lost",
    "test_what_is_served_is_new",
    "test_what_is_served_is_of_another_ca",
    "test_write_gaps_are_reported",
]


def test_host_has_the_provided_certificates(node):
    new = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]) / "lab" / "given" / "new"
    given = {
        path.name: path.read_text("utf-8-sig").split() for path in [*new.glob("*.crt"), *(new / node.name).iterdir()]
    }
    assert len(given) == 8
    assert {name: node.host.file(f"{PKI}/{name}").content.decode().split() for name in given} == given
