# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
name: A task refused or failed
description: A module or playbook did not do what it should.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        If your cluster has lost its quorum now, read docs/guides/disaster-recovery.md first. Remove passwords and keys
        from what you paste.
  - type: input
    id: code
    attributes:
      label: Refusal or error code
      description: >-
        The value of `refusal.code` or `error.code` in the result, such as would_lose_quorum. docs/reference/refusals.md
        says what each one means. Write "none" if the result has none.
    validations:
      required: true
  - type: textarea
    id: task
    attributes:
      label: The task, or the command of the playbook
      render: yaml
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: The whole result, with -v
      render: shell
    validations:
      required: true
  - type: textarea
    id: members
    attributes:
      label: The members
      description: The output of `ansible-playbook quorum.etcd.status`, or of `etcdctl member list -w table`.
      render: shell
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of the collection, of ansible-core, and of etcd on each member.
      placeholder: quorum.etcd 0.1.0, ansible-core 2.21.5, etcd 3.6.16 on all
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
    validations:
      required: true
