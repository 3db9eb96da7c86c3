# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.images`: the deprecated name of `etcd-testbed images`."""

from __future__ import annotations

import sys
import warnings

from etcd_testbed.images.__main__ import main

if __name__ == "__main__":
    warnings.warn("tests.images is deprecated. Use `etcd-testbed images` instead.", FutureWarning, stacklevel=1)
    sys.exit(main())
