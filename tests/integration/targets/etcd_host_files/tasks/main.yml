---
- name: The key and the certificate of a member
  module_defaults:
    quorum.etcd.etcd_host_files:
      files:
        - {path: "{{ output_dir }}/peer.key", owner: "{{ user }}", group: "{{ group }}", mode: "0600"}
        - {path: "{{ output_dir }}/peer.crt", owner: "{{ user }}", group: "{{ group }}", content: a certificate}
      secrets: "{{ {output_dir ~ '/peer.key': 'a key'} }}"
  vars:
    user: "{{ lookup('ansible.builtin.pipe', 'id -u') }}"
    group: "{{ lookup('ansible.builtin.pipe', 'id -g') }}"
  block:
    - name: Write them in check mode
      quorum.etcd.etcd_host_files:
      check_mode: true
      register: planned

    - name: Look for them
      ansible.builtin.find:
        paths: "{{ output_dir }}"
      register: found

    - name: Write them
      quorum.etcd.etcd_host_files:
      register: written

    - name: Write them again
      quorum.etcd.etcd_host_files:
      register: again

    - name: Only the first real run has changed something
      ansible.builtin.assert:
        that:
          - planned is changed and found.matched == 0
          - written is changed and written.changed_paths == planned.changed_paths
          - lookup('ansible.builtin.file', output_dir ~ '/peer.key') == 'a key'
          - again is not changed

    - name: Write a file without a content
      quorum.etcd.etcd_host_files:
        secrets: {}
      register: failure
      failed_when: "'neither content nor secret' not in failure.msg"
