# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings and errors about the private CA directory."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.key_protection import (
    PASSPHRASE,
    PLAIN,
    VAULT,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_directory import (
    CaDirectory,
    CaKey,
    problems_of,
    warnings_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import private_cas

CA = private_cas({"ca": "a\n", "peer-ca": "b\n"})
NONE_YET = private_cas({})
INSTALLED = "/usr/share/ansible/collections/ansible_collections/acme/infra"


def keys(*protections: str, problems: tuple[str, ...] = ("", "")) -> dict[str, CaKey]:
    return {
        name: CaKey(f"/ca/{name}.key", protection, problem)
        for name, protection, problem in zip(("ca", "peer-ca"), protections, problems)
    }


def directory(**found: Any) -> CaDirectory:
    return CaDirectory("/ca", **{"keys": keys(PLAIN, PLAIN), **found})


@pytest.mark.parametrize(
    ("found", "ca", "said"),
    [
        ({}, CA, []),
        ({"collection": INSTALLED}, NONE_YET, []),
        ({"collection": INSTALLED}, CA, ["lost when it is reinstalled"]),
        ({"checkout": "/src"}, CA, ["in the checkout /src. Add them to its .gitignore"]),
        ({"checkout": "/src", "keys": keys(VAULT, PASSPHRASE)}, CA, []),
        (
            {"exposed": ("/ca", "/ca/ca.key")},
            CA,
            ["Every user on the host can access /ca, /ca/ca.key. The next deployment"],
        ),
        ({"foreign": ("/ca",)}, CA, ["Ask the owner to run chmod"]),
        ({"keys": keys(PLAIN, VAULT)}, CA, ["Not encrypted: /ca/ca.key."]),
        ({"keys": keys(PLAIN, PASSPHRASE)}, CA, []),
        ({"checkout": "/src", "exposed": ("/ca",)}, CA, ["/src", "chmod"]),
    ],
)
def test_unsafe_location_warns(found, ca, said):
    warnings = list(warnings_of(directory(**found), ca))
    assert len(warnings) == len(said)
    assert all(words in warning for words, warning in zip(said, warnings)), warnings


@pytest.mark.parametrize(
    ("found", "ca", "said"),
    [
        ({}, CA, []),
        ({"keys": {}}, NONE_YET, []),
        ({"is_writable": False}, CA, []),
        ({"keys": {}, "is_writable": False}, NONE_YET, ["cannot be created in /ca"]),
        ({"keys": {}, "collection": INSTALLED, "is_writable": False}, NONE_YET, [f"collection {INSTALLED}. The CAs"]),
        ({"keys": {}, "unable": "No package."}, NONE_YET, ["No package."]),
        ({"unable": "No package.", "keys": keys(PLAIN)}, CA, ["No package.", "/ca/peer-ca.key is missing"]),
        ({"keys": {}}, CA, ["/ca/ca.key is missing", "/ca/peer-ca.key is missing"]),
        ({"keys": keys(PLAIN, PLAIN, problems=("Why.", ""))}, CA, ["Why."]),
        ({"keys": keys(PLAIN, PLAIN, problems=("Why.", "Why."))}, CA, ["Why."]),
    ],
)
def test_signing_problems_are_reported(found, ca, said):
    problems = problems_of(directory(**found), ca)
    assert len(problems) == len(said)
    assert all(words in problem for words, problem in zip(said, problems)), problems


def test_only_the_keys_that_sign_are_needed():
    """Once the new CAs take over, the old keys are no longer needed."""
    replacing = private_cas({"ca": "a\n", "peer-ca": "b\n", "new-signing/ca": "c\n", "new-signing/peer-ca": "d\n"})
    new = {f"new-signing/{name}": CaKey(f"/ca/new-signing/{name}.key", PLAIN) for name in ("ca", "peer-ca")}
    assert problems_of(directory(keys={**keys(PLAIN, PLAIN, problems=("Old.", "Old.")), **new}), replacing) == ()
