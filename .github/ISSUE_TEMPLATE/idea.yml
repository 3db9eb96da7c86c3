# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
name: Feature request
description: Suggest a new feature.
labels: [idea]
body:
  - type: textarea
    id: situation
    attributes:
      label: Use case
      description: Your cluster, your goal, and your current workaround.
    validations:
      required: true
  - type: textarea
    id: task
    attributes:
      label: Example task or playbook
      render: yaml
