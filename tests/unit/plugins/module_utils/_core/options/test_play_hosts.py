# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step for hosts that a run lacks."""

import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.play_hosts import PlayHosts

ALL = ["h1", "h2", "h3"]


@pytest.mark.parametrize(
    ("play", "named"),
    [
        pytest.param(PlayHosts(["h1"], ["h1"], ["h1"]), [], id="pattern"),
        pytest.param(PlayHosts(["h1"], ["h1"], ["h1"], is_limited=True), ["--limit"], id="limit"),
        pytest.param(PlayHosts(ALL, ALL, ["h1"]), ["serial"], id="serial"),
        pytest.param(PlayHosts(ALL, ALL, ["h1"], is_limited=True), ["serial"], id="serial, limit to the group"),
        pytest.param(PlayHosts(ALL[:2], ALL[:2], ["h1"], is_limited=True), ["serial", "--limit"], id="both"),
        pytest.param(PlayHosts(ALL, ["h1"], ["h1"], is_limited=True), ["failure"], id="dropped"),
        pytest.param(PlayHosts(ALL, ALL, ALL), ["run_once"], id="skipped"),
    ],
)
def test_the_step_names_only_what_excludes_the_hosts(play, named):
    assert re.findall("--limit|serial|failure|run_once", play.step_to_include(["h2", "h3"])) == named
