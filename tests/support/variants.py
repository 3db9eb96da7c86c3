# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A seeded sample of the variants of one test. It uses the environment variables of the plugin `sampling`."""

from __future__ import annotations

import os
from collections.abc import Iterable
from random import Random
from typing import TypeVar

from tests.support.sampling import FULL, SEED

Variant = TypeVar("Variant")


def sample(variants: Iterable[Variant], count: int = 1) -> list[Variant]:
    """Returns `count` of the variants, chosen by the seed, or all of them if QUORUM_ETCD_FULL is set."""
    variants = list(variants)
    # Consecutive seeds take consecutive variants, so a series of seeds reaches every variant.
    start = Random(repr(variants)).randrange(len(variants)) + int(os.environ.get(SEED, "0")) * count
    size = len(variants) if os.environ.get(FULL) else min(count, len(variants))
    return [variants[(start + offset) % len(variants)] for offset in range(size)]
