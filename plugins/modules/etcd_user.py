#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_user
short_description: Manage an etcd user, its password and its roles
version_added: 0.2.0
description:
  - Creates or deletes a user, sets its password, and grants or revokes its roles.
  - O(name) and O(user_password) describe the managed user. O(username) and O(password) are the login of the connection,
    as in all modules of this collection.
  - Works whether authentication is enabled or not. If it is, the connection needs a user with the role V(root).
  - While authentication is enabled, the module refuses with V(would_lock_out_clients) to delete, recreate or revoke the
    role V(root) from the user V(root) or the account in use. That account is O(username), or else the common name of
    O(client_cert).
  - An interrupted run is completed by the next run.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.actiongroup_etcd
  - quorum.etcd._connection
  - quorum.etcd._wait
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: full
    details:
      - While authentication is disabled, etcd cannot compare passwords. The module then writes O(user_password) on
        every run and does not report that as a change.
options:
  name:
    description:
      - The name of the user. For a login by certificate, this is the certificate's common name.
    type: str
    required: true
  state:
    description:
      - V(present) creates the user if it does not exist. That needs O(user_password) or O(no_password=true), and is
        otherwise refused with V(user_not_found).
      - V(absent) deletes the user.
    type: str
    choices:
      - absent
      - present
    default: present
  user_password:
    description:
      - The user's password, of at most 72 bytes. If not specified, it is left unchanged.
      - The module compares it by logging in as the user.
      - If the user is also O(username) and etcd rejects O(password), the module logs in with this password. A task that
        changes its own login password can therefore be repeated.
    type: str
  no_password:
    description:
      - Whether the user has no password and can log in only with a client certificate. Requires etcd 3.4 or newer.
      - To switch an existing user between this and O(user_password), the module deletes it and creates it again, and
        its requests fail in between. O(roles) must then list all roles that the user keeps, or the task is refused with
        V(would_lock_out_clients).
      - While authentication is disabled, etcd does not reveal whether a user has a password. The switch then happens in
        the first run after authentication is enabled.
    type: bool
    default: false
  update_password:
    description:
      - V(always) also applies O(user_password) and O(no_password) to an existing user, if it differs.
      - V(on_create) applies them only to a new user.
    type: str
    choices:
      - always
      - on_create
    default: always
  no_password_changes:
    description:
      - V(true) is the same as O(update_password=on_create), under the name that C(community.postgresql) uses.
    type: bool
    default: false
  roles:
    description:
      - The roles of the user. Others are revoked unless O(append=true), so an empty list revokes all.
      - If not specified, the roles are left unchanged.
      - A role other than V(root) must exist, or the task is refused with V(role_not_found).
    type: list
    elements: str
  append:
    description:
      - Whether to only add O(roles), and keep the user's other roles.
    type: bool
    default: false
notes:
  - In check mode, V(user_not_found) and V(role_not_found) are only warnings, because an earlier task may create the
    user or role.
  - etcd logs a failed login when the module finds a different password, verifies O(no_password=true), or connects
    without O(username).
seealso:
  - module: quorum.etcd.etcd_role
  - module: quorum.etcd.etcd_authentication
"""

EXAMPLES = r"""
- name: Create a user with a password and exactly one role
  quorum.etcd.etcd_user:
    endpoints:
      - https://10.0.0.1:2379
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/client.crt
    client_key: /etc/etcd/pki/client.key
    username: root
    password: "{{ vaulted_root_password }}"
    name: patroni
    user_password: "{{ vaulted_patroni_password }}"
    roles:
      - patroni

- name: Create a user that logs in with a certificate whose common name is kube-apiserver
  quorum.etcd.etcd_user:
    name: kube-apiserver
    no_password: true
    roles:
      - kubernetes

- name: Grant one more role
  quorum.etcd.etcd_user:
    name: patroni
    roles:
      - monitoring
    append: true

- name: Change the password of root
  quorum.etcd.etcd_user:
    username: root
    password: "{{ old_root_password }}"
    name: root
    user_password: "{{ new_root_password }}"

- name: Delete a user
  quorum.etcd.etcd_user:
    name: patroni
    state: absent
"""

RETURN = r"""
name:
  description: The name of the user.
  type: str
  returned: success
  sample: patroni
roles:
  description: All roles of the user after the task. Predicted in check mode.
  type: list
  elements: str
  returned: success
  sample: [patroni]
diff:
  description: The user and its roles before and after the task, and whether the password differs.
  type: dict
  returned: success
  sample: {before: "", after: "user: patroni\npassword: as specified\nrole: patroni\n"}
plan:
  description:
    - The required steps. See RV(quorum.etcd.etcd_member#module:plan) for the structure.
    - The actions are V(add_user), V(grant_role), V(revoke_role), V(set_password), V(delete_user) and, while
      authentication is disabled, V(refresh_password).
  type: list
  elements: dict
  returned: success
  sample:
    - {action: add_user, member: {id: null, name: null, peer_urls: []}}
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
    message: "cannot delete the user admin: this task is logged in as that user and would lock itself out"
    arithmetic: {before: null, after: null}
    next_step: Log in as another user that has the role root.
error:
  description: Details of a connection or server error. See RV(quorum.etcd.etcd_member#module:error) for the structure.
  type: dict
  returned: on connection and server errors
  sample:
    code: permission_denied
    message: "listing the users at http://10.0.0.1:2379: etcdserver: permission denied"
    next_step: Use a user with the root role.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_user import manage_user
from ansible_collections.quorum.etcd.plugins.module_utils._module.admin_arguments import ACCESS_OPTIONS
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import KEEP_EMPTY, EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "user_password": {"type": "str", "no_log": True, **KEEP_EMPTY},
            "no_password": {"type": "bool", "default": False, "no_log": False},
            "update_password": {
                "type": "str",
                "choices": ["always", "on_create"],
                "default": "always",
                "no_log": False,
            },
            "no_password_changes": {"type": "bool", "default": False, "no_log": False},
            "roles": {"type": "list", "elements": "str"},
            **ACCESS_OPTIONS,
        },
        required_together=[["client_cert", "client_key"]],
        required_by={"username": "password"},
        supports_check_mode=True,
    )
    run_module(module, manage_user)


if __name__ == "__main__":
    main()
