# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments that are always None at their call, by label, and why. Any other argument can be asserted."""

from __future__ import annotations

_ALL_MEMBERS = "without a name, the gate awaits all members"
_ONLY_UNITS = "the call is made only for a systemd unit"

REASONS = {
    "clients.update client_files certificate": "None replaces the requirements of the inspection",
    "jobs.verify_login etcd_user previous_password": "None keeps the login from using the previous password",
    "members.await_started etcd_gate name": _ALL_MEMBERS,
    "transition.plan_rotation etcd_gate name": _ALL_MEMBERS,
    "expired.start member_service manifest": _ONLY_UNITS,
    "reboot.after member_service manifest": _ONLY_UNITS,
    "reboot.before member_service manifest": _ONLY_UNITS,
    "uninstall.stop member_service manifest": _ONLY_UNITS,
}
