# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lookup of recorded module results, and their comparison with a new recording."""

import json

import pytest

from tests.support.module_results import RECORDED, SAME_KEYS_AS, WRITTEN, default_result
from tests.support.recording.shapes import differences


def test_unrecorded_variant_fails():
    with pytest.raises(AssertionError, match="etcd_member has no result for unknown"):
        default_result("etcd_member", "unknown")


def test_no_substitute_hides_a_recorded_result():
    recorded = {f"{path.stem} {name}" for path in RECORDED.glob("*.json") for name in json.loads(path.read_text())}
    assert not recorded & {*SAME_KEYS_AS, *WRITTEN}


@pytest.mark.parametrize(
    ("committed", "recorded", "expected"),
    [
        ({"size": 1}, {"size": 2.5}, []),
        ({"/etc/a": "checksum"}, {"/etc/b": "checksum"}, []),
        ({"leader": None}, {"leader": "n1"}, []),
        ({"waits": []}, {"waits": [{"seconds": 1}]}, []),
        ([{"id": 1}, {"name": "n1"}], [{"name": "n2"}, {"id": 2}, {"id": 3}], []),
        ({"old": None}, {"new": None}, ["results.new: added", "results.old: removed"]),
        ({"changed": True}, {"changed": 1}, ["results.changed: was boolean, is now number"]),
        ({"urls": []}, {"urls": {}}, ["results.urls: was list, is now dictionary"]),
        ({"members": [{"id": 1}]}, {"members": [{"id": "a"}]}, ["results.members[].id: was number, is now string"]),
    ],
)
def test_only_keys_and_types_are_compared(committed, recorded, expected):
    assert list(differences(committed, recorded)) == expected
