#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_authentication
short_description: Enable authentication in an etcd cluster
version_added: 0.1.0
description:
  - Creates the V(root) user with the given password, grants it the V(root) role, and enables authentication.
  - etcd then rejects unauthenticated requests, so the module refuses with V(would_lock_out_clients) if the cluster is
    in use. A cluster is considered in use if it has ever been written to. Clients that only read an empty cluster are
    not detected.
  - etcd cannot verify passwords while authentication is disabled. If the V(root) user already exists, the module
    therefore refuses with V(root_password_unknown). Add this code to O(accept) to overwrite the password.
  - If authentication is already enabled, the module logs in as V(root) to verify the password. If etcd accepts
    only O(previous_password), the module changes the password to O(root_password).
  - An interrupted run is completed by the next run. As a marker, the module creates the role V(quorum_etcd_unfinished),
    which has no permissions, and deletes it when it has finished.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._accept
  - quorum.etcd._connection
  - quorum.etcd._wait
  - quorum.etcd._wait.learner
options:
  state:
    description:
      - V(enabled) enables authentication.
    type: str
    choices:
      - enabled
    default: enabled
  root_password:
    description:
      - The password for the V(root) user. The module logs in with it and ignores O(username) and O(password).
      - A new password can have at most 72 bytes.
    type: str
    required: true
seealso:
  - module: quorum.etcd.etcd_member
"""

EXAMPLES = r"""
- name: Enable authentication in a new cluster
  quorum.etcd.etcd_authentication:
    endpoints:
      - https://10.0.0.1:2379
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/client.crt
    client_key: /etc/etcd/pki/client.key
    root_password: "{{ vaulted_password }}"

- name: Enable authentication in a cluster whose clients already have credentials
  quorum.etcd.etcd_authentication:
    endpoints:
      - https://10.0.0.1:2379
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/client.crt
    client_key: /etc/etcd/pki/client.key
    root_password: "{{ vaulted_password }}"
    accept:
      - would_lock_out_clients

- name: Change the root password
  quorum.etcd.etcd_authentication:
    endpoints:
      - https://10.0.0.1:2379
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/client.crt
    client_key: /etc/etcd/pki/client.key
    root_password: "{{ vaulted_password }}"
    previous_password: "{{ vaulted_previous_password }}"
"""

RETURN = r"""
enabled:
  description: Whether authentication is enabled after the task. In check mode, the current state.
  type: bool
  returned: success
  sample: true
password_changed:
  description: Whether O(previous_password) was replaced. In check mode, whether it would be.
  type: bool
  returned: success
  sample: false
  version_added: 0.3.0
users:
  description: The names of all users. In check mode, this includes users that would be created.
  type: list
  elements: str
  returned: success
  sample: [root]
plan:
  description: The required steps. Empty if no change is needed. See RV(quorum.etcd.etcd_member#module:plan) for the
    structure.
  type: list
  elements: dict
  returned: success
  sample:
    - {action: mark_unfinished, member: {id: null, name: null, peer_urls: []}}
    - {action: add_root, member: {id: null, name: null, peer_urls: []}}
    - {action: grant_role_root, member: {id: null, name: null, peer_urls: []}}
    - {action: enable, member: {id: null, name: null, peer_urls: []}}
    - {action: unmark, member: {id: null, name: null, peer_urls: []}}
done:
  description: The completed steps.
  type: list
  elements: dict
  returned: always
  sample: []
diff:
  description: The authentication state and users before and after the task.
  type: dict
  returned: success
  sample: {before: "", after: ""}
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: root_password_unknown
    message: "cannot enable authentication: the root user already exists and may have a different password, which etcd
      cannot verify while authentication is disabled"
    arithmetic: {before: null, after: null}
    next_step: "If the old password is no longer needed, overwrite it (accept: [root_password_unknown])."
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on failures other than a refusal
  sample:
    code: auth_failed
    message: "authenticating at http://10.0.0.1:2379: etcdserver: authentication failed, invalid user ID or password"
    next_step: Check username and password.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_authentication import enable
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import (
    ACCEPT,
    CONNECTION,
    CONNECTION_TOGETHER,
    WAIT,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "state": {"type": "str", "choices": ["enabled"], "default": "enabled"},
            "root_password": {"type": "str", "required": True, "no_log": True},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, enable)


if __name__ == "__main__":
    main()
