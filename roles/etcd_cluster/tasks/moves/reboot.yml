---
- name: Reboot the host between the user's hooks
  module_defaults:
    group/quorum.etcd.etcd: "{{ lookup('quorum.etcd.role_value', 'connection') }}"
    ansible.builtin.reboot: "{{ etcd_cluster__options.reboot_options }}"
  vars:
    etcd_cluster__is_due: "{{ inventory_hostname == etcd_cluster__move.host }}"
  block:
    - name: Wait until the cluster can spare a member, if tasks precede the reboot of {{ etcd_cluster__move.name }}
      quorum.etcd.role_step: {name: reboot.before_hook}

    - name: Run the tasks before the reboot
      ansible.builtin.include_tasks: "{{ etcd_cluster__options.before_reboot_tasks }}"
      when: etcd_cluster__is_due and etcd_cluster__options.before_reboot_tasks | length > 0

    - name: Wait until the others keep quorum without {{ etcd_cluster__move.name }}
      quorum.etcd.role_step: {name: reboot.before}

    - name: Reboot {{ etcd_cluster__move.name }}
      ansible.builtin.reboot:
      when: etcd_cluster__is_due

    - name: Wait for the return of {{ etcd_cluster__move.name }}
      quorum.etcd.role_step: {name: reboot.after}

    - name: Run the tasks after the reboot
      ansible.builtin.include_tasks: "{{ etcd_cluster__options.after_reboot_tasks }}"
      when: etcd_cluster__is_due and etcd_cluster__options.after_reboot_tasks | length > 0
