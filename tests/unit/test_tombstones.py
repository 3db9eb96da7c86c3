# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A removed plugin fails with its replacement."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.ansible_playbook import ansible_environment
from tests.support.documentation import ROOT
from tests.support.fast_yaml import load_yaml

ROUTING = load_yaml((ROOT / "meta/runtime.yml").read_text())["plugin_routing"]
USES = {
    "modules": ["-m", "quorum.etcd.NAME"],
    "filter": ["-m", "debug", "-a", "msg={{ 1 | quorum.etcd.NAME }}"],
    "lookup": ["-m", "debug", "-a", "msg={{ lookup('quorum.etcd.NAME') }}"],
    "test": ["-m", "debug", "-a", "msg={{ 1 is quorum.etcd.NAME }}"],
}

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("kind", "name"), [(kind, name) for kind in ROUTING for name in ROUTING[kind]])
def test_a_removed_plugin_fails_and_names_its_replacement(kind, name, tmp_path):
    arguments = [argument.replace("NAME", name) for argument in USES[kind]]
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible"), "localhost", *arguments],
        env={**os.environ, **ansible_environment(tmp_path)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode != 0
    assert ROUTING[kind][name]["tombstone"]["warning_text"] in " ".join((done.stdout + done.stderr).split())
