# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs `.ci/run` with the newest release of every development dependency. It commits nothing.
---
name: newest
"on":
  schedule:
    - cron: "43 5 * * 1"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: newest-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-latest
    # Over twice the duration in docs/development/testing.md, because the caches may be empty.
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - run: make lock ARGS=--upgrade
      - run: git diff
      - uses: ./.github/actions/caches
        with:
          tier: test
      - run: .ci/hosted
