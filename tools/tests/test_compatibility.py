# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Result counting and page generation of `make compatibility`."""

from __future__ import annotations

import subprocess
import sys

import pytest

from tools.compatibility import __main__ as runs
from tools.compatibility import outcomes, pythons, results, subjects
from tools.compatibility.results import PartResult, Tally
from tools.matrix import CORES


def test_page_matches_recorded_results():
    assert results.PAGE.read_text() == results.render_page(results.read()), "python -m tools.compatibility page"


def test_every_module_and_playbook_has_a_row():
    page = results.render_page({})
    for name in (*subjects.modules(), *subjects.playbooks()):
        assert f"`{name}`" in page


@pytest.mark.parametrize(
    ("file", "about"),
    [
        ("tests/integration/modules/test_member_add.py", {"module `etcd_member`"}),
        ("tests/integration/client/test_tls.py", {"connection to etcd"}),
        ("tests/integration/role/test_check.py", {"playbook `check`"}),
        ("tests/integration/test_differences.py", set()),
    ],
)
def test_subjects_of_a_test_file(file, about):
    assert subjects.of_file(file) == about


def test_every_row_has_a_test():
    files = (path.relative_to(subjects.ROOT) for path in subjects.ROOT.glob("tests/integration/**/test_*.py"))
    scenarios = (path.parent.name for path in subjects.ROOT.glob("molecule/*/molecule.yml"))
    tested = set().union(*(subjects.of_file(str(path)) for path in files), *map(subjects.of_scenario, scenarios))
    assert tested == set(subjects.order())


def test_scenario_subjects_include_shared_files():
    assert {"playbook `deploy`", "playbook `upgrade`"} <= subjects.of_scenario("role_upgrade")
    assert "module `etcd_member`" in subjects.of_scenario("default")


def test_results_round_trip(tmp_path):
    record, page = tmp_path / "results.json", tmp_path / "page.md"
    tally = results.count_by_subject([("passed", ("a", "b")), ("failed", ("a",)), ("left_out", ("b",))])
    assert tally == {"a": Tally(1, 1, 0), "b": Tally(1, 0, 1)}
    kept = {"3.10.0": {"integration": PartResult("2026-11-27", Tally(1, 1, 1), tally)}, "3.9.1": {}}
    results.write(kept, record, page)
    assert results.read(record) == kept
    text = page.read_text()
    assert "| tested | 3.9.1 | 3.10.0 |" in text
    assert "| **integration tests** | – | 1 passed, 1 **failed**, 1 skipped (2026-11-27) |" in text
    assert "| **Molecule scenarios** | – | – |" in text


def test_plugin_selects_one_version_and_records_outcomes(tmp_path, monkeypatch):
    (tmp_path / "test_some.py").write_text(
        "import pytest\n"
        "def test_any(): pass\n"
        "@pytest.mark.several_releases\ndef test_of_an_upgrade(): pass\n"
        "@pytest.mark.etcd(version='3.4.23')\ndef test_of_another(): pass\n"
        "@pytest.mark.etcd(version='3.6')\ndef test_of_its_minor(): assert False\n"
        "@pytest.mark.parametrize('version', [None, '3.5.34'])\ndef test_of_some(version): pytest.skip('no piece')\n"
    )
    output_file = tmp_path / "notes"
    monkeypatch.setenv("ETCD_TEST_RELEASE", "3.6.16")
    monkeypatch.setenv(outcomes.OUTPUT_VARIABLE, str(output_file))
    command = [sys.executable, "-m", "pytest", "-q", "-p", "tools.compatibility.outcomes", "-p", "no:cacheprovider"]
    subprocess.run([*command, f"--rootdir={tmp_path}", str(tmp_path / "test_some.py")], cwd=subjects.ROOT, check=False)
    ended = {
        line.partition("::")[2].partition('"')[0] + line.rpartition(": ")[2]
        for line in output_file.read_text().splitlines()
    }
    assert ended == {'test_any"passed"}', 'test_of_its_minor"failed"}', 'test_of_some[None]"left_out"}'}


def test_scenario_outcomes_are_parsed(monkeypatch, tmp_path):
    printed = (
        "ok     default                    21.0 s\nFAILED role_host                   70.1 s\n| ok 1 s\n"
        "molecule: skipped: moves, partition\nok     role_host                  60.0 s on the hosts of default\n"
    )
    (tmp_path / "printed").write_text(printed)
    monkeypatch.setattr(runs, "scenarios_command", lambda: ["cat", str(tmp_path / "printed")])
    assert runs.run_molecule({}) == {
        "default": "passed",
        "role_host": "passed",
        "moves": "left_out",
        "partition": "left_out",
    }


def test_scenarios_with_pinned_versions_are_excluded():
    command = runs.scenarios_command()
    assert "default" in command
    assert "role_upgrade" not in command


@pytest.mark.parametrize("arguments", [["", "integration"], ["3.6.16", "unit"]])
def test_invalid_part_arguments_are_rejected(arguments, capsys):
    assert runs.main(arguments) == 2
    assert "make compatibility [RELEASE=" in capsys.readouterr().err


def test_page_lists_each_core_with_its_oldest_host_python():
    assert set(pythons.OLDEST_ON_HOSTS) == set(CORES)
    assert all(f"| {core} |" in results.PAGE.read_text() for core in CORES)


def test_missing_etcd_version_is_reported(capsys):
    assert runs.main(["3.0.99"]) == 1
    assert "no etcd 3.0.99 on this machine" in capsys.readouterr().err


def test_recorded_results_have_no_failures():
    assert "**failed**" not in results.PAGE.read_text()
