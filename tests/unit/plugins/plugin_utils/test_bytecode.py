# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's bytecode cache never changes what is imported."""

import os
import sys
from importlib.util import module_from_spec
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.plugin_utils import _bytecode

NAME = "ansible_collections.quorum.etcd.plugins.module_utils.sample"


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setattr(_bytecode.constants, "ANSIBLE_HOME", str(tmp_path / "home"))
    monkeypatch.setattr(sys, "pycache_prefix", None)
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    return tmp_path / "home"


@pytest.fixture
def source(tmp_path):
    (tmp_path / "collection").mkdir()
    file = tmp_path / "collection" / "sample.py"
    file.write_text("VALUE = 1")
    os.utime(file, (0, 0))
    return file


def imported_value(source):
    spec = _bytecode.Finder().find_spec(NAME, [str(source.parent)])
    module = module_from_spec(spec)
    spec.loader.exec_module(module)
    return module.VALUE


def test_a_file_is_compiled_once_and_its_directory_is_unchanged(home, source):
    assert imported_value(source) == 1
    with mock.patch.object(_bytecode._Loader, "source_to_code", side_effect=AssertionError):
        assert imported_value(source) == 1
    assert (len(list(home.glob("*/*.pyc"))), list(source.parent.iterdir())) == (1, [source])


def test_another_version_with_the_same_time_and_size_is_compiled_again(home, source):
    imported_value(source)
    source.write_text("VALUE = 2")
    os.utime(source, (0, 0))
    assert imported_value(source) == 2


@pytest.mark.parametrize(("kept", "padding"), [(0, b""), (20, b""), (16, bytes(100))])
def test_a_damaged_cache_is_replaced(home, source, kept, padding):
    imported_value(source)
    (cached,) = home.glob("*/*.pyc")
    size = cached.stat().st_size
    cached.write_bytes(cached.read_bytes()[:kept] + padding)
    assert (imported_value(source), cached.stat().st_size) == (1, size)


@pytest.mark.parametrize("damage", [lambda path: os.truncate(path, 20), lambda path: os.truncate(path, 2**40)])
def test_a_damaged_cache_that_cannot_be_changed_is_ignored(home, source, damage):
    imported_value(source)
    damage(*home.glob("*/*.pyc"))
    denied = mock.Mock(side_effect=PermissionError)
    with mock.patch.object(os, "unlink", denied), mock.patch.object(_bytecode._Loader, "set_data"):
        assert imported_value(source) == 1


def test_an_unusable_cache_is_ignored(home, source):
    home.write_text("not a directory")
    assert imported_value(source) == 1


@pytest.mark.parametrize("name", ["ansible_collections.other.etcd.plugins.module_utils.sample", f"{NAME}_package"])
def test_other_collections_and_packages_are_left_to_ansible(source, name):
    assert _bytecode.Finder().find_spec(name, [str(source.parent)]) is None


def test_the_import_hooks_are_restored_after_the_block():
    before = list(sys.meta_path)
    with _bytecode.cached_imports():
        assert isinstance(sys.meta_path[0], _bytecode.Finder)
    assert sys.meta_path == before
