# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the role on the development branch of ansible-core, because the role uses some of its internals.
---
name: devel
"on":
  schedule:
    - cron: "13 6 * * 1"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: devel-${{ github.ref }}
  cancel-in-progress: true
jobs:
  role:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - run: pip install molecule 'molecule-plugins[docker]' etcd3 pytest-testinfra
      - run: pip install --upgrade https://github.com/ansible/ansible/archive/devel.tar.gz
      - run: ansible --version
      # This scenario runs Ansible unpatched. It deploys a cluster, replaces a host and restores a backup.
      - run: molecule test --scenario-name role_lifecycle
