# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the user's own certificates. They run in process, so that decrypted keys are never module arguments."""

from __future__ import annotations

import typing as t

from ..module_utils._core.records.checks import CertificateOptions
from ..module_utils._core.records.options import Options
from ..module_utils._core.role.install.addresses import is_tentative
from ..module_utils._core.role.run.state import OPTIONS, PREFIX, Run
from ..module_utils._core.role.tls.certificates import given_certificate_checks
from ..module_utils._functions.etcd_certificate_check import check_files
from ._pem_files import normalized_text


def check_given_options(options: Options, loader: t.Any, templar: t.Any, task_vars: dict[str, t.Any]) -> None:
    """Verifies the certificates that a host's options name, if the run installs them and the address is final."""
    desired = options["desired"]
    if is_tentative(options["addressing"]) or not (desired["given_certificates"] and desired["manages_certificates"]):
        return
    variables = {**task_vars, OPTIONS: options, f"{PREFIX}plan": None}
    check_given(given_certificate_checks(Run(variables, templar.template)), loader, templar, variables)


def check_given(
    certificates: t.Iterable[CertificateOptions], loader: t.Any, templar: t.Any, variables: t.Mapping[str, t.Any]
) -> None:
    """Verifies certificates and keys that the user provides on the controller. Raises Refused if any is unusable."""
    check_files(certificates, lambda path, kind: normalized_text(path, kind, loader, templar, variables).encode())
