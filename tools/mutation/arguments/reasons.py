# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments that are always None or "" at their call, by label, and why. Any other argument can be asserted."""

from __future__ import annotations

_ONLY_UNITS = "the call is made only for a systemd unit"

REASONS = {
    "clients.update client_files.deliver certificate": "None replaces the requirements of the inspection",
    "expired.start member_service.start manifest": _ONLY_UNITS,
    "reboot.after member_service.start manifest": _ONLY_UNITS,
    "uninstall.stop member_service.stop manifest": _ONLY_UNITS,
}
