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
concurrency:
  group: test-${{ github.event_name }}-${{ github.ref }}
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
      - uses: ./.github/actions/caches
        with:
          tier: test
      - run: .ci/hosted

  pairs:
    name: ansible-core ${{ matrix.pair }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - {pair: 2.18-3.11, python: "3.11"}
          - {pair: 2.19-3.13, python: "3.13"}
          - {pair: 2.20-3.12, python: "3.12"}
          - {pair: 2.21-3.14, python: "3.14"}
          - {pair: 2.22-3.15, python: "3.15"}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: |
            ${{ matrix.python }}
            3.15
          cache: pip
          cache-dependency-path: tests/*.txt
      - run: make matrix PAIR=${{ matrix.pair }}
      - run: make sanity PAIR=${{ matrix.pair }}
