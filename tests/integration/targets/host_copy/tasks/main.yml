---
- name: Copy a file twice
  quorum.etcd.host_copy:
    src: "{{ role_path }}/aliases"
    dest: "{{ output_dir }}/copied"
    mode: "0600"
  loop: [1, 2]
  register: copied

- name: Only the first copy is a change
  ansible.builtin.assert:
    that: copied.results | map(attribute='changed') | list == [true, false]
