# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The detection of a key's encryption."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.key_protection import (
    PASSPHRASE,
    PLAIN,
    UNREADABLE,
    VAULT,
    protection_of,
)


@pytest.mark.parametrize(
    ("text", "protection"),
    [
        ("-----BEGIN PRIVATE KEY-----\n…", PLAIN),
        ("-----BEGIN EC PRIVATE KEY-----\n…", PLAIN),
        ("-----BEGIN ENCRYPTED PRIVATE KEY-----\n…", PASSPHRASE),
        ("-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n…", PASSPHRASE),
        ("$ANSIBLE_VAULT;1.1;AES256\n3031", VAULT),
        ("", PLAIN),
        (None, UNREADABLE),
    ],
)
def test_key_protection_is_detected(text, protection):
    assert protection_of(text) == protection
