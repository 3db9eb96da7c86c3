# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The deprecated name of the package etcd_testbed, for imports and for `python -m`."""

from __future__ import annotations

import sys
import warnings

import etcd_testbed
from etcd_testbed.__main__ import main

warnings.warn("tests.testbed is deprecated. Use etcd_testbed instead.", FutureWarning, stacklevel=2)

if __name__ == "__main__":
    sys.exit(main())

# Both names give the same classes. A `__main__` is left out, because `python -m` has to load it itself.
for name, module in list(sys.modules.items()):
    if name.partition(".")[0] == etcd_testbed.__name__ and not name.endswith("__main__"):
        sys.modules[name.replace(etcd_testbed.__name__, __name__, 1)] = module
