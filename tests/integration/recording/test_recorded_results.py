# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module results with which the role's steps are tested still match what the modules return."""

import json

import pytest

from tests.support.module_results import RECORDED
from tests.support.recording.playbooks import record
from tests.support.recording.shapes import differences

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]


@pytest.mark.usefixtures("engine")
def test_new_recording_has_the_keys_and_types_of_the_committed_one():
    committed = {path.stem: json.loads(path.read_text()) for path in RECORDED.glob("*.json")}
    changes = "\n".join(differences(committed, record()))
    assert not changes, f"{changes}\nRecord them again: PYTHONPATH=.cache/collections python -m tests.support.recording"
