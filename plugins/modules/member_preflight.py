#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_preflight
short_description: "Internal: Test a new etcd member configuration before activating it"
version_added: 0.1.0
description:
  - Tests whether etcd, systemd and the kernel accept a candidate configuration. On failure, the module reports the
    original error and the role variable to correct.
  - Each check only runs if its options are set. Run the module as root on the member's host.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  program:
    description:
      - The etcd binary. It is started as a temporary single-member cluster with the candidate settings and
        certificates. It must become ready, complete a client and a peer TLS handshake where it serves HTTPS, and accept
        a write.
      - The temporary etcd listens on the loopback interface, has its own data directory and log, and runs without
        discovery and tracing.
    type: path
  user:
    description:
      - The user that runs O(program). The default is the user that runs the module.
    type: str
  group:
    description:
      - The group that runs O(program). The default is the primary group of O(user).
    type: str
  environment:
    description:
      - The candidate settings, as C(ETCD_*) variables.
      - Their listen addresses must be free, or held by the process of O(service).
      - A changed C(ETCD_QUOTA_BACKEND_BYTES) must not be below the size of the member's database. The current quota is
        read from the running process, or else from the live settings file.
    type: dict
  settings_file:
    description:
      - The environment file of the service. It provides the candidate settings if O(environment) is not given.
    type: path
  client_cert:
    description:
      - The certificate for the client handshake and the write. The default is the server certificate.
    type: path
  client_key:
    description:
      - The key of O(client_cert).
    type: path
  copy_tls_files:
    description:
      - Whether the temporary etcd gets copies of the certificates and keys. With V(false), O(user) must be able to read
        the files themselves.
    type: bool
    default: true
    version_added: 0.2.0
  staged:
    description:
      - Maps live paths to the staged files that will replace them. The other options and the settings name live paths.
    type: dict
    default: {}
  service:
    description:
      - The name of the member's systemd service.
    type: str
  unit:
    description:
      - The candidate text of the unit of O(service), for C(systemd-analyze verify). Unknown keys and invalid values are
        errors, unless the live unit has the same line.
      - New conditions and assertions must hold, except triggering ones.
      - A unit that is added to C(Requires), C(Requisite) or C(BindsTo) must exist. If the service is running, that unit
        must also be active.
    type: str
  calendar:
    description:
      - A value for C(OnCalendar). It must be valid, and elapse in the future.
    type: str
  wait_timeout:
    description:
      - Maximum time in seconds to wait for the temporary etcd to become ready. Each request to it has an additional
        timeout of 10 seconds.
      - If an error does not identify a setting, the remaining time is used to isolate it by repeating the test with
        fewer settings.
    type: float
    default: 60
notes:
  - The temporary etcd needs 192 MiB of disk space in C(/tmp), C(/var/tmp) or C(/run), or 448 MiB if the member uses the
    same file system. If this space or C(systemd-analyze) is unavailable, the affected check is skipped with a warning.
  - The temporary etcd runs outside the unit, so resource limits and sandboxing are not tested. Neither are the member's
    data, log file permissions, host names in certificates and C(host-whitelist).
seealso:
  - module: quorum.etcd.etcd_certificate_check
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
error:
  description: The failed check, with the code V(preflight_failed). See RV(quorum.etcd.etcd_member#module:error) for the
    structure.
  type: dict
  returned: when a check failed
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_preflight


def main() -> None:
    member_preflight.main()


if __name__ == "__main__":
    main()
