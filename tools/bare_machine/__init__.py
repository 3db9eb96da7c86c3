# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the make targets on a machine that has only git, make and Python.

The machine is a bootstrapped Debian in its own namespaces. It lives in a private tmpfs, so nothing remains after a run,
however it ends.
"""
