# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a host: inserts numbered rows at the primary, and prints `[number, error]` for each. Never retries."""

from __future__ import annotations

import itertools
import json
import sys
import time

import psycopg2

WRITES_PER_SECOND = 10


def main(dsn: str) -> None:
    connection = None
    for number in itertools.count():
        error = None
        try:
            connection = connection or psycopg2.connect(dsn)
            with connection, connection.cursor() as cursor:
                cursor.execute("INSERT INTO load VALUES (%s)", (number,))
        except psycopg2.Error as failure:
            connection, error = None, " ".join(str(failure).split())
        print(json.dumps([number, error]), flush=True)
        time.sleep(1 / WRITES_PER_SECOND)


if __name__ == "__main__":
    main(sys.argv[1])
