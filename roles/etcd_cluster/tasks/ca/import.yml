---
# Makes the CAs of an adopted cluster the role's private CAs.
- name: Read the CA keys on the members
  ansible.builtin.slurp:
    src: "{{ etcd_cluster__item.key }}"
  loop: "{{ lookup('quorum.etcd.role_value', 'ca_imports') | selectattr('key') }}"
  loop_control: &each
    loop_var: etcd_cluster__item
  register: etcd_cluster__keys
  run_once: true
  delegate_to: "{{ etcd_cluster__item.host }}"
  no_log: true

- name: Store the CAs
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  diff: false
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
  block:
    - name: Create the CA directory
      ansible.builtin.file:
        path: "{{ etcd_cluster__options.ca_dir }}"
        state: directory
        mode: "{{ etcd_cluster__ca.access.directory }}"
        group: "{{ etcd_cluster__ca.access.group or omit }}"

    - name: Exclude the CAs from Git
      ansible.builtin.copy:
        content: "*\n"
        dest: "{{ etcd_cluster__options.ca_dir }}/.gitignore"
        mode: "0644"

    - name: Store the CA keys
      ansible.builtin.copy:
        content: "{{ etcd_cluster__item.content | b64decode }}"
        dest: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__item.etcd_cluster__item.name }}.key"
        mode: "{{ etcd_cluster__ca.access.key }}"
        group: "{{ etcd_cluster__ca.access.group or omit }}"
      loop: "{{ etcd_cluster__keys.results }}"
      loop_control: *each
      no_log: true

    # Last, because they mark the import as complete.
    - name: Store the CA certificates
      ansible.builtin.copy:
        content: "{{ etcd_cluster__item.text }}"
        dest: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__item.name }}.crt"
        mode: "0644"
      loop: "{{ lookup('quorum.etcd.role_value', 'ca_imports') }}"
      loop_control:
        loop_var: etcd_cluster__item
        label: "{{ etcd_cluster__item.name }}"

- name: Repeat the preflight with these CAs
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/preflight.yml"
