# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retries of membership changes whose response is lost."""

from __future__ import annotations

from unittest import mock

import pytest

from etcd_testbed import waiting
from etcd_testbed.gateway import GatewayError


def test_a_change_that_was_applied_despite_a_timeout_succeeds():
    promote = mock.Mock(side_effect=[TimeoutError(), GatewayError(400, 9, waiting.ALREADY_PROMOTED)])
    waiting.for_change("the promotion", promote, waiting.ALREADY_PROMOTED)
    assert promote.call_count == 2


@pytest.mark.parametrize(
    "message", ["etcdserver: can only promote a learner member which is in sync with leader", waiting.ALREADY_REMOVED]
)
def test_other_errors_do_not_count_as_success(message):
    promote = mock.Mock(side_effect=GatewayError(400, 9, message))
    with pytest.raises(waiting.NotInTime):
        waiting.for_change("the promotion", promote, waiting.ALREADY_PROMOTED, timeout=0)
