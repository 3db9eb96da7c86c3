#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: client_files
short_description: "Internal: Install the files of an etcd client and reload it"
version_added: 0.2.0
description:
  - Installs the CA bundle, certificate, key and endpoints of one client on its host, reloads the client, and waits
    until it is healthy.
  - A reload that failed or was interrupted is repeated by the next run.
  - When none of the files existed and the client is not known to be running, a failed reload is only a warning.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._building_block
attributes:
  check_mode:
    support: full
    details: With O(certificate.ca), a certificate that is due counts as a change.
  diff_mode:
    support: full
  idempotent:
    support: full
options:
  dest:
    description:
      - The directory of the files. An existing directory keeps its owner, its mode and its other files.
    type: path
    required: true
  owner:
    description:
      - The name or ID of the user that owns the files.
    type: str
    default: root
  files:
    description:
      - The contents of the files with mode 0644, by file name.
    type: dict
    default: {}
  secrets:
    description:
      - The contents of the files with mode 0600, by file name.
    type: dict
    default: {}
  live_files:
    description:
      - The names of the files that the client reads again without a reload.
    type: list
    elements: str
    default: []
  reload_command:
    description:
      - The command and arguments that make the client read its files.
    type: list
    elements: str
    default: []
  force_reload:
    description:
      - Whether to reload the client even if no file changes.
    type: bool
    default: false
  health_command:
    description:
      - The command and arguments that are repeated after a reload until they succeed.
    type: list
    elements: str
    default: []
  manifest:
    description:
      - The manifest of a kube-apiserver static pod. If it exists, the pod is restarted instead of O(reload_command).
    type: path
  flags:
    description:
      - The values to set in O(manifest), by flag name without the dashes.
    type: dict
    default: {}
  certificate:
    description:
      - The requirements for the installed C(client.crt). They are checked before any change.
    type: dict
    suboptions:
      ca:
        description:
          - The PEM certificate of the CA that must have signed it. Empty accepts any.
        type: str
        default: ""
      common_name:
        description:
          - The common name that it must have. By default, any is accepted.
        type: str
      renew_before_days:
        description:
          - The number of days for which it must remain valid.
        type: float
        default: 30
      accepted_by:
        description:
          - The client URLs with which to verify a TLS handshake.
        type: list
        elements: str
        default: []
  request_reload:
    description:
      - Only mark an installed client, so that the next call reloads it.
    type: bool
    default: false
  access:
    description:
      - Reads from etcd with the installed certificate, and returns RV(access_problem).
    type: dict
    suboptions:
      endpoints:
        description:
          - The URLs, of which one must serve the reads.
        type: list
        elements: str
        default: []
      prefixes:
        description:
          - The keys that the client must be allowed to read.
        type: list
        elements: str
        default: []
      login:
        description:
          - The user and the password, separated by a colon.
        type: str
  processes:
    description:
      - How to find the client's running processes, before any change.
      - With this option, the module records in C(/run/quorum-etcd-clients) when the endpoints and CAs changed.
    type: dict
    suboptions:
      type:
        description:
          - The type of the client.
        type: str
        choices: [generic, kube_apiserver, patroni]
        default: generic
      endpoints:
        description:
          - The members' client URLs, in addition to those in the installed files.
        type: list
        elements: str
        default: []
      seconds:
        description:
          - Seconds to watch the host's connections to the members.
        type: float
        default: 0
  request_timeout:
    description:
      - Seconds to wait for one TLS handshake.
    type: float
    default: 5
  wait_timeout:
    description:
      - Seconds to wait for the reload, and again for the client to become healthy.
    type: float
    default: 120
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
installed:
  description: Whether C(client.env) existed before the task.
  type: bool
  returned: success
changed_paths:
  description: The files and directories that differed.
  type: list
  elements: str
  returned: success
interrupted:
  description: Whether an earlier run left a reload unfinished.
  type: bool
  returned: success
reloaded:
  description: Whether the client was reloaded, or would be in check mode.
  type: bool
  returned: success
due:
  description: Why C(client.crt) does not meet O(certificate). Empty if it does.
  type: str
  returned: success
can_wait:
  description: Whether the certificate is RV(due) only because it expires soon.
  type: bool
  returned: success
loses_trust:
  description: With O(certificate), whether the installed C(ca.crt) verifies C(client.crt) and the new one does not.
  type: bool
  returned: success
access_problem:
  description: Why the reads of O(access) failed. Empty if they succeeded.
  type: str
  returned: success
tls_problem:
  description: Why a handshake with O(certificate.accepted_by) failed. Empty if all succeeded.
  type: str
  returned: success
endpoints:
  description: With O(processes), the endpoints that were installed before the task.
  type: list
  elements: str
  returned: success
processes:
  description:
    - With O(processes), the client's processes before the task.
    - C(endpoints) are those that a process started with, and are empty if unknown. C(has_own_endpoints) means that its
      arguments or environment name endpoints.
    - C(connected) lists the members to which it kept a connection. C(has_old_ca) means that it started before the
      installed CAs.
  type: list
  elements: dict
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.client_files import OPTIONS, deliver_client_files
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import UnloggedModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    module = UnloggedModule(argument_spec=OPTIONS, supports_check_mode=True)
    run_module(module, lambda: deliver_client_files(module.params, module.check_mode))


if __name__ == "__main__":
    main()
