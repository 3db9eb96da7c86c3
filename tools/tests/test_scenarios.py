# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scheduling, reporting and skipping in `make molecule`."""

from __future__ import annotations

import re
import threading
import time
from pathlib import Path

import pytest

from etcd_testbed import releases
from etcd_testbed.backend import BackendAbsent, BackendUnavailable
from tools.run_all import Tally, parse_summary
from tools.scenarios import __main__ as command
from tools.scenarios import catalogue, report
from tools.scenarios.catalogue import CHAINS, ON_REQUEST, SLOW_SCENARIOS, Scenario, chains_of, load
from tools.scenarios.outcome import Outcome
from tools.scenarios.report import Report
from tools.scenarios.side_by_side import run_in_parallel


def scenario(name: str, kind: str = "node") -> Scenario:
    return Scenario(name, ("etcd1",), kind)


def release(version: str) -> releases.Release:
    return releases.Release(version, Path("etcd"), Path("etcdctl"))


def names(chains):
    return [[link.name for link in chain] for chain in chains]


class TestChains:
    def test_every_name_is_that_of_a_scenario(self):
        known = {each.name for each in load()}
        assert {name for chain in CHAINS for name in chain} | set(SLOW_SCENARIOS) | set(ON_REQUEST) <= known

    def test_first_scenario_has_all_hosts_of_its_chain(self):
        known = {each.name: each for each in load()}
        for first, *others in CHAINS:
            for other in others:
                assert set(known[other].hosts) <= set(known[first].hosts)
                assert known[other].kind == known[first].kind

    def test_every_scenario_is_run_once(self):
        chains = chains_of(load())
        assert sorted(link.name for chain in chains for link in chain) == [each.name for each in load()]

    def test_scenario_runs_without_its_predecessor(self):
        wanted = [scenario("second"), scenario("third")]
        assert names(chains_of(wanted, [("first", "second", "third")])) == [["second", "third"]]
        assert names(chains_of(wanted[1:], [("first", "second", "third")])) == [["third"]]

    def test_longest_chain_starts_first(self, monkeypatch):
        monkeypatch.setattr(catalogue, "SLOW_SCENARIOS", {"slow": 500.0})
        wanted = [
            scenario("a"),
            scenario("slow"),
            scenario("b", "systemd"),
            scenario("c", "systemd"),
            scenario("d", "systemd"),
        ]
        assert names(chains_of(wanted, [("c", "d")])) == [["slow"], ["c", "d"], ["b"], ["a"]]


class TestSideBySide:
    def test_jobs_start_in_order_with_limited_concurrency(self):
        begun, lock, met = [], threading.Lock(), threading.Barrier(2, timeout=120)

        def work(name: str) -> None:
            with lock:
                begun.append(name)
            met.wait()  # breaks unless exactly two come together

        run_in_parallel(["a", "b", "c", "d"], 2, work)
        assert set(begun[:2]) == {"a", "b"}
        assert set(begun[2:]) == {"c", "d"}

    def test_exception_propagates_and_cancels_pending_jobs(self):
        begun = []

        def work(name: str) -> None:
            begun.append(name)
            # The first one is told of at once; what comes right after it may already have begun.
            time.sleep(0.1 if len(begun) > 1 else 0)
            raise BackendUnavailable("the engine is gone")

        with pytest.raises(BackendUnavailable):
            run_in_parallel(["a"] * 100, 1, work)
        assert len(begun) < 100


class Run:
    """A run with scripted outcomes."""

    def __init__(self, directory: Path, monkeypatch) -> None:
        self.directory = directory
        monkeypatch.setattr(report, "ROOT", directory)
        self.report = Report()

    def ends(self, name: str, log: str = "") -> None:
        """Without a log it passes."""
        file = self.directory / f"{name}.log"
        file.write_text(log)
        self.report.record(Outcome(scenario(name), not log, 2.0, file))


@pytest.fixture
def run(tmp_path, monkeypatch) -> Run:
    return Run(tmp_path, monkeypatch)


class TestFigures:
    def test_a_scenario_that_was_not_run_has_not_passed(self, run, capsys):
        run.ends("a")
        assert run.report.close(2) == 1
        assert capsys.readouterr().out.splitlines()[-1] == "1 passed, 1 failed"

    def test_summary_reports_duration(self, run, capsys):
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
            ("killed\n", "no failed test or task in the log"),
        ],
        ids=["a test", "a task", "neither"],
    )
    def test_summary_reports_failure_reasons(self, run, capsys, log, reason):
        run.ends("a", log)
        run.ends("b")
        run.report.close(2)
        assert capsys.readouterr().out.splitlines()[-2] == f"failed: a: {reason}"

    def test_pytest_summary_in_a_log_is_not_counted(self, run, capsys):
        run.ends("a", "===== 1 failed, 45 passed in 22.42s =====\n")
        run.report.close(1)
        tallies = [parse_summary(line) for line in capsys.readouterr().out.splitlines()]
        assert [tally for tally in tallies if tally] == [Tally(failed=1)]

    def test_measurements_are_printed(self, run, capsys):
        run.ends("a", "tests/test_a.py .\n[measured] exposure on etcd1: 1.3\n.\nits log says [measured] as well\n")
        lines = [line.strip() for line in capsys.readouterr().out.splitlines()]
        assert [line for line in lines if line.startswith("exposure")] == ["exposure on etcd1: 1.3"]


def of_all() -> list[Scenario]:
    """The scenarios that run by default."""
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
    def test_missing_prerequisite_skips_scenarios(self, wanted, ci, exit_code, monkeypatch, capsys):
        def absent():
            raise BackendAbsent("no Docker engine here; start it")

        monkeypatch.setattr(command, "require_engine", absent)
        monkeypatch.setenv("CI", ci)
        assert command.main(wanted) == exit_code
        why, which = capsys.readouterr().err.splitlines()
        assert why == "molecule: no Docker engine here; start it"
        assert which == "molecule: skipped: " + ", ".join(wanted or [each.name for each in of_all()])

    @pytest.mark.parametrize(
        ("wanted", "ci", "exit_code"),
        [([], "", 0), ([], "true", 1), (["role_upgrade"], "", 1)],
        ids=["elsewhere", "on CI", "asked for by name"],
    )
    def test_missing_etcd_version_skips_only_its_scenarios(self, wanted, ci, exit_code, monkeypatch, capsys):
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
            "molecule: skipped: role_upgrade",
        ]
        assert ran == [each.name for each in of_all() if not wanted and each.name != "role_upgrade"]

    def test_on_request_scenario_runs_when_named(self, monkeypatch):
        ran: list[str] = []
        monkeypatch.setattr(command, "require_engine", lambda: None)
        monkeypatch.setattr(command, "run_all", lambda chosen: ran.extend(each.name for each in chosen) or 0)
        monkeypatch.setattr(releases, "find", lambda _version: release("3.7.3"))
        assert command.main(list(ON_REQUEST)) == 0
        assert ran == list(ON_REQUEST)

    def test_selected_version_applies_to_unpinned_scenarios(self, monkeypatch):
        asked: list[str | None] = []
        monkeypatch.setattr(releases, "find", asked.append)
        monkeypatch.setenv(releases.CHOICE_FOR_SCENARIOS, "3.6")
        about_any = [scenario("any"), Scenario("one", ("etcd1",), "node", ("3.4.23",))]
        assert command.version_skip_reasons(about_any) == {}
        assert asked == ["3.6", "3.4.23"]

    @pytest.mark.parametrize(
        ("chosen", "reasons"),
        [("3.4.23", {"newer": "etcd 3.4.23 was chosen, not 3.5.8 or newer"}), ("3.5.8", {}), ("3.5.16", {})],
    )
    def test_scenario_is_skipped_below_its_minimum_version(self, chosen, reasons, monkeypatch):
        monkeypatch.setattr(releases, "find", release)
        monkeypatch.setenv(releases.CHOICE_FOR_SCENARIOS, chosen)
        newer = Scenario("newer", ("etcd1",), "node", since="3.5.8")
        assert command.version_skip_reasons([scenario("any"), newer]) == reasons
