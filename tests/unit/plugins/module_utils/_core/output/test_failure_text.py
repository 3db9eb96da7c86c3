# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failure as a few short lines."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.controller import missing_group_refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.failure_text import (
    brief_result,
    failure_text,
    whole_result,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.lines import table
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import refusal_result
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

URL = "https://a-very-long-name.of-a-member.in-a-data-center.example.org:2379"
REFUSED = refusal_result(
    Refusal("would_lose_quorum", f"cannot reach {URL} " + "and more " * 20, "Start n1.", Quorum(3, 2), Quorum(2, 1))
)


def test_a_refusal_has_the_cause_the_arithmetic_and_the_next_step_in_80_columns():
    lines = f"[ERROR]: {failure_text(REFUSED)}".splitlines()
    assert max(map(len, lines)) < 80
    assert any(URL in line for line in lines)
    assert [line.split()[:4] for line in lines[-3:]] == [
        ["Now:", "2", "of", "3"],
        ["After:", "1", "of", "2"],
        ["Next:", "Start", "n1."],
    ]


@pytest.mark.parametrize(
    "result",
    [
        {"msg": "first problem\nsecond problem"},
        {"msg": "timeout. Retry.", "error": {"code": "timeout", "message": "timeout", "next_step": "Retry."}},
        {**REFUSED, "msg": f"The backup was saved. {REFUSED['msg']} The copy failed."},
    ],
)
def test_no_word_of_a_message_is_lost(result):
    assert [word for word in failure_text(result).split() if word != "Next:"] == result["msg"].split()


def test_the_rows_of_a_table_stay_whole():
    rows = table([("Member", "URL", "Other URL"), ("n1", URL, URL)])
    assert failure_text({"msg": "\n".join(["The members are:", *rows])}).splitlines()[1:] == rows


def test_a_report_keeps_its_paragraphs_and_its_indentation():
    report = f"Attention.\n\n! n1 is down.\n  Evidence: at\n            {URL}/and/a/long/path"
    assert failure_text({"msg": report}) == report


@pytest.mark.parametrize("fields", [REFUSED, {"msg": "first\nsecond", "findings": [{"code": "alarm"}]}])
def test_later_tasks_read_the_whole_failure(fields):
    result = {"failed": True, **fields}
    restored = whole_result(brief_result(result))
    assert {name: restored[name] for name in result} == result


@pytest.mark.parametrize("result", [{}, {"diff": {"prepared": "plan"}}, {"diff": [{"before": "", "after": "a"}]}])
def test_other_results_are_read_as_they_are(result):
    assert whole_result(result) is result


def test_the_brief_result_keeps_the_code_and_the_warnings():
    brief = brief_result({**REFUSED, "changed": True, "warnings": ["w"], "members": []})
    del brief["msg"], brief["diff"]
    assert brief == {"failed": True, "changed": True, "warnings": ["w"], "refusal": {"code": "would_lose_quorum"}}


@pytest.mark.parametrize(
    ("group", "named", "words"),
    [
        ("etcd", [None], ("group etcd,", "=NAME")),
        ("etcd", [None, "store"], ("group etcd,", "=store")),
        ("store", ["store"], ("group etcd,", "=store")),
        ("typo", ["typo"], ("group typo,", "=NAME")),
    ],
    ids=["no group", "named by a host", "named for all hosts", "misspelled with -e"],
)
def test_a_missing_group_is_named_with_the_way_to_select_one(group, named, words):
    refusal = missing_group_refusal(group, {"store": ["n1"]}, named)
    assert (refusal.code, words[0] in refusal.message, words[1] in refusal.next_step) == (
        "invalid_variable",
        True,
        True,
    )
