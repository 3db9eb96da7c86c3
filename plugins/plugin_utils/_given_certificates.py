# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Checks certificates in the controller's process, so that decrypted keys are never module arguments."""

from __future__ import annotations

import typing as t

from ansible.plugins.loader import lookup_loader

from ..module_utils._module.etcd_certificate_check import CERTIFICATE, check_files


def check_given(
    certificates: t.Iterable[t.Mapping[str, t.Any]], loader: t.Any, templar: t.Any, variables: t.Mapping[str, t.Any]
) -> None:
    """Raises Refused."""
    lookup = lookup_loader.get("quorum.etcd.pem", loader=loader, templar=templar)
    defaults = {name: option.get("default") for name, option in CERTIFICATE.items()}
    check_files(
        [{**defaults, **one} for one in certificates], lambda path, kind: lookup.read(path, kind, variables).encode()
    )
