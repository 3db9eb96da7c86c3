# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from datetime import datetime, timedelta, timezone

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.converters import ConversionError
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.log_position import log_position
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import unix_time, utc_text


def test_conversions_agree_with_datetime():
    for number, seconds in enumerate(range(86400, 4_300_000_000, 1_999_999)):
        zone = timezone(timedelta(minutes=number % 96 * 15 - 720))
        assert unix_time(datetime.fromtimestamp(seconds, zone).isoformat()) == seconds
        assert utc_text(seconds) == datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


@pytest.mark.parametrize("load", [str, yaml.safe_load])
@pytest.mark.parametrize(
    "text",
    [
        "2028-02-29T23:30:00Z",
        "2028-03-01T00:30:00+01:00",
        "2028-02-29 18:00:00 -0530",
        "2028-02-29t23:30z",
        "2028-02-29 23:30:00 UTC",
        "20280229T233000Z",
        "2028-02-29T23-30-00Z",
        "2028-02-29T23:30:00,000900+00",
    ],
)
def test_each_spelling_of_a_time_is_the_same_target(load, text):
    assert log_position(load(text)) == "2028-02-29T23:30:00Z"


def test_milliseconds_are_kept():
    assert log_position("2028-02-29T23:30:00.25Z") == "2028-02-29T23:30:00.25Z"


@pytest.mark.parametrize(
    "value",
    [
        "2027-01-02T09:30:00",
        yaml.safe_load("2027-01-02 09:30:00"),
        yaml.safe_load("2027-01-02"),
        "2027-02-29T09:30:00Z",
        "2027-13-01T09:30:00Z",
        "1969-12-31T09:30:00Z",
        "9999-12-31T23:30:00-01:00",
        "2027-01-02T25:30:00Z",
        "2027-01-02 09:30:00 CET",
        "2027-01-02T09-30-00",
        "yesterday",
    ],
)
def test_local_or_invalid_time_is_rejected(value):
    with pytest.raises(ConversionError):
        log_position(value)
