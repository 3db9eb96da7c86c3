---
# Before it is unpacked: a member that writes to the same disk would not outlive it if it were full.
- name: Find out how much room there is
  ansible.builtin.command:
    argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.program_dir }}"]
  register: etcd_cluster__room
  changed_when: false

- name: Stop if there is too little room
  ansible.builtin.fail:
    msg: >-
      {{ etcd_cluster__options.program_dir }} has too little room for the release: unpacked it needs
      {{ etcd_cluster__needed | int | human_readable }}, and
      {{ etcd_cluster__free | int | human_readable }} are free there.
  when: etcd_cluster__needed | int > etcd_cluster__free | int
  vars:
    etcd_cluster__free: "{{ etcd_cluster__room.stdout_lines | last | int }}"
