# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The compatibility page."""

from __future__ import annotations

import json

from tools.compatibility import pythons, results
from tools.compatibility.__main__ import command_for


def test_each_part_shows_its_latest_run_within_the_minor_version():
    recorded = {
        "3.10.0": {"molecule": {"collection": "0.1.0", "date": "2026-01-01", "passed": True}},
        "3.5.9": {"molecule": {"collection": "0.3.0", "date": "2026-03-01", "passed": False}},
        "3.5.30": {part: {"collection": "0.2.0", "date": "2026-02-01", "passed": True} for part in results.PARTS},
    }

    assert results.rows(recorded) == [
        ("3.5", "3.5.30 passed on 2026-02-01 (collection 0.2.0)", "3.5.9 **failed** on 2026-03-01 (collection 0.3.0)"),
        ("3.10", "never", "3.10.0 passed on 2026-01-01 (collection 0.1.0)"),
    ]


def test_the_page_matches_the_recorded_results():
    assert results.PAGE.read_text() == results.render_page(results.read())


def test_exactly_the_combinations_in_which_ansible_runs_modules_have_a_result():
    for pair, outcomes in json.loads(pythons.RECORD.read_text())["pairs"].items():
        core = pair.partition("-")[0]
        for python, outcome in outcomes.items():
            assert pythons.runs_modules(core, python) == (outcome != pythons.UNSUPPORTED), (pair, python)


def test_a_scenario_that_needs_a_newer_etcd_is_not_requested():
    older, newer = (set(command_for("molecule", release)) for release in ("3.4.23", "3.5.8"))

    assert older == newer - {"role_migrate_tls"} != newer
