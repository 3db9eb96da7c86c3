# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The releases of this collection from which the upgrade test starts."""

COMMITS = {
    "0.1.0": "aa3c181e",
    "0.2.0": "728388bf",
    "0.3.0": "0f405614",
    "0.4.0": "b45af43b",
    "0.5.0": "f43b511f",
    "0.6.0": "2456ee1a",
    "0.7.0": "84781568",
    "1.0.0": "e1f4a762",
}
"""The commit or tag of each release, the oldest first. A unit test compares the versions with the changelog."""
