# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Restores the directory that .ci/hosted uses, and saves it after a successful job. A cache never changes, so the first
# job that has the files determines the content of a key.
---
name: caches
description: Caches the Python packages, etcd and the test images.
inputs:
  tier:
    description: The make target. The tiers need different packages and etcd versions.
    required: true
  saves-etcd:
    description: Whether this job fetches every etcd version of its tier.
    default: "true"
runs:
  using: composite
  steps:
    # pip's downloads instead of .venv, because the tests also create other virtual environments.
    - uses: actions/cache@v4
      with:
        path: /var/tmp/quorum-etcd-ci/pip
        key: pip-${{ inputs.tier }}-${{ hashFiles('tests/requirements.txt', 'tests/collections.txt') }}
    - uses: actions/cache@v4
      if: inputs.saves-etcd == 'true'
      with:
        path: /var/tmp/quorum-etcd-ci/quorum-etcd/etcd
        key: etcd-${{ inputs.tier }}-${{ hashFiles('tests/testbed/etcd_testbed/releases.toml') }}
    - uses: actions/cache/restore@v4
      if: inputs.saves-etcd != 'true'
      with:
        path: /var/tmp/quorum-etcd-ci/quorum-etcd/etcd
        key: etcd-${{ inputs.tier }}-${{ hashFiles('tests/testbed/etcd_testbed/releases.toml') }}
    # The images have unpinned Debian packages, so they are rebuilt every week.
    - id: date
      run: date +week=%G-%V >>"$GITHUB_OUTPUT"
      shell: bash
    - uses: actions/cache@v4
      with:
        path: /var/tmp/quorum-etcd-ci/images.tar
        key: images-${{ steps.date.outputs.week }}-${{ hashFiles('tests/testbed/etcd_testbed/images/**') }}
