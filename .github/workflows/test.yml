# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Each job runs a make target, so failures can be reproduced locally.
---
name: test
"on":
  push:
    branches: [main]
  pull_request:
  # A patch release of ansible-core can change its sanity tests.
  schedule:
    - cron: "47 3 * * 1"
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.14"
      - run: sudo env "PATH=$PATH" "LD_LIBRARY_PATH=$LD_LIBRARY_PATH" .ci/run

  pairs:
    name: ansible-core ${{ matrix.pair }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - {pair: 2.18-3.11, python: "3.11"}
          - {pair: 2.19-3.13, python: "3.13"}
          - {pair: 2.20-3.12, python: "3.12"}
          - {pair: 2.21-3.14, python: "3.14"}
          - {pair: 2.22-3.14, python: "3.14"}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - run: make matrix PAIR=${{ matrix.pair }}
      - run: make sanity PAIR=${{ matrix.pair }}
