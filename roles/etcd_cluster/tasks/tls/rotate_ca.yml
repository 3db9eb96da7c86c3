---
# In stages that show in etcd_cluster_ca_dir. Each one begins when every host has arrived in the one before, so a run
# that was interrupted is finished by this.
- name: Create new CAs
  ansible.builtin.include_tasks: tls/prepare_rotation.yml
  when: etcd_cluster__ca.stage == 'settled' and etcd_cluster__certificate_plan.has_arrived

- name: Finish replacing the old CAs
  ansible.builtin.include_tasks: tls/replace_old_ca.yml
  when: etcd_cluster__ca.stage == 'new_ca_takes_over'

- name: Roll out the CAs
  ansible.builtin.include_tasks: tls/roll_out_bundles.yml

- name: Switch signing to the new CAs
  ansible.builtin.include_tasks: tls/switch_signing.yml
  when: etcd_cluster__ca.stage == 'new_ca_trusted'

- name: Replace the old CAs
  ansible.builtin.include_tasks: tls/replace_old_ca.yml
  when: etcd_cluster__ca.stage == 'new_ca_signs' and not etcd_cluster__options.keep_old_ca

- name: Show how to go on
  quorum.etcd.show:
    text: >-
      Both the old and the new CAs are trusted, and the new CAs sign. Give your own clients certificates of the new CAs
      ({{ etcd_cluster__options.ca_dir }}/new-signing), then run this again without etcd_cluster_keep_old_ca.
  run_once: true
  when: etcd_cluster__ca.stage == 'new_ca_signs'

- name: Show that an earlier rotation was finished
  quorum.etcd.show:
    text: >-
      The rotation of an earlier run is finished, and no further CAs were created. Run this again to replace the present
      CAs as well.
  run_once: true
  when: etcd_cluster__ca.stage != 'new_ca_signs' and etcd_cluster__ca_requests is not defined
