---
# Ansible reports success if no host matches. The role runs on localhost instead, and only reports the missing group.
etcd_cluster__play_group: "{{ etcd_cluster_group | default('etcd') }}"
etcd_cluster__play_hosts: "{{ etcd_cluster__play_group if groups.get(etcd_cluster__play_group) else 'localhost' }}"
