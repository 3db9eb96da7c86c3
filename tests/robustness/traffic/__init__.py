# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates client traffic during membership changes, and checks that the responses were correct.

    traffic = Traffic(cluster, drivers=3, seed=7)
    traffic.start()
    ...                             # changes, faults
    history = traffic.stop()        # every live voter can be read again
    assert check(history) == []

Without the test bed's cluster: ``python -m tests.robustness.traffic``.

driver              one client: puts random keys through one member, and validates them through another
requests            the driver's gateway requests and the parsing of their responses
endpoints           the client URLs of the running members
watching            collects watch events, during the run and at its end
history             the recorded operations, watches and voter data, and their JSON Lines format
store               the store at each revision, replayed from the voters' data
judgement           checks the responses against the store and their real-time order
by_porcupine        cross-checks histories with Porcupine, an independent checker
planted             histories with an injected fault, for testing the checkers
summary             the operations as a table

membership          clients that change the membership concurrently
member_lists        checks that member lists and membership changes are linearizable
"""

from __future__ import annotations

from .history import History, Operation
from .judgement import Violation, check
from .traffic import Traffic

__all__ = ["History", "Operation", "Traffic", "Violation", "check"]
