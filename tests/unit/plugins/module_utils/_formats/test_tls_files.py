# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Normalizing certificate, key and CA bundle files."""

from __future__ import annotations

import os
import ssl
import tempfile
import textwrap

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.tls_loading import load_cas
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki.pem import PemError
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki.tls_files import (
    format_problem,
    normalize,
    required_blocks,
)

from tests.support.certificate_forms import HARMFUL_EDITS, HARMLESS_EDITS

ROOT = trustme.CA()
LEAF = ROOT.create_child_ca().issue_cert("n1")
CA, OTHER_CA, KEY = ROOT.cert_pem.bytes(), trustme.CA().cert_pem.bytes(), LEAF.private_key_pem.bytes()
CLEAN = {"certificate": b"".join(one.bytes() for one in LEAF.cert_chain_pems), "key": KEY, "bundle": CA + OTHER_CA}
EDITS = {**HARMLESS_EDITS, **HARMFUL_EDITS}


@pytest.mark.parametrize("kind", CLEAN)
@pytest.mark.parametrize("edit", HARMFUL_EDITS)
def test_unreadable_text_becomes_the_clean_form(kind, edit):
    data = HARMFUL_EDITS[edit](CLEAN[kind])
    assert format_problem(data, kind)
    assert normalize(data, kind).encode() == CLEAN[kind]


@pytest.mark.parametrize("kind", ["bundle", "key"])
@pytest.mark.parametrize("edit", HARMLESS_EDITS)
def test_readable_text_is_kept(kind, edit):
    data = HARMLESS_EDITS[edit](CLEAN[kind])
    assert not format_problem(data, kind)
    assert normalize(data, kind).encode() == data


@pytest.mark.parametrize("kind", ["bundle", "certificate"])
@pytest.mark.parametrize("edit", EDITS)
def test_public_files_lose_an_appended_key(kind, edit):
    assert normalize(CLEAN[kind] + EDITS[edit](KEY), kind).encode() == CLEAN[kind]


def test_released_text_is_kept_when_other_content_is_removed():
    windows = HARMLESS_EDITS["CRLF"](CA)
    assert normalize(KEY + windows, "bundle").encode() == windows.rstrip() + b"\n"
    assert normalize(KEY + windows, "certificate").encode() == windows
    assert normalize(b"# Z\xfcrich\n" + CA, "bundle").encode() == b"# Zrich\n" + CA


def test_blank_lines_inside_a_block_are_removed():
    assert normalize(CA.replace(b"\n", b"\n\n"), "bundle").encode() == CA


@pytest.mark.parametrize("disabled", [textwrap.indent(OTHER_CA.decode(), "# ").encode(), b"#" + OTHER_CA])
def test_commented_out_ca_stays_untrusted(disabled):
    assert required_blocks(disabled + CA, "bundle") == required_blocks(CA, "bundle")


@pytest.mark.parametrize("kind", CLEAN)
def test_a_missing_line_is_an_error_that_does_not_quote_the_file(kind):
    lines = CLEAN[kind].splitlines(keepends=True)
    for lost in range(len(lines)):
        with pytest.raises(PemError) as caught:
            normalize(b"".join(lines[:lost] + lines[lost + 1 :]), kind)
        assert lines[1].decode().strip() not in str(caught.value)


def test_loading_without_memory_files_leaves_no_file(monkeypatch, tmp_path):
    monkeypatch.delattr(os, "memfd_create", raising=False)
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    load_cas(context, required_blocks(CA, "bundle"))
    assert (len(context.get_ca_certs()), list(tmp_path.iterdir())) == (1, [])
