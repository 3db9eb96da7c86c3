# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
name: docs
"on":
  push:
    branches: [main]
permissions:
  contents: read
# A deployment finishes. Of the runs that wait for it, only the newest starts.
concurrency:
  group: docs
  cancel-in-progress: false
jobs:
  site:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
          cache: pip
          cache-dependency-path: tests/*.txt
      - run: make docs
      - uses: actions/upload-pages-artifact@v4
        with:
          path: build/docs/html
      - uses: actions/deploy-pages@v4
