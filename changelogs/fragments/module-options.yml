---
minor_changes:
  - Module and inventory options accept choices in any letter case, surrounding spaces, comma-separated lists with
    spaces, empty strings for unset options, sizes such as ``8GiB`` and releases such as ``v3.6.16``. An unquoted
    numeric name or password causes a warning.
  - etcd_snapshot_restore - ``initial_cluster`` accepts etcd's ``n1=URL,n2=URL`` format.
  - etcd_member - if ``state=absent`` matches no member, but the name is a member's ID, address or differently spelled
    name, a warning names that member. ``member_not_found`` refusals make the same suggestion.
  - etcd_cluster_plan - warn if ``rebuild`` names no host.
bugfixes:
  - A boolean given for a number, and a boolean, list or dictionary given for a name or password, is refused. An
    unquoted ``yes`` for ``keep`` used to keep only one snapshot.
  - etcd_members inventory plugin - a misspelled boolean in the inventory file, such as for ``validate_certs``, is
    refused instead of being read as false.
  - etcd_snapshot_restore - an invalid ``release`` is refused instead of disabling the version check.
  - etcd_data_dir_snapshot - relative paths in ``data_dir`` and ``program`` work.
