# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make molecule`: what runs beside what and on whose hosts, and what is left out where a
piece is missing. No Docker.
"""

from __future__ import annotations

import re
import threading
import time
from pathlib import Path

import pytest

from etcd_testbed import releases
from etcd_testbed.backend import BackendAbsent, BackendUnavailable
from tools.run_all import Tally, tally_of
from tools.scenarios import __main__ as command
from tools.scenarios import catalogue, report
from tools.scenarios.catalogue import CHAINS, ON_REQUEST, SECONDS_OF, Scenario, chains_of, load
from tools.scenarios.outcome import Outcome
from tools.scenarios.report import Report
from tools.scenarios.side_by_side import run_side_by_side


def scenario(name: str, kind: str = "node") -> Scenario:
    return Scenario(name, ("etcd1",), kind)


def release(version: str) -> releases.Release:
    return releases.Release(version, Path("etcd"), Path("etcdctl"))


def names(chains):
    return [[link.name for link in chain] for chain in chains]


class TestChains:
    def test_every_name_is_that_of_a_scenario(self):
        known = {each.name for each in load()}
        assert {name for chain in CHAINS for name in chain} | set(SECONDS_OF) | set(ON_REQUEST) <= known

    def test_no_link_needs_a_host_that_the_first_one_has_not(self):
        known = {each.name: each for each in load()}
        for first, *others in CHAINS:
            for other in others:
                assert set(known[other].hosts) <= set(known[first].hosts)
                assert known[other].kind == known[first].kind

    def test_every_scenario_is_run_once(self):
        chains = chains_of(load())
        assert sorted(link.name for chain in chains for link in chain) == [each.name for each in load()]

    def test_a_link_without_its_predecessor_begins_alone(self):
        wanted = [scenario("second"), scenario("third")]
        assert names(chains_of(wanted, [("first", "second", "third")])) == [["second", "third"]]
        assert names(chains_of(wanted[1:], [("first", "second", "third")])) == [["third"]]

    def test_what_takes_longest_is_begun_first(self, monkeypatch):
        monkeypatch.setattr(catalogue, "SECONDS_OF", {"slow": 500.0})
        wanted = [
            scenario("a"),
            scenario("slow"),
            scenario("b", "systemd"),
            scenario("c", "systemd"),
            scenario("d", "systemd"),
        ]
        assert names(chains_of(wanted, [("c", "d")])) == [["slow"], ["c", "d"], ["b"], ["a"]]


class TestSideBySide:
    def test_as_many_as_asked_for_run_at_a_time_in_their_order(self):
        begun, lock, met = [], threading.Lock(), threading.Barrier(2, timeout=120)

        def work(name: str) -> None:
            with lock:
                begun.append(name)
            met.wait()  # breaks unless exactly two come together

        run_side_by_side(["a", "b", "c", "d"], 2, work)
        assert set(begun[:2]) == {"a", "b"}
        assert set(begun[2:]) == {"c", "d"}

    def test_a_crash_is_no_pass_and_nothing_new_is_begun(self):
        begun = []

        def work(name: str) -> None:
            begun.append(name)
            # The first one is told of at once; what comes right after it may already have begun.
            time.sleep(0.1 if len(begun) > 1 else 0)
            raise BackendUnavailable("the engine is gone")

        with pytest.raises(BackendUnavailable):
            run_side_by_side(["a"] * 100, 1, work)
        assert len(begun) < 100


class Run:
    """A run of scenarios that end as they are told to."""

    def __init__(self, folder: Path, monkeypatch) -> None:
        self.folder = folder
        monkeypatch.setattr(report, "ROOT", folder)
        self.report = Report()

    def ends(self, name: str, log: str = "") -> None:
        """Without a log it passes."""
        file = self.folder / f"{name}.log"
        file.write_text(log)
        self.report.tell(Outcome(scenario(name), not log, 2.0, file))


@pytest.fixture
def run(tmp_path, monkeypatch) -> Run:
    return Run(tmp_path, monkeypatch)


class TestFigures:
    def test_a_scenario_that_was_not_run_has_not_passed(self, run, capsys):
        run.ends("a")
        assert run.report.close(2) == 1
        assert capsys.readouterr().out.splitlines()[-1] == "1 passed, 1 failed"

    def test_the_run_ends_with_what_it_took(self, run, capsys):
        run.ends("a")
        run.ends("b")
        run.report.close(2)
        assert re.match(r"4 s of scenarios in \d+ s", capsys.readouterr().out.splitlines()[-2])

    @pytest.mark.parametrize(
        ("log", "reason"),
        [
            (
                "ok\nFAILED tests/test_a.py::test_a - it\nFAILED tests/test_a.py::test_b - too\n",
                "FAILED tests/test_a.py::test_a - it",
            ),
            ("fatal: [a]: one more try\n...ignoring\nfatal: [b]: refused\n", "fatal: [b]: refused"),
            ("killed\n", "its log tells no failed test or task"),
        ],
        ids=["a test", "a task", "neither"],
    )
    def test_the_end_tells_what_failed_and_why(self, run, capsys, log, reason):
        run.ends("a", log)
        run.ends("b")
        run.report.close(2)
        assert capsys.readouterr().out.splitlines()[-2] == f"failed: a: {reason}"

    def test_the_figures_of_pytest_in_a_log_are_not_taken_for_ours(self, run, capsys):
        run.ends("a", "===== 1 failed, 45 passed in 22.42s =====\n")
        run.report.close(1)
        tallies = [tally_of(line) for line in capsys.readouterr().out.splitlines()]
        assert [tally for tally in tallies if tally] == [Tally(failed=1)]

    def test_what_a_scenario_measured_is_shown_with_its_outcome(self, run, capsys):
        run.ends("a", "tests/test_a.py .\n[measured] exposure on etcd1: 1.3\n.\nits log says [measured] as well\n")
        lines = [line.strip() for line in capsys.readouterr().out.splitlines()]
        assert [line for line in lines if line.startswith("exposure")] == ["exposure on etcd1: 1.3"]


def of_all() -> list[Scenario]:
    """Those that run where none is named."""
    return [scenario for scenario in load() if scenario.name not in ON_REQUEST]


class TestLeftOut:
    @pytest.mark.parametrize(("ci", "exit_code"), [("", 0), ("true", 1)])
    def test_the_scenarios_of_a_tier_need_docker_only_on_ci(self, ci, exit_code, monkeypatch):
        def absent():
            raise BackendAbsent("no Docker engine")

        monkeypatch.setattr(command, "require_engine", absent)
        monkeypatch.setenv("CI", ci)
        assert command.main([command.IF_AVAILABLE, "default"]) == exit_code

    @pytest.mark.parametrize(
        ("wanted", "ci", "exit_code"),
        [([], "", 0), ([], "true", 1), (["dead_member"], "", 1)],
        ids=["elsewhere", "on CI", "asked for by name"],
    )
    def test_where_a_piece_is_missing_scenarios_are_left_out_by_name(self, wanted, ci, exit_code, monkeypatch, capsys):
        def absent():
            raise BackendAbsent("no Docker engine here; start it")

        monkeypatch.setattr(command, "require_engine", absent)
        monkeypatch.setenv("CI", ci)
        assert command.main(wanted) == exit_code
        why, which = capsys.readouterr().err.splitlines()
        assert why == "molecule: no Docker engine here; start it"
        assert which == "molecule: left out: " + ", ".join(wanted or [each.name for each in of_all()])

    @pytest.mark.parametrize(
        ("wanted", "ci", "exit_code"),
        [([], "", 0), ([], "true", 1), (["role_upgrade"], "", 1)],
        ids=["elsewhere", "on CI", "asked for by name"],
    )
    def test_a_scenario_without_its_release_is_left_out_and_the_others_run(
        self, wanted, ci, exit_code, monkeypatch, capsys
    ):
        def find(version):
            if version == "3.4.23":
                raise releases.ReleaseMissing("no etcd 3.4.23 on this machine")
            return release("3.7.3")

        ran: list[str] = []
        monkeypatch.setattr(command, "require_engine", lambda: None)
        monkeypatch.setattr(command, "run_all", lambda chosen: ran.extend(each.name for each in chosen) or 0)
        monkeypatch.setattr(releases, "find", find)
        monkeypatch.setenv("CI", ci)
        assert command.main(wanted) == exit_code
        assert capsys.readouterr().err.splitlines() == [
            "molecule: no etcd 3.4.23 on this machine",
            "molecule: left out: role_upgrade",
        ]
        assert ran == [each.name for each in of_all() if not wanted and each.name != "role_upgrade"]

    def test_one_that_takes_many_minutes_runs_where_it_is_named(self, monkeypatch):
        ran: list[str] = []
        monkeypatch.setattr(command, "require_engine", lambda: None)
        monkeypatch.setattr(command, "run_all", lambda chosen: ran.extend(each.name for each in chosen) or 0)
        monkeypatch.setattr(releases, "find", lambda _version: release("3.7.3"))
        assert command.main(list(ON_REQUEST)) == 0
        assert ran == list(ON_REQUEST)

    def test_a_release_that_is_chosen_is_that_of_the_scenarios_about_none(self, monkeypatch):
        asked: list[str | None] = []
        monkeypatch.setattr(releases, "find", asked.append)
        monkeypatch.setenv(releases.CHOICE_FOR_SCENARIOS, "3.6")
        about_any = [scenario("any"), Scenario("one", ("etcd1",), "node", ("3.4.23",))]
        assert command.without_their_release(about_any) == {}
        assert asked == ["3.6", "3.4.23"]

    @pytest.mark.parametrize(
        ("chosen", "reasons"),
        [("3.4.23", {"newer": "etcd 3.4.23 was chosen, not 3.5.8 or newer"}), ("3.5.8", {}), ("3.5.16", {})],
    )
    def test_a_scenario_is_left_out_with_an_etcd_older_than_it_is_about(self, chosen, reasons, monkeypatch):
        monkeypatch.setattr(releases, "find", release)
        monkeypatch.setenv(releases.CHOICE_FOR_SCENARIOS, chosen)
        newer = Scenario("newer", ("etcd1",), "node", since="3.5.8")
        assert command.without_their_release([scenario("any"), newer]) == reasons
