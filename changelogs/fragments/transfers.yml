---
minor_changes:
  - etcd_cluster role, etcd_backup - large release archives, and large snapshots on a fast link, are transferred over a
    second SSH connection without compression. That takes one more login. If you set ``ssh_args`` or a ``ControlPath``
    in Ansible, only your connection is used, as before.
  - etcd_cluster role - a restore computes three fewer checksums of the snapshot for each host.
