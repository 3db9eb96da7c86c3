# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""host_cleanup, from its arguments to the remaining units and files."""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_cleanup import clean_up

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import in_both_modes
from tests.unit.plugins.module_utils._module.systemd import Systemd

REMAINING = {"data/db": b"data", "used/other": b"other"}
FILES = {**REMAINING, "etc/key": b"key", "used/key": b"key"}


@in_both_modes
def test_only_what_is_named_is_removed(tmp_path, monkeypatch, check_mode):
    write_tree(tmp_path, FILES)
    systemd = Systemd(monkeypatch, tmp_path, "kv", "other")
    result = call_function(
        clean_up,
        check_mode,
        units=["kv.service"],
        paths=[tmp_path / "etc/key", tmp_path / "used/key"],
        if_empty=[tmp_path / "etc", tmp_path / "used"],
        kept=[tmp_path / "data"],
    )
    assert result.changed
    assert result["remaining"] == [str(tmp_path / "data"), str(tmp_path / "used/other")]
    assert read_tree(tmp_path) == (FILES if check_mode else REMAINING)
    assert (tmp_path / "etc").exists() is check_mode
    assert systemd.active == systemd.enabled == ({"kv", "other"} if check_mode else {"other"})


def test_missing_path_is_no_change(tmp_path):
    assert not call_function(clean_up, paths=[tmp_path / "missing"]).changed
