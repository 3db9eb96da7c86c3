# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Host leases for the modules that stop when their run has lost the lease."""

from dataclasses import replace

from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import take
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease.lease_file import update_lease

from tests.unit.plugins.module_utils._operations.lease.test_lease_file import ME


def give_lease(directory, name, run_id):
    """Makes this run the holder, even if another run holds the lease."""
    update_lease(str(directory), name, lambda _found, now: take(None, replace(ME, run_id=run_id), 60, now))
