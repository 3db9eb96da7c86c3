# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ..plugin_utils._staging import StagingAction


class ActionModule(StagingAction):
    """The action of the module member_keys. It uploads the keys that the controller has selected from a backup."""
