# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cron expressions and their systemd calendar expressions."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.cron import as_calendar, is_cron

EQUIVALENT = {
    "0 3 * * *": "*-*-* 03:00:00",
    "* * * * *": "*-*-* *:*:00",
    "*/15 */6 * * *": "*-*-* 00/6:00/15:00",
    "0 */24 */2 * *": "*-*-01/2 00:00:00",
    "5,35 8-12/2 1 JAN,jul *": "*-01,07-01 08,10,12:05,35:00",
    "0 3 * * mon-wed": "Mon,Tue,Wed *-*-* 03:00:00",
    " 0  3 * * 0,7": "Sun *-*-* 03:00:00",
    "@daily": "daily",
    "@weekly": "Sun *-*-* 00:00:00",
}
WITHOUT_EQUIVALENT = ("0 3 1 * mon", "60 3 * * *", "0 3 * * 8", "*/0 3 * * *", "0 5-3 * * *", "0 0 3 * * ?", "@reboot")


@pytest.mark.parametrize("cron", [*EQUIVALENT, *WITHOUT_EQUIVALENT])
def test_conversion(cron: str) -> None:
    assert (is_cron(cron), as_calendar(cron)) == (True, EQUIVALENT.get(cron, ""))


@pytest.mark.parametrize("calendar", [*EQUIVALENT.values(), "@1893456000", "Mon *-*-* 03:00 UTC", ""])
def test_a_calendar_expression_is_not_cron(calendar: str) -> None:
    assert not is_cron(calendar)
