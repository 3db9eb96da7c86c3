# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The writer against a member that is slower than its schedule."""

import itertools
import time
from unittest import mock

from etcd_testbed.writer import Writer

SECONDS_PER_PUT = 0.02


def slow_cluster():
    revisions = itertools.count(2)

    def put(_key, _value, timeout):
        time.sleep(min(timeout, SECONDS_PER_PUT))
        if timeout < SECONDS_PER_PUT:
            raise TimeoutError
        return next(revisions)

    cluster = mock.Mock(endpoints=["slow"])
    cluster.gateway_of.return_value.put = put
    return cluster


def test_a_writer_that_falls_behind_drops_the_overdue_puts_and_keeps_writing():
    with Writer(slow_cluster(), rate=10 / SECONDS_PER_PUT, workers=1, deadline=0.1) as writer:
        writer.wait_acknowledged(30, timeout=20)
    (results,) = writer._seen
    assert results.failed_at
    assert not results.refusals
