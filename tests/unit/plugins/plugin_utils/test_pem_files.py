# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates and keys that are read on the controller."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.lookup.file import LookupModule
from ansible_collections.quorum.etcd.plugins.plugin_utils import _pem_files

from tests.support.certificate_forms import BOM, Pki


@pytest.fixture
def pki(tmp_path, monkeypatch):
    # Ansible finds its lookups by name only after it has installed its import hook.
    monkeypatch.setattr(_pem_files, "lookup_loader", mock.Mock(get=lambda _name, **given: LookupModule(**given)))
    return Pki(tmp_path).create()


def read(pki, path, kind="certificate"):
    return _pem_files.read_pem(path, kind, DataLoader(), None, {"ansible_search_path": [str(pki.folder)]})


def test_a_file_in_the_search_path_is_normalized(pki):
    pki["both"] = BOM + pki["key"] + pki["leaf"]
    assert [read(pki, "both"), read(pki, "both", "key")] == [pki["leaf"].decode(), pki["leaf.key"].decode()]


@pytest.mark.parametrize(("path", "problem"), [("missing", "was not found"), ("archive", ".*PKCS#12")])
def test_an_error_names_the_file(pki, path, problem):
    pki["archive"] = pki.pkcs12()
    with pytest.raises(AnsibleError, match=f"^{path} {problem}"):
        read(pki, path)


def test_a_key_in_place_of_a_path_is_not_shown(pki):
    with pytest.raises(AnsibleError) as raised:
        read(pki, pki["key"].decode(), "key")
    assert pki["key"].decode().splitlines()[2] not in str(raised.value)
