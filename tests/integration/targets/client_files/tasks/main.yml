---
- name: Deliver the same files twice
  quorum.etcd.client_files:
    dest: "{{ output_dir }}/client"
    owner: "{{ lookup('ansible.builtin.pipe', 'id -u') }}"
    files:
      client.env: "ETCDCTL_ENDPOINTS=http://127.0.0.1:2379\n"
    reload_command: [mkdir, "{{ output_dir }}/reloaded"]
  loop: [1, 2]
  register: delivered

- name: Only the first delivery reloads the client
  ansible.builtin.assert:
    that: delivered.results | map(attribute='reloaded') | list == [true, false]
