---
- name: Stop a pod that does not exist
  quorum.etcd.member_service:
    state: stopped
    manifest: "{{ output_dir }}/missing.yaml"
    data_dir: "{{ output_dir }}/missing"
  register: stopped

- name: Start it
  quorum.etcd.member_service:
    state: started
    manifest: "{{ output_dir }}/missing.yaml"
    data_dir: "{{ output_dir }}/missing"
  register: started
  failed_when: false

- name: Only the start fails
  ansible.builtin.assert:
    that: stopped is not changed and started.error.code == 'restart_failed'
