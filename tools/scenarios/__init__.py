# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make molecule`: runs Molecule scenarios in parallel and reports their results.

Each scenario is a separate `molecule test -s NAME` process, because Molecule's `--workers` skips creating and
destroying the hosts.
"""
