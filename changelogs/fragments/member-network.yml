---
minor_changes:
  - etcd_cluster role - add ``etcd_cluster_network``, the subnet or interface on which new members get their address.
bugfixes:
  - etcd_cluster role - a new member without ``etcd_cluster_address`` joins the network of the existing members, or is
    refused with ``address_unusable``. It used to listen on ``ansible_host``.
  - etcd_cluster role - use the host's own address if ``ansible_host`` is a floating IP, and refuse an
    ``etcd_cluster_address`` on which the host cannot listen before anything is installed.
  - etcd_cluster_plan - remove a learner whose host has another address now, and add the host again.
  - etcd_cluster role - store new CAs beside an inventory that is a directory. Existing ones inside it stay in use.
  - etcd_cluster role - if the hosts are listed in a subdirectory of the inventory, store backups and monitoring files
    beside the inventory, and save adopted variables where Ansible loads them.
  - etcd_cluster role - do not escalate privileges on the controller if ``ansible_become`` is set.
