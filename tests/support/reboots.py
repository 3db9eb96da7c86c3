# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets ansible.builtin.reboot reboot a container."""

from __future__ import annotations

# Containers share the boot ID of the Docker host, and have no logind.
OPTIONS = {"boot_time_command": "cut -d ' ' -f 22 /proc/1/stat", "reboot_command": "/bin/systemctl --no-block reboot"}


def allow(containers):
    """Makes Docker start the containers again when they shut down for a reboot."""
    for container in containers:
        container.update(restart_policy={"Name": "always"})
