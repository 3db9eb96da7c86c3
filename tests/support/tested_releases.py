# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The current release of each maintained minor version of etcd, from the test bed's `releases.toml`."""

from __future__ import annotations

from etcd_testbed import catalogue

ETCD_3_5 = catalogue.exact("3.5")
ETCD_3_6 = catalogue.exact("3.6")
ETCD_3_7 = catalogue.exact("3.7")
