# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Histories as plans: their words, how they are drawn, shortened and compared, without a cluster."""

from __future__ import annotations

from dataclasses import replace
from random import Random
from types import SimpleNamespace

import pytest

from tests.robustness.__main__ import print_totals, print_unmet
from tests.robustness.again import load_report
from tests.robustness.carry_out import Report, random_steps
from tests.robustness.compare import Comparison, compare
from tests.robustness.model import Model, Node
from tests.robustness.plan import Plan, Setting, Step, random_setting
from tests.robustness.properties import ALWAYS, SOMETIMES, Count, Properties, Violated, Violation, unmet
from tests.robustness.search import Order, Total
from tests.robustness.shrink import shrink


def steps(*words: str) -> tuple[Step, ...]:
    return tuple(map(Step.parse, words))


@pytest.mark.parametrize("words", ["add learner", "remove follower 2", "put 15", "start again"])
def test_a_step_reads_as_it_is_written(words):
    assert str(Step.parse(words)) == words


@pytest.mark.parametrize("words", ["", "12", "Add learner", "put x 3 y"])
def test_what_is_no_step_is_turned_down_in_words(words):
    with pytest.raises(ValueError, match="is no step; one reads like"):
        Step.parse(words)


def drawn(seed: str) -> list[Step]:
    """The first steps for a healthy cluster that no step changes."""
    model = Model("3.6.12", is_strict=False)
    for number in (1, 2, 3):
        model.nodes.append(Node(SimpleNamespace(name=f"etcd{number}"), number, True, True, True))  # type: ignore[arg-type]
    source = random_steps(Random(seed), most=20)
    return [step for step in (source(model) for _ in range(20)) if step is not None]


def test_the_same_seed_draws_the_same_history_and_another_seed_another():
    assert drawn("7/1") == drawn("7/1")
    assert drawn("7/1") != drawn("7/2")
    assert random_setting(Random("7/1"), "3.6.12", "etcd") == random_setting(Random("7/1"), "3.6.12", "etcd")


def test_runs_differ_in_the_time_that_an_election_takes():
    drawn = [random_setting(Random(seed), "3.6.12", "etcd") for seed in range(20)]
    assert {setting.timing for setting in drawn} == {"fast", "default"}


def test_links_break_only_where_the_collection_reports_a_tolerance_that_is_checked():
    drawn = [random_setting(Random(seed), "3.6.0", way) for seed in range(40) for way in ("etcd", "collection")]
    assert {(setting.through, setting.breaks_links, setting.checks_tolerance) for setting in drawn} == {
        ("etcd", False, False),
        ("collection", False, False),
        ("collection", False, True),
        ("collection", True, True),
    }
    assert all(setting.partitionable for setting in drawn if setting.breaks_links)


def test_a_record_without_the_settings_for_links_is_replayed_without_them(tmp_path):
    record = tmp_path / "0.jsonl"
    record.write_text('{"at": 0, "setting": {"release": "3.6.0"}, "seed": "7/0"}\n{"at": 1, "step": "add learner"}\n')
    plan = load_report(record)[0].plan
    assert (plan.steps, plan.setting.breaks_links, plan.setting.checks_tolerance) == (
        steps("add learner"),
        False,
        False,
    )


def test_only_the_steps_that_matter_are_left_of_a_plan():
    plan = Plan(Setting("3.5.16"), steps("put 3", "add learner", "read", "kill follower", "update", "put 2", "restart"))

    def fails(shorter: Plan) -> bool:
        taken = [step.action for step in shorter.steps]
        return "add learner" in taken and "update" in taken[taken.index("add learner") :]

    assert shrink(plan, fails).steps == steps("add learner", "update")


def test_a_property_that_does_not_hold_ends_the_run_and_is_counted():
    properties = Properties()
    properties.always("P2", True)
    with pytest.raises(Violated, match="P2, the member list is what was made of it: etcd4 is listed"):
        properties.always("P2", False, "etcd4 is listed")
    assert properties.counts["P2"] == Count(checked=2, met=1)


def test_a_known_fault_is_counted_and_does_not_end_the_run():
    properties = Properties(frozenset({"P26"}))
    properties.always("P26", False)
    assert properties.counts["P26"] == Count(checked=1, met=0)


def test_an_old_release_can_be_judged_by_the_rules_of_a_new_one():
    """The newest allows an addition while a voter is down, and 3.5.16 does not (etcd issue 21640)."""
    model = Model("3.5.16", is_strict=True, rules="3.7.0")
    assert model.as_etcd_has_it().release.adds_while_a_voter_is_down
    assert not replace(model, rules="").as_etcd_has_it().release.adds_while_a_voter_is_down


def test_what_was_never_checked_is_told():
    counts = {code: Count(1, 1) for code in (*ALWAYS, *SOMETIMES) if code != "P4"}
    assert unmet(counts, "etcd") == ["P4"]


def test_each_finding_is_told_with_the_command_that_replays_it(capsys):
    """The same command as on its page, which names what Python has to know."""
    python = "PYTHONPATH=.cache/collections .venv/bin/python"
    order = Order(7, 12, "3.5.16", "etcd", is_strict=False)
    total = Total(seconds=1.0)
    total.add(order, report("3.5.16", ["done"], Violation("P4", "etcd4 is listed with isLearner=False")))
    print_totals(total)
    assert capsys.readouterr().out.splitlines()[-2:] == [
        "7/12 etcd 3.5.16: P4, nobody changes role unasked: etcd4 is listed with isLearner=False",
        f"  {python} -m tests.robustness replay tests/output/robustness/7/12.jsonl",
    ]


@pytest.mark.parametrize(
    ("runs", "missing", "is_too_little"), [(45, "P4", True), (5, "P4", False), (45, "S3", False), (100, "S3", True)]
)
def test_what_many_runs_never_checked_is_told_and_a_fault_of_the_search(capsys, runs, missing, is_too_little):
    counts = {code: Count(1, 1) for code in (*ALWAYS, *SOMETIMES) if code != missing}
    assert print_unmet(Total(runs, counts=counts), "collection") is is_too_little
    assert capsys.readouterr().out == f"never seen in {runs} runs, so they prove nothing about it: {missing}\n"


def report(release: str, outcomes: list[str], violation: Violation | None = None) -> Report:
    plan = Plan(Setting(release, strict=True), steps("kill follower", "add learner", "put"))
    return Report(plan, violation, Properties(), 0.0, outcomes)


def test_a_difference_between_releases_is_explained_by_the_rule_that_changed():
    refused = report("3.5.16", ["done", "etcdserver: unhealthy cluster", "done"])
    assert str(compare(refused, report("3.6.12", ["done", "done", "done"]))) == (
        "2 of 3 steps compared, add learner: etcd 3.5.16: etcdserver: unhealthy cluster; etcd 3.6.12: done "
        "(no member can be added while any voting member is down)"
    )


def test_a_difference_that_no_rule_explains_is_told_as_such():
    ended = report("3.6.12", ["done", "done"], Violation("P25", "etcd1 ended"))
    difference = compare(report("3.5.30", ["done", "done", "done"]), ended).difference
    assert difference is not None
    assert difference.rule is None
    assert "put: " in str(difference)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (["passed over: nobody leads", "done", "done"], ["done", "refused", "done"]),
        (["not now (HTTP 503, code 14)", "done", "done"], ["not now (HTTP 400, code 9)", "done", "done"]),
    ],
)
def test_what_one_was_not_asked_and_the_number_of_an_error_are_no_differences(old, new):
    assert compare(report("3.5.31", old), report("3.6.12", new)).difference is None


UP, DOWN, LEFT = ({"role": role, "state": state} for role, state in (("voter", "up"), ("voter", "down"), ("", "down")))


@pytest.mark.parametrize(
    ("old", "new", "compared"),
    [
        ({"etcd1": UP, "etcd2": DOWN}, {"etcd1": DOWN, "etcd2": UP}, 3),
        ({"etcd1": UP, "etcd2": LEFT}, {"etcd1": UP}, 3),
        ({"etcd1": UP, "etcd2": UP}, {"etcd1": DOWN, "etcd2": UP}, 1),
    ],
    ids=["another one is down", "a host that is no member", "one more is down"],
)
def test_the_histories_are_the_same_until_other_kinds_of_members_are_left(old, new, compared):
    one, other = report("3.5.31", ["done"] * 3), report("3.6.12", ["done"] * 3)
    one.members.append(old)
    other.members.append(new)
    assert compare(one, other) == Comparison(compared, steps=3)


def test_steps_that_come_to_no_end_are_the_same_finding_only_where_they_waited_for_the_same():
    lists, starts, other = (
        Violation("P38", f"NotInTime: waited 15 s for {what}")
        for what in ("a list; last saw: x", "etcd4 to be ready; last saw: y", "etcd12 to be ready; last saw: z")
    )
    assert starts.kind == other.kind != lists.kind
    assert Violation.parse(str(starts)) == starts
