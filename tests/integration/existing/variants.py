# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects variants by the seed of the sample, for tests in which each variant needs a cluster of its own."""

from __future__ import annotations

import os

from tests.support.sampling import FULL, SEED


def drawn(variants, count=1):
    """Consecutive seeds take the variants in turn. A full run takes all of them."""
    variants = list(variants)
    if os.environ.get(FULL):
        return variants
    first = int(os.environ.get(SEED, "0")) * count
    return [variants[(first + offset) % len(variants)] for offset in range(count)]
