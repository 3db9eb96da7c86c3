---
- name: Save a variable twice
  quorum.etcd.inventory_variables:
    directory: "{{ output_dir }}/inventory"
    groups: {etcd: {etcd_cluster_service: kv}}
  loop: [1, 2]
  register: saved

- name: It is saved once
  ansible.builtin.assert:
    that:
      - saved.results | map(attribute='changed') | list == [true, false]
      - "lookup('file', saved.results[0].files[0]) | from_yaml == {'etcd_cluster_service': 'kv'}"
