# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The public interface stays compatible with its snapshot, and the comparison detects each kind of breaking change."""

from __future__ import annotations

import shutil

import pytest
import yaml

from tests.support.documentation import ROOT, argument_spec, module_files
from tools.interface import extract, snapshot

OPTION = "module example option state"
MODULE = '''
DOCUMENTATION = """
options:
  state: {type: str, default: present, choices: [present, absent], aliases: [status]}
  tls: {type: dict, suboptions: {key: {type: path}}}
"""
RETURN = "member: {type: dict, contains: {id: {type: str}}}"
'''


@pytest.fixture(scope="module")
def current():
    return extract.extract(ROOT)


def test_nothing_is_removed_or_changed(current):
    problems = snapshot.report(snapshot.load(), current)
    assert not problems, "\n".join(["Keep these working, with a deprecation warning if need be:", *problems])


def test_additions_are_recorded(current):
    recorded = snapshot.load()
    added = [name for name, entry in snapshot.extended(recorded, current).items() if recorded.get(name) != entry]
    assert not added, "Run `make generate` and commit the snapshot."


def test_each_changed_default_differs_from_the_snapshot_and_has_a_reason():
    recorded = snapshot.load()
    for name, change in yaml.safe_load(snapshot.CHANGED_DEFAULTS.read_text()).items():
        assert change["default"] != recorded[name].get("default"), name
        assert change["reason"], name


@pytest.mark.parametrize("module", [path.stem for path in module_files()])
def test_the_documented_options_are_those_of_the_code(current, module):
    """The snapshot is read from the documentation, so a change in the code alone must fail too."""
    documented = {name: entry for name, entry in current.items() if name.startswith(f"module {module} option ")}
    assert dict(extract.options(f"module {module}", argument_spec(module)["argument_spec"])) == documented


def interface_of(folder, source):
    (folder / "plugins" / "modules").mkdir(parents=True, exist_ok=True)
    (folder / "plugins" / "modules" / "example.py").write_text(source)
    return dict(extract.plugins(folder))


@pytest.mark.parametrize(
    ("old", "new", "name", "change"),
    [
        ("state:", "goal:", OPTION, "removed"),
        ("[status]", "[]", "module example option status", "removed"),
        ("key:", "file:", "module example option tls option key", "removed"),
        ("id:", "number:", "module example return member return id", "removed"),
        ("default: present", "default: absent", OPTION, "default"),
        ("default: present,", "", OPTION, "default"),
        ("type: str,", "type: list,", OPTION, "type"),
        (", absent]", "]", OPTION, "choices"),
        ("type: path", "type: path, choices: [a]", "module example option tls option key", "choices"),
        ("type: path", "type: path, required: true", "module example option tls option key", "required"),
        ("  tls:", "  name: {required: true}\n  tls:", "module example option name", "required"),
    ],
)
def test_a_breaking_change_is_detected_and_cannot_be_recorded(tmp_path, old, new, name, change):
    recorded, changed = interface_of(tmp_path, MODULE), interface_of(tmp_path, MODULE.replace(old, new))
    assert (name, change) in snapshot.breaking_changes(recorded, changed)
    assert (name, change) in snapshot.breaking_changes(snapshot.extended(recorded, changed), changed)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("absent]", "absent, learner]"),
        ("tls: {", "security: {aliases: [tls], "),
        ("  tls:", "  login: {type: dict, suboptions: {user: {required: true}}}\n  tls:"),
    ],
)
def test_a_compatible_change_is_recorded(tmp_path, old, new):
    recorded, changed = interface_of(tmp_path, MODULE), interface_of(tmp_path, MODULE.replace(old, new))
    assert not list(snapshot.breaking_changes(recorded, changed))
    assert snapshot.extended(recorded, changed) == changed != recorded


def test_codes_are_found_after_their_files_move(tmp_path):
    moved = tmp_path / "plugins" / "module_utils" / "_core" / "moved"
    moved.mkdir(parents=True)
    for number, path in enumerate(ROOT.glob("plugins/module_utils/**/*.py")):
        shutil.copy(path, moved / f"file_{number}.py")
    codes = dict(extract.codes(tmp_path))
    assert codes == dict(extract.codes(ROOT))
    assert {"refusal would_lose_quorum", "error tls_error"} <= set(codes)
