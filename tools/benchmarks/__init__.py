# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench`: measures task overhead, test cluster startup, and write availability during membership changes.

Each comparison is measured within one run, because separate runs on a busy machine are not comparable.
"""
