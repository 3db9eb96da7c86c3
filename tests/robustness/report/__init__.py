# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports on random histories: a page and an image per record, and a summary page for many records.

history  parses a record into steps, member states, client writes and property counts
summary  aggregates properties, and which action ran in which cluster state
layout   computes the positions in the image
page     writes self-contained HTML and PNG files
"""
