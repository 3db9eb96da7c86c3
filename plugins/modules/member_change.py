#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_change
short_description: "Internal: Stage, activate and roll back the files of an etcd member"
version_added: 0.1.0
description:
  - Stages settings, a unit file, certificates and binaries next to the live files. After activation, the previous files
    are kept until the member has been verified.
  - This module does not query the cluster. To activate a change on a running member, use
    O(quorum.etcd.etcd_restart#module:change_record), which checks the quorum first.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._files
  - quorum.etcd._building_block
attributes:
  check_mode:
    support: partial
    details:
      - Nothing is staged in check mode, so the later states find nothing to activate.
  diff_mode:
    support: full
    details:
      - O(state=staged) shows the diff of the whole change.
  idempotent:
    support: partial
    details:
      - O(state=staged) reports a change until the files are live.
options:
  record:
    description:
      - The file that records the change while it is in progress.
    type: path
    required: true
  state:
    description:
      - V(staged) stages the O(files), O(renames) and O(directories) that differ from the live ones, replacing any
        previously staged change. Missing directories are created immediately.
      - V(activated) activates staged files without a restart.
      - V(started) activates all staged files, enables and starts the service, and waits until etcd is listening. The
        change is rolled back if etcd exits.
      - V(committed) waits until a started member is ready, activates the remaining files, and deletes the previous
        files.
      - V(rolled_back) restarts the member with its previous files and fails with O(cause).
      - V(absent) cleans up a failed or interrupted change. It deletes staged files, and rolls back uncommitted files
        unless the member has started with them or is still starting. A failed start is reported as a warning.
    type: str
    required: true
    choices: [staged, activated, started, committed, rolled_back, absent]
  service:
    description:
      - The name of the member's systemd unit.
    type: str
    default: etcd
  program:
    description:
      - The etcd binary. Required for O(state=staged).
    type: path
  settings_file:
    description:
      - The environment file of the service. Required for O(state=staged).
    type: path
  data_dir:
    description:
      - The member's data directory. Required for O(state=staged).
    type: path
  obsolete:
    description:
      - Files and empty directories that O(state=staged) removes immediately, in order. A rollback does not restore
        them. Symbolic links and files directly inside a linked directory are skipped.
    type: list
    elements: path
    default: []
  live_files:
    description:
      - Files to write first, in the form of O(files). They are neither staged nor rolled back.
      - Ignored for O(state=staged) and in check mode.
    type: list
    elements: dict
    default: []
    version_added: 0.3.0
  history:
    description:
      - Private to the role. The host history to write last, with the cluster ID of the member's data.
    type: dict
    version_added: 0.4.0
  only:
    description:
      - Limits O(state=activated) and O(state=committed) to these live paths. Other files stay staged.
    type: list
    elements: path
  restart:
    description:
      - Determines whether O(state=started) restarts a running service.
      - V(always) restarts it unconditionally.
      - V(if_changed) restarts it if files were activated.
      - V(unless_ready) is like V(if_changed), but if etcd is ready, it keeps running and its staged files are
        discarded.
    type: str
    default: unless_ready
    choices: [always, if_changed, unless_ready]
  peer_urls:
    description:
      - The peer URLs registered in the member list, for O(state=started). A change of peer URLs is only rolled back if
        the previous settings match these URLs.
    type: list
    elements: str
    default: []
  listen_urls:
    description:
      - The URLs at which etcd listens for peers. Required for O(state=started).
    type: list
    elements: str
  certificates:
    description:
      - Certificates that O(state=staged) checks, as in O(quorum.etcd.etcd_certificate_check#module:certificates).
        A staged file takes the place of its live path. If a check fails, the staged files are discarded.
    type: list
    elements: dict
    default: []
    version_added: 0.2.0
  preflight:
    description:
      - Options of M(quorum.etcd.member_preflight), with which O(state=staged) tests a change. If the test fails, the
        staged files are discarded.
    type: dict
    version_added: 0.2.0
  always_test:
    description:
      - Whether to run O(preflight) even if no file differs.
    type: bool
    default: false
    version_added: 0.2.0
  handshakes:
    description:
      - Options of M(quorum.etcd.etcd_served_certificate). These handshakes must succeed before any state other than
        V(staged) is entered.
    type: dict
    version_added: 0.2.0
  cause:
    description:
      - The reason for the rollback. Required for O(state=rolled_back).
    type: str
  run_id:
    description:
      - The ID of the run that holds the host lease. If another run has acquired the lease, the module refuses with
        V(lease_lost).
    type: str
  wait_timeout:
    description:
      - Seconds to wait for each start of etcd.
    type: float
    default: 120
seealso:
  - module: quorum.etcd.member_preflight
  - module: quorum.etcd.etcd_restart
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
pending:
  description: Whether a change is still in progress on the host.
  type: bool
  returned: success
staged:
  description: Maps live paths to the staged files that will replace them.
  type: dict
  returned: success
record:
  description: Path to the change record.
  type: str
  returned: success
service:
  description: The unit that the change belongs to.
  type: str
  returned: success
changed_paths:
  description: The directories and files that differ from the live ones.
  type: list
  elements: str
  returned: when O(state=staged)
diff:
  description: Each difference, without the contents of secrets.
  type: list
  elements: dict
  returned: when O(state=staged)
error:
  description: Why the member did not start. The code is V(rolled_back), V(rollback_failed), V(rollback_unsafe) or
    V(restart_failed).
  type: dict
  returned: when a start failed
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_change


def main() -> None:
    member_change.main()


if __name__ == "__main__":
    main()
