# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a test template of the Antithesis platform's Test Composer without the platform, on clusters of the test bed.

template        finds the commands and classifies them by file name
timeline        generates a sequence of commands and faults from a seed
play            executes a timeline on a new cluster
judgement       evaluates the commands' assertions across all timelines
image           builds the self-contained image for the Compose file
"""
