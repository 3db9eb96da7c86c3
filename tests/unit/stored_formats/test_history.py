# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's history record, and the cluster name in its unit."""

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.history import HISTORY, read_history

from tests.support.ansible_playbook import ROOT

SAMPLE = (Path(__file__).parent / "fixtures" / "history" / "etcd.history.json").read_text()
WITH_INPUTS = (Path(__file__).parent / "fixtures" / "history" / "inputs.history.json").read_text()


def history_in(folder):
    return read_history(str(folder / "history.json"), str(folder / "etcd.service"), str(folder / "data"), "")


@pytest.mark.parametrize("text", [SAMPLE, WITH_INPUTS], ids=["without inputs", "with inputs"])
def test_version_1_is_read_whole(tmp_path, text):
    (tmp_path / "history.json").write_text(text)
    assert HISTORY.encode(history_in(tmp_path)["record"]) == text


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("", "record_unreadable"),
        (SAMPLE[:50], "record_unreadable"),
        (SAMPLE.replace("[]", "null"), "record_unreadable"),
        (WITH_INPUTS.replace('"playbooks"', '"other"'), "record_unreadable"),
        (WITH_INPUTS.replace('"invocations": [', '"invocations": [], "other": ['), "record_unreadable"),
        (SAMPLE.replace(": 1,", ": 2,"), "format_too_new"),
    ],
)
def test_an_unusable_record_is_not_a_missing_one(tmp_path, text, code):
    (tmp_path / "history.json").write_text(text)
    assert history_in(tmp_path)["error"]["code"] == code


def test_without_a_record_the_unit_has_the_name(tmp_path):
    (tmp_path / "data" / "member-before-restore-1" / "wal" / "0.wal").mkdir(parents=True)
    assert not any(history_in(tmp_path).values())
    template = (ROOT / "roles" / "etcd_cluster" / "templates" / "etcd.service.j2").read_text()
    (tmp_path / "etcd.service").write_text(template.replace("{{ etcd_cluster__options.name }}", "eu-1.orders"))
    assert history_in(tmp_path)["unit_name"] == "eu-1.orders"
