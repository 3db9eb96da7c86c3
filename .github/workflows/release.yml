# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# A tag such as 1.2.0 publishes the collection to Galaxy, and attaches the artifact and the
# test bed's wheel to the GitHub release.
---
name: release
"on":
  push:
    tags: ["[0-9]*"]
permissions:
  contents: read
jobs:
  test-all:
    uses: ./.github/workflows/test-all.yml

  # It uses no cache, so that no other run can affect the artifact.
  publish:
    needs: test-all
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
    environment: galaxy
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The newest ansible-core needs it; the runner has the Python of the oldest.
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - run: make release VERSION="$GITHUB_REF_NAME" PUBLISH=1
        env:
          ANSIBLE_GALAXY_TOKEN: ${{ secrets.ANSIBLE_GALAXY_TOKEN }}
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes build/release/"$GITHUB_REF_NAME"/*
        env:
          GH_TOKEN: ${{ github.token }}
