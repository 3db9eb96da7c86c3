#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_role
short_description: Manage an etcd role and its permissions
version_added: 0.2.0
description:
  - Creates or deletes a role, and grants or revokes its permissions on keys, prefixes and ranges.
  - Works whether authentication is enabled or not. If it is, the connection needs a user with the role V(root).
  - New permissions are granted before old ones are revoked. An interrupted run is completed by the next run.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
  - quorum.etcd._wait
options:
  name:
    description:
      - The name of the role.
    type: str
    required: true
  state:
    description:
      - V(present) creates the role if it does not exist.
      - V(absent) deletes the role, which also revokes it from all users. While authentication is enabled, deleting
        V(root) is refused with V(would_lock_out_clients).
    type: str
    choices:
      - absent
      - present
    default: present
  permissions:
    description:
      - The permissions of the role. Others are revoked unless O(append=true), so an empty list revokes all.
      - If not specified, the permissions are left unchanged.
      - Each entry has a key, a prefix, or a key and a range end. These are used exactly as written, including spaces.
        The access of entries for the same keys adds up.
      - Not allowed for the role V(root), which permits everything.
    type: list
    elements: dict
    suboptions:
      key:
        description:
          - A single key, or the first key of a range.
        type: str
      prefix:
        description:
          - All keys that start with this prefix. The empty string means all keys.
        type: str
      range_end:
        description:
          - The first key after the range that starts at O(permissions[].key).
          - A single zero byte means no upper limit, like C(etcdctl --from-key). See the examples.
        type: str
      encoding:
        description:
          - How the key, prefix and range end are written. V(text) is encoded as UTF-8. V(hex) is for binary keys.
        type: str
        choices:
          - text
          - hex
        default: text
      access:
        description:
          - The access to these keys.
        type: str
        choices:
          - read
          - write
          - readwrite
        required: true
  append:
    description:
      - Whether to only add O(permissions). No existing access is then revoked or reduced.
    type: bool
    default: false
notes:
  - If several permissions start at the same key, etcd cannot reduce the access of one in place. The module revokes it
    and grants it again, and requests between these two steps may be denied.
  - On etcd 3.3, revoking a permission requires O(transport=grpc).
seealso:
  - module: quorum.etcd.etcd_user
  - module: quorum.etcd.etcd_authentication
"""

EXAMPLES = r"""
- name: Create a role with exactly these permissions
  quorum.etcd.etcd_role:
    endpoints:
      - https://10.0.0.1:2379
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/client.crt
    client_key: /etc/etcd/pki/client.key
    username: root
    password: "{{ vaulted_root_password }}"
    name: patroni
    permissions:
      - {prefix: /service/, access: readwrite}
      - {key: /config/version, access: read}
      - {key: /shards/a, range_end: /shards/n, access: write}

- name: Also allow reading all keys from /t onward, and a binary prefix
  quorum.etcd.etcd_role:
    name: patroni
    append: true
    permissions:
      - {key: /t, range_end: "\0", access: read}
      - {prefix: "01ff", encoding: hex, access: read}

- name: Delete a role
  quorum.etcd.etcd_role:
    name: patroni
    state: absent
"""

RETURN = r"""
name:
  description: The name of the role.
  type: str
  returned: success
  sample: patroni
permissions:
  description: All permissions of the role after the task, in the format of O(permissions). Predicted in check mode.
  type: list
  elements: dict
  returned: success
  sample:
    - {prefix: /service/, access: readwrite}
diff:
  description: The role and its permissions before and after the task.
  type: dict
  returned: success
  sample: {before: "", after: "role: patroni\n"}
plan:
  description:
    - The required steps. See RV(quorum.etcd.etcd_member#module:plan) for the structure.
    - The actions are V(add_role), V(grant_permission), V(revoke_permission) and V(delete_role).
  type: list
  elements: dict
  returned: success
  sample:
    - {action: add_role, member: {id: null, name: null, peer_urls: []}}
done:
  description: The completed steps.
  type: list
  elements: dict
  returned: always
  sample: []
refusal:
  description: The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the operation is refused
  sample:
    code: would_lock_out_clients
    message: "cannot delete the role root: every administrator needs it while authentication is enabled"
    arithmetic: {before: null, after: null}
    next_step: Revoke it from individual users with quorum.etcd.etcd_user instead.
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on connection and server errors
  sample:
    code: permission_denied
    message: "listing the roles at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_role import manage_role
from ansible_collections.quorum.etcd.plugins.module_utils._module.admin_arguments import ACCESS_OPTIONS
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION_TOGETHER
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EXACT, EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "permissions": {
                "type": "list",
                "elements": "dict",
                "options": {
                    "key": {"type": "str", "no_log": False, **EXACT},
                    "prefix": {"type": "str", **EXACT},
                    "range_end": {"type": "str", **EXACT},
                    "encoding": {"type": "str", "choices": ["text", "hex"], "default": "text"},
                    "access": {"type": "str", "choices": ["read", "write", "readwrite"], "required": True},
                },
            },
            **ACCESS_OPTIONS,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, manage_role)


if __name__ == "__main__":
    main()
