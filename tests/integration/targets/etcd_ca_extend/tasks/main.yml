---
- name: Create a CA that expires tomorrow
  ansible.builtin.command:
    cmd: openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -days 1 -keyout extend.key -out extend.crt
    chdir: "{{ output_dir }}"
  changed_when: true

- name: Extend it in check mode
  quorum.etcd.etcd_ca_extend:
    path: "{{ output_dir }}/extend.crt"
  check_mode: true
  register: checked

- name: Extend it twice
  quorum.etcd.etcd_ca_extend:
    path: "{{ output_dir }}/extend.crt"
    key_content: "{{ lookup('ansible.builtin.file', output_dir ~ '/extend.key') }}"
  loop: [1, 2]
  register: extended

- name: Only the first real run changed it
  ansible.builtin.assert:
    that:
      - checked is changed
      - extended.results | map(attribute='changed') | list == [true, false]
