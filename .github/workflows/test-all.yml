# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Each job runs one part of `make test-all`.
---
name: test-all
"on":
  schedule:
    - cron: "17 4 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: test-all-${{ github.ref }}
  cancel-in-progress: true
jobs:
  parts:
    name: ${{ matrix.part }}
    runs-on: ubuntu-latest
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        part:
          - lint
          - unit
          - properties
          - modules
          - testbed
          - docker
          - robustness
          - life-cycles
          - changes
          - credentials
          - diagnosis
          - recovery
          - origins
          - adoption
          - repairs
          - next-steps
          - recording
          - clients
          - ecosystem
          - oldest-core
          - docs
          - ci-jobs
          - targets
          - molecule
          - kills
          - bare
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # One test installs an earlier release from the history.
          fetch-depth: 0
      # For the oldest and the newest ansible-core. sudo would hide them.
      - uses: actions/setup-python@v6
        with:
          python-version: |
            3.9
            3.11
            3.15
      # For Kubernetes and MinIO from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        if: contains(fromJSON('["origins", "repairs", "clients", "recovery"]'), matrix.part)
      - uses: ./.github/actions/caches
        with:
          tier: test-all
          saves-etcd: ${{ matrix.part == 'modules' }}
      # Each night tests another sample. The scenarios have a job to themselves, so all of them run.
      - run: .ci/hosted test-all PART=${{ matrix.part }}
        env:
          QUORUM_ETCD_SEED: ${{ github.run_number }}
          QUORUM_ETCD_FULL: ${{ matrix.part == 'molecule' && '1' || '' }}
