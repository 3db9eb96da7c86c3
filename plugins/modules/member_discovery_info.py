#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_discovery_info
short_description: "Internal: Discover the etcd instances on a host"
version_added: 0.2.0
description:
  - Reads the effective settings of each etcd on the host from its process or, if it is stopped, from its systemd unit
    or static pod manifest. Paths in a container are converted to paths on the host.
  - YAML files are parsed on the controller, so the host needs only Python.
  - The role derives the variables that are not set from the result.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  data_dirs:
    description:
      - Directories in which to look for data, whether or not an instance uses them.
    type: list
    elements: path
    default: []
  service:
    description:
      - The name of a unit that is reported even if it does not run etcd, so that it is not replaced by mistake.
    type: str
  data_dir:
    description:
      - The data directory of O(service), if its settings cannot be read. The member's name and URLs are then read from
        its database.
    type: path
  wal_dir:
    description:
      - The separate WAL directory that belongs to O(data_dir).
    type: path
  program:
    description:
      - An etcd binary. RV(instances[].binary_paths) has this path also if a unit reaches its directory by another name.
    type: path
  pki_dir:
    description:
      - A directory whose C(ca.crt), C(client.crt) and C(client.key) are preferred if an instance accepts them.
    type: path
  client_files:
    description:
      - The paths C(ca_cert) and C(client_cert), if they replace the discovered ones. Their expiry is checked too.
    type: dict
    default: {}
    version_added: 0.3.0
  settings_file:
    description:
      - The environment file of the role's member, for RV(address).
    type: path
  urls:
    description:
      - Maps etcd flag names to lists of URLs, with V(address.invalid) as a placeholder for the member's address.
      - The flags that contain the placeholder are looked up in O(settings_file), in order.
    type: dict
  certificate:
    description:
      - A certificate whose first subject alternative name is the address. It is used if no URL has the placeholder.
    type: path
  lease:
    description:
      - The name of a lease of M(quorum.etcd.etcd_host_lease), for RV(lease).
    type: str
  uninstalled_file:
    description:
      - The marker that the playbook C(quorum.etcd.uninstall) leaves, for RV(was_uninstalled).
    type: path
  documents:
    description:
      - Parsed YAML files by path. The action plugin sets this option.
    type: dict
    default: {}
seealso:
  - module: quorum.etcd.etcd_host_info
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
instances:
  description: The instances whose settings are known. One that the role does not manage has further, private keys.
  type: list
  elements: dict
  returned: success
  contains:
    supervisor:
      description: What runs the instance. C(kind) is V(systemd), V(static_pod) or V(none), and C(name) is the name of
        the unit or the path of the manifest.
      type: dict
      returned: always
    distribution:
      description: V(k3s) or V(RKE2) for the etcd of these distributions, otherwise empty.
      type: str
      returned: always
    managed:
      description: Whether the role wrote the unit.
      type: bool
      returned: always
    running:
      description: Whether it has a process.
      type: bool
      returned: always
    enabled:
      description: Whether it starts at boot.
      type: bool
      returned: always
    settings:
      description: The flags in effect.
      type: dict
      returned: always
    detached:
      description: The database and WAL files that were deleted, moved or replaced while the process has them open.
      type: list
      elements: str
      returned: always
    started_by_role:
      description: Whether the process was started from the role's unit, which may have been overwritten since.
      type: bool
      returned: always
    cluster_name:
      description: The name that the cluster was deployed with. Empty unless the role manages the unit.
      type: str
      returned: always
      version_added: 0.5.0
    config_dir:
      description: The directory of the settings file. Empty unless the role manages the unit.
      type: str
      returned: always
    unit_binary:
      description: The program that the unit starts. Empty without a unit.
      type: str
      returned: always
    binary_paths:
      description: The files and symbolic links whose replacement would change its binary. Empty if they are unknown.
      type: list
      elements: str
      returned: always
    started_by:
      description: For a stopped unit, the units whose start also starts it.
      type: list
      elements: str
      returned: always
proxies:
  description: The C(binary_paths) of each unit that runs etcd but no member, such as a gRPC proxy.
  type: dict
  returned: success
unknown:
  description: The units, pods and processes that may run a member, but whose settings cannot be determined. They have
    the keys of RV(instances), and the cause in C(problem).
  type: list
  elements: dict
  returned: success
timers:
  description: The timers of other tools whose services mention etcd.
  type: list
  elements: str
  returned: success
masked:
  description: The masked units among O(service) and those of the instances.
  type: list
  elements: str
  returned: success
backup_units:
  description: The unit files of other tools that have the names of the role's timers and their services.
  type: list
  elements: str
  returned: success
scripts:
  description: The path of the role's etcdctl script for each unit. It is empty if the script cannot be installed.
  type: dict
  returned: success
system:
  description: The architecture, and the name, IDs and version of the distribution.
  type: dict
  returned: success
lease:
  description: The last run that took the lease, and whether it has not released it. V(null) without O(lease).
  type: dict
  returned: success
was_uninstalled:
  description: Whether O(uninstalled_file) exists.
  type: bool
  returned: success
data_dirs:
  description: The directories in O(data_dirs) that contain a database with keys.
  type: list
  elements: str
  returned: success
address:
  description: The IP address of the role's member. V(null) without O(urls), if no member is configured, if the host no
    longer has the address, or if it is a loopback or IPv6 link-local address.
  type: str
  returned: success
interfaces:
  description: The host's C(addresses), the C(routes) of its main table, and the networks that it treats as C(local).
    V(null) if the kernel cannot be queried.
  type: dict
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_discovery_info


def main() -> None:
    member_discovery_info.main()


if __name__ == "__main__":
    main()
