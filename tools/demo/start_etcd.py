# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python start_etcd.py SOCKET HOST`: the demo's substitute for `systemctl start etcd`.

Sends this process's ETCD_* variables to the demo, which starts etcd. Fails with etcd's output if it does not become
ready.
"""

from __future__ import annotations

import os
import sys
from multiprocessing.connection import Client


def main() -> str | None:
    socket, host = sys.argv[1:]
    with Client(socket) as connection:
        connection.send((host, {name: value for name, value in os.environ.items() if name.startswith("ETCD_")}))
        return connection.recv()


if __name__ == "__main__":
    sys.exit(main())
