---
- name: Write the settings for the next start
  quorum.etcd.etcd_host_files:
    files:
      - path: "{{ etcd_cluster__desired.first_start_file }}"
        content: "{{ lookup('ansible.builtin.template', 'first_start.env.j2') }}"
        group: "{{ etcd_cluster__options.system_group }}"
        mode: "0640"
