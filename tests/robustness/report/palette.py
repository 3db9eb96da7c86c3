# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The light and dark color palettes of the reports.

All readers can distinguish blue from orange, and a shape or a word repeats whatever a color conveys.
"""

from __future__ import annotations

LIGHT = {
    "page": "#ffffff",
    "inset": "#f3f5f7",
    "ink": "#1f2328",
    "muted": "#59636e",
    "line": "#dde2e7",
    "link": "#0b5cad",
    "leader": "#0a3a6b",
    "on-leader": "#ffffff",
    "voter": "#6aaee6",
    "on-voter": "#0f2438",
    "fault": "#d55e00",
    "fault-tint": "#fdeadb",
    "refused": "#a65200",
    "violated": "#b0003a",
    "violated-tint": "#fbe1e8",
    "write": "#0072b2",
}
DARK = {
    "page": "#0f1419",
    "inset": "#1b222a",
    "ink": "#e6edf3",
    "muted": "#9aa5b1",
    "line": "#2b343e",
    "link": "#79b8ff",
    "leader": "#cfe6ff",
    "on-leader": "#0f2438",
    "voter": "#2f74b5",
    "on-voter": "#ffffff",
    "fault": "#ff9248",
    "fault-tint": "#3a2415",
    "refused": "#ffa657",
    "violated": "#ff7b9c",
    "violated-tint": "#43182a",
    "write": "#58b4f0",
}
