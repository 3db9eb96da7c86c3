# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated life cycles: one cluster goes through playbooks, inventory changes and faults.

site       the hosts, the inventory and the runs of ansible-playbook
faults     injects faults into hosts, and undoes them
probe      reads the state of one host; runs there
state      the state of all hosts, and whether the cluster works
ledger     the acknowledged writes that must survive
contested  the keys that are restored while a client writes them
copies     the backups that must be encrypted
oracle     the properties that must hold
life       runs commands and steps, and applies the oracle
operator   follows the printed next steps
steps      the catalog of steps
generator  draws the next step, and counts the pairs of steps that were tried
search     the subcommand `life-cycles`

No module imports code of the collection.
"""
