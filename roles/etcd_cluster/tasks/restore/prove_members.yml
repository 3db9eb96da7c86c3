---
# That all are healthy has been waited for. What etcd does not tell is in its files: members of the old cluster that are
# left there come back with a later upgrade.
- name: Read what each member has on its disk
  quorum.etcd.etcd_data_dir_info:
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster__options.wal_dir else omit }}"
  register: etcd_cluster__on_disk

- name: Stop if a member is not as it was restored
  ansible.builtin.fail:
    msg: >-
      {{ etcd_cluster__options.member_name }} runs, and is not as it was restored: it should be of the cluster
      {{ etcd_cluster__restored.cluster_id }} with the members {{ etcd_cluster__restored_ids | join(', ') }} and at
      least the revision {{ etcd_cluster__restored.revision }}. On its disk it is of the cluster
      {{ etcd_cluster__directory.cluster_id }} with the members {{ etcd_cluster__stored_ids | join(', ') }}, without
      {{ etcd_cluster__directory.stored_removed | default(['none'], true) | join(', ') }}, at the revision
      {{ etcd_cluster__directory.revision }}. {{ etcd_cluster__directory.damaged | join(' ') }}
  when: >-
    etcd_cluster__directory.cluster_id != etcd_cluster__restored.cluster_id
    or etcd_cluster__stored_ids != etcd_cluster__restored_ids
    or etcd_cluster__directory.stored_removed | length > 0
    or etcd_cluster__directory.revision < etcd_cluster__restored.revision
  vars:
    etcd_cluster__directory: "{{ etcd_cluster__on_disk.directory }}"
    etcd_cluster__stored_ids: "{{ etcd_cluster__directory.stored_members | map(attribute='id') | sort }}"
    etcd_cluster__restored_ids: "{{ etcd_cluster__restored.members | map(attribute='id') | sort }}"
