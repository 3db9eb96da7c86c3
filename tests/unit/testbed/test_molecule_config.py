# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test bed names what it does not apply."""

from __future__ import annotations

import pytest

from etcd_testbed.docker import molecule_config


def config(sequence=("converge",), playbooks=None, platforms=({"name": "etcd1"},), driver="molecule-etcd"):
    return {
        "driver": {"name": driver},
        "platforms": platforms,
        "ansible": {"playbooks": playbooks or {}},
        "scenario": {"test_sequence": list(sequence)},
    }


def test_each_ignored_setting_is_named_with_its_platform(tmp_path):
    platforms = [
        {"name": "etcd1", "groups": ["etcd"], "children": ["east"]},
        {"name": "etcd2", "image": "debian", "env": {}},
        {"name": "etcd3", "privileged": False},
    ]
    second, third = molecule_config.warnings(config(platforms=platforms), tmp_path)
    assert "etcd2: env, image" in second
    assert "etcd3: privileged" in third


@pytest.mark.parametrize("step", molecule_config.OPTIONAL_STEPS)
def test_playbook_without_its_step_is_named(tmp_path, step):
    assert molecule_config.warnings(config(), tmp_path) == []
    (tmp_path / f"{step}.yml").touch()
    (warning,) = molecule_config.warnings(config(), tmp_path)
    assert f"{step}.yml" in warning
    assert molecule_config.warnings(config([step]), tmp_path) == []


@pytest.mark.parametrize(
    ("sequence", "playbooks", "warnings"),
    [
        (["side_effect other.yml"], {}, 1),
        (["side_effect other.yml side_effect.yml"], {}, 0),
        (["side_effect"], {"side_effect": "other.yml"}, 1),
    ],
)
def test_playbook_that_another_replaces_is_named(tmp_path, sequence, playbooks, warnings):
    (tmp_path / "side_effect.yml").touch()
    (tmp_path / "other.yml").touch()
    assert len(molecule_config.warnings(config(sequence, playbooks), tmp_path)) == warnings


@pytest.mark.parametrize(("recorded", "expected"), [("docker", "default"), ("molecule-etcd", "molecule-etcd")])
def test_only_the_docker_driver_is_replaced_and_with_a_warning(tmp_path, recorded, expected):
    state = tmp_path / "state.yml"
    state.write_text(f"{{driver: {recorded}, created: false}}")
    molecule_config.replace_docker_driver(state)
    assert molecule_config.read(state) == {"driver": expected, "created": False}
    assert len(molecule_config.warnings(config(driver=recorded), tmp_path)) == int(recorded != expected)
