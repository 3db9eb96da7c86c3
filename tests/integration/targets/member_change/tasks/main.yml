---
- name: Stage a file
  quorum.etcd.member_change:
    record: "{{ output_dir }}/change.json"
    state: staged
    service: etcd-of-this-test
    program: "{{ output_dir }}/etcd"
    settings_file: "{{ output_dir }}/changed.env"
    data_dir: "{{ output_dir }}/data"
    files:
      - path: "{{ output_dir }}/changed.env"
        content: ETCD_NAME=n1
        owner: "{{ lookup('ansible.builtin.pipe', 'id -u') }}"
        group: "{{ lookup('ansible.builtin.pipe', 'id -g') }}"
  register: staged
  failed_when: not staged.pending or (output_dir ~ '/changed.env') is exists

- name: Commit it
  quorum.etcd.member_change:
    record: "{{ staged.record }}"
    state: committed
  register: committed

- name: The file is live
  ansible.builtin.assert:
    that:
      - committed is changed and not committed.pending
      - lookup('ansible.builtin.file', output_dir ~ '/changed.env') == 'ETCD_NAME=n1'
