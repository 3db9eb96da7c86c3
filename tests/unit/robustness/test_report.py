# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From the record of a random history to what its page tells."""

from __future__ import annotations

import json
from itertools import pairwise
from pathlib import Path

import pytest

from tests.robustness.report import page
from tests.robustness.report.history import ClusterState, History, RecordUnreadable, Verdict, read
from tests.robustness.report.latency import Latency
from tests.robustness.report.layout import DESK, MOST_COLUMNS, Layout
from tests.robustness.report.palette import DARK, LIGHT
from tests.robustness.report.summary import MOST_SHOWN, Cell, Summary

SETTING = {"release": "3.5.16", "size": 2, "through": "etcd"}
UP, DOWN = {"role": "voter", "state": "up"}, {"role": "voter", "state": "down"}
NEW = {"role": "learner", "state": "unstarted"}
TOO_MANY = "etcdserver: too many learner members in cluster"
START = {"at": 0.0, "setting": SETTING, "seed": "7/0"}
ADD = (
    {"at": 1.0, "step": "add learner"},
    {"at": 1.1, "outcome": "done", "members": {"a": UP, "b": UP, "c": NEW}, "leader": "a"},
)
ADD_AGAIN = (
    {"at": 1.1, "step": "add learner"},
    {"at": 1.2, "outcome": TOO_MANY, "members": {"a": UP, "b": UP, "c": NEW}, "leader": "a"},
)
KILL = (
    {"at": 1.2, "step": "kill leader"},
    {"at": 3.2, "outcome": "done", "members": {"a": DOWN, "b": UP, "c": NEW}, "leader": "a"},
)
UPDATE = {"at": 3.2, "step": "update 2"}
HELD = {"at": 4.0, "violation": None, "counts": {"P2": {"checked": 9, "met": 9}, "S1": {"checked": 1, "met": 1}}}
VIOLATED = {**HELD, "violation": "P4, nobody changes role unasked: c is listed with isLearner=False"}


def history(folder: Path, *entries: dict, name: str = "0") -> History:
    record = folder / f"{name}.jsonl"
    record.write_text("".join(json.dumps(entry) + "\n" for entry in (START, *entries)))
    return read(record)


def write(at: float, latency_ms: float = 2.0, ok: bool = True) -> dict:
    return {"at": at, "write": {"latency_ms": latency_ms, "ok": ok}}


def latency_of(history: History) -> Latency:
    return Latency(history.writes, Layout(history))


def test_each_step_has_a_verdict_and_the_members_before_and_after_it(tmp_path):
    add, again, kill, last = history(tmp_path, *ADD, *ADD_AGAIN, *KILL, HELD).steps

    assert [step.verdict for step in (add, again, kill)] == [Verdict.DONE, Verdict.REFUSED, Verdict.DONE]
    assert again.outcome == TOO_MANY
    assert [host.label for host in add.before.values()] == ["voter", "voter"]
    assert [host.label for host in add.after.values()] == ["leader", "voter", "not started"]
    assert [host.label for host in kill.after.values()] == ["down", "voter", "not started"]
    assert (last.words, last.verdict) == ("last check", Verdict.DONE)
    assert [host.label for host in last.after.values()] == ["voter", "voter", "not started"]


@pytest.mark.parametrize(
    ("entries", "verdict", "headline"),
    [
        ((HELD,), Verdict.DONE, "History 7/0: every property held"),
        ((VIOLATED,), Verdict.VIOLATED, "History 7/0 violated P4, nobody changes role unasked"),
        ((UPDATE, VIOLATED), Verdict.VIOLATED, "History 7/0 violated P4, nobody changes role unasked"),
        ((UPDATE,), Verdict.BROKEN_OFF, "History 7/0: broken off"),
    ],
    ids=["held", "violated by the last check", "violated by a step", "broken off"],
)
def test_the_last_step_and_the_headline_tell_how_the_run_ended(tmp_path, entries, verdict, headline):
    found = history(tmp_path, *ADD, *entries)
    assert found.steps[-1].verdict is verdict
    assert page.headline(found) == headline


@pytest.mark.parametrize(
    ("text", "says"),
    [
        (None, "cannot be read: No such file or directory"),
        ("", "its first line names no setting"),
        ("hello", "line 1 is no JSON: 'hello'"),
        ('{"at": 0}', "its first line names no setting"),
        (json.dumps(START) + '\nhalf\n{"at": 1}\n', "line 2 is no JSON: 'half'"),
        (json.dumps({**START, "setting": {"colour": "red"}}), "is no record of this version"),
        (json.dumps(START) + '\n{"at": 1, "step": "put"}\n{"at": 2, "outcome": "done"}\n', "KeyError: 'members'"),
    ],
)
def test_what_is_no_record_is_named_in_one_line(tmp_path, text, says):
    record = tmp_path / "record.jsonl"
    if text is not None:
        record.write_text(text)
    with pytest.raises(RecordUnreadable) as refused:
        read(record)
    assert says in str(refused.value)
    assert str(record) in str(refused.value)
    assert "\n" not in str(refused.value)


def test_a_folder_without_records_is_refused(tmp_path):
    with pytest.raises(RecordUnreadable, match=r"has no records, which end in \.jsonl"):
        page.write(tmp_path)


def test_a_record_whose_last_line_is_half_written_is_read(tmp_path):
    history(tmp_path, *ADD, UPDATE)
    record = tmp_path / "0.jsonl"
    record.write_text(record.read_text() + '{"at": 3.4, "outc')
    assert [step.words for step in read(record).steps] == ["add learner", "update 2"]


def test_many_histories_are_counted_together(tmp_path):
    good = history(tmp_path, *ADD, *ADD_AGAIN, *KILL, HELD)
    bad = history(tmp_path, *ADD, *ADD_AGAIN, *KILL, UPDATE, VIOLATED, name="1")
    both = Summary.of([good, bad])

    assert (both.runs, both.steps, both.findings) == (2, 7, [bad])
    assert both.states == [ClusterState(2, 1, 1), ClusterState(2, 2, 0), ClusterState(2, 2, 1)]
    assert [str(state) for state in both.states] == ["1 of 2 up, 1 learner", "2 of 2 up", "2 of 2 up, 1 learner"]
    assert both.cell(ClusterState(2, 2, 0), "add learner") == Cell(done=2, refused=0, violated=0)
    assert both.cell(ClusterState(2, 2, 1), "add learner") == Cell(done=0, refused=2, violated=0)
    assert both.cell(ClusterState(2, 1, 1), "update") == Cell(done=0, refused=0, violated=1)
    verdicts = {found.code: found.verdict for found in (*both.always, *both.sometimes)}
    assert verdicts["P2"] == "held 18×"
    assert verdicts["P4"] == "violated 1×, held 0×"
    assert verdicts["P5"] == "never checked"
    assert verdicts["S1"] == "happened 2×"
    assert verdicts["S2"] == "did not happen"
    assert "P12" not in verdicts


def test_a_property_that_only_special_steps_check_is_told_of_where_one_did(tmp_path):
    violated = {**VIOLATED, "violation": "P12, a new voter stops writes no longer than an election: 8.1 s"}
    always = Summary.of([history(tmp_path, *ADD, violated)]).always
    assert [found.verdict for found in always if found.code == "P12"] == ["violated 1×, held 0×"]


def test_of_many_alike_findings_the_shortest_have_a_page_and_of_each_release_one_that_found_nothing(tmp_path):
    alike = [history(tmp_path, *ADD * (9 - number), VIOLATED, name=f"{number}") for number in range(9)]
    good = [history(tmp_path, *ADD * number, HELD, name=f"good{number}") for number in (1, 2)]
    summary = Summary.of([*alike, *good])
    assert [(found, len(of_it)) for found, of_it in summary.kinds] == [("P4, nobody changes role unasked", 9)]
    assert summary.shown == [*alike[: -MOST_SHOWN - 1 : -1], good[1]]
    assert [(release.runs, release.findings) for release in summary.releases] == [(11, 9)]


def test_actions_that_no_history_had_are_seen_among_many_only(tmp_path):
    one = history(tmp_path, *ADD, HELD)
    assert Summary.of([one]).actions == ["add learner"]
    assert {"add learner", "promote", "kill leader"} <= set(Summary.of([one, one]).actions)


def test_columns_stand_side_by_side_and_a_long_step_has_a_wider_one(tmp_path):
    layout = Layout(history(tmp_path, *ADD, *KILL, HELD))
    add, kill, last = layout.columns
    assert [after.left - before.left for before, after in pairwise(layout.columns)] == pytest.approx(
        [add.width, kill.width]
    )
    assert kill.width > last.width > add.width
    assert layout.x(1.2 + 1.0) == pytest.approx(kill.middle)


def test_the_columns_of_a_usual_history_fill_the_width_of_a_desk(tmp_path):
    layout = Layout(history(tmp_path, *ADD * 15, HELD))
    assert layout.right == pytest.approx(DESK)


def test_a_lane_tells_what_a_member_was_until_that_changed(tmp_path):
    layout = Layout(history(tmp_path, *ADD, *ADD_AGAIN, *KILL, UPDATE, VIOLATED))
    assert {lane.name: [str(span.what) for span in lane.spans] for lane in layout.lanes} == {
        "a": ["leader", "voter down"],
        "b": ["voter"],
        "c": ["learner not started"],
    }
    assert [(span.what.up, span.what.has_quorum) for span in layout.voters] == [(2, True), (1, False)]


def test_faults_that_outlast_their_step_are_drawn_until_they_end(tmp_path):
    """Bad links in a lane of their own, and a wrong clock in that of its member."""
    begun, kept, ended = (
        ({"at": at, "step": "put"}, {"at": at + 1, "outcome": "done", "members": {"a": host, "b": UP}, "links": links})
        for at, host, links in ((1.0, {**UP, "clock": "ahead"}, "slow"), (2.0, UP, "slow"), (3.0, UP, "steady"))
    )
    layout = Layout(history(tmp_path, *begun, *kept, *ended, HELD))
    assert [(span.left, span.what) for span in layout.bad_links] == [(layout.columns[0].left, "slow")]
    assert layout.bad_links[0].width == pytest.approx(layout.columns[2].left - layout.columns[0].left)
    assert [span.what.is_clock_ahead for span in layout.lanes[0].spans] == [True, False]
    assert ">slow</text>" in page.write(tmp_path / "0.jsonl")[0].read_text()


def test_a_member_that_others_cannot_connect_to_is_labeled_with_the_cause(tmp_path):
    ended = {"at": 2.0, "outcome": "done", "members": {"a": {**UP, "peer": "client port"}, "b": UP}}
    layout = Layout(history(tmp_path, {"at": 1.0, "step": "join at client port"}, ended, HELD))
    assert str(layout.lanes[0].spans[0].what).endswith(", client port")
    assert layout.columns[0].changes_membership


def test_of_a_very_long_history_the_end_is_drawn(tmp_path):
    layout = Layout(history(tmp_path, *(ADD * MOST_COLUMNS), *KILL, HELD))
    assert (len(layout.columns), layout.left_out, layout.columns[-1].number) == (MOST_COLUMNS, 2, MOST_COLUMNS + 2)


def test_times_without_an_acknowledged_write_are_found(tmp_path):
    writes = [write(1.0), write(1.05), write(1.2), write(2.0, 900, ok=False), write(2.9), write(3.0), write(3.1)]
    latency = latency_of(history(tmp_path, *ADD, *KILL, HELD, *writes))
    assert [gap.seconds for gap in latency.gaps] == [pytest.approx(1.7)]
    assert latency.title == "7 writes, 1 failed, median 2.0 ms, longest gap 1.70 s"


@pytest.mark.parametrize(
    ("writes", "title"),
    [
        ([write(1.0), write(1.2)], "2 writes, 0 failed, median 2.0 ms, no gap of 0.25 s"),
        ([write(1.0, ok=False), write(3.0, ok=False)], "2 writes, 2 failed, none acknowledged, longest gap 2.00 s"),
    ],
)
def test_the_figures_of_writes_are_told_also_where_none_failed_or_none_was_acknowledged(tmp_path, writes, title):
    assert latency_of(history(tmp_path, *ADD, *KILL, HELD, *writes)).title == title


def test_a_page_does_not_grow_with_the_number_of_writes(tmp_path):
    writes = [write(1 + number / 50_000, 1 + number % 10) for number in range(100_000)]
    dots = latency_of(history(tmp_path, *ADD, *KILL, HELD, *writes)).dots(is_acknowledged=True)
    assert 100 < len(list(dots)) < 5_000


def test_a_record_becomes_a_page_and_a_picture_beside_it(tmp_path):
    history(tmp_path, *ADD, HELD)
    html, png = page.write(tmp_path / "0.jsonl")
    assert (html, png) == (tmp_path / "0.html", tmp_path / "0.png")
    assert f"python -m tests.robustness replay {tmp_path}/0.jsonl" in html.read_text()
    assert "src=" not in html.read_text()
    assert png.read_bytes().startswith(b"\x89PNG")


def test_a_folder_becomes_one_page_with_links_to_those_of_its_findings(tmp_path):
    history(tmp_path, *ADD, HELD)
    history(tmp_path, *ADD, UPDATE, VIOLATED, name="1")
    history(tmp_path, UPDATE, VIOLATED, name="1.shortest")
    files = page.write(tmp_path, tmp_path / "pages")
    assert [file.name for file in files] == ["index.html", "1.html", "1.png", "0.html", "0.png"]
    assert '<a href="1.html">7/0</a>' in files[0].read_text()


def test_a_run_that_was_broken_off_before_its_first_step_has_a_page(tmp_path):
    history(tmp_path)
    html, _png = page.write(tmp_path / "0.jsonl")
    assert "History 7/0: broken off" in html.read_text()


def luminance(colour: str) -> float:
    """As WCAG 2 defines it."""
    parts = [int(colour[place : place + 2], 16) / 255 for place in (1, 3, 5)]
    red, green, blue = (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


@pytest.mark.parametrize("palette", [LIGHT, DARK], ids=["light", "dark"])
@pytest.mark.parametrize(
    ("text", "behind"),
    [
        *((text, "page") for text in ("ink", "muted", "link", "refused", "violated")),
        ("on-leader", "leader"),
        ("on-voter", "voter"),
        ("ink", "fault-tint"),
        ("ink", "violated-tint"),
        ("violated", "violated-tint"),
    ],
)
def test_text_is_readable_on_what_is_behind_it(palette, text, behind):
    darker, brighter = sorted(luminance(palette[name]) for name in (text, behind))
    assert (brighter + 0.05) / (darker + 0.05) >= 4.5
