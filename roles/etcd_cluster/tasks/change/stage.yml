---
# Stages and tests `etcd_cluster__parts` on all hosts. No live file changes. For the part `trust_mark`, the caller sets
# `etcd_cluster__marked_settings`.
- name: Stage and test the change
  vars:
    etcd_cluster__all_settings: "{{ etcd_cluster__options.evaluated.etcd_cluster__all_settings }}"
    etcd_cluster__unit_mark: "{{ etcd_cluster__options.evaluated.etcd_cluster__unit_mark }}"
  block:
    - name: Stage the files that differ
      quorum.etcd.member_change:
        state: staged
        record: "{{ etcd_cluster__record }}"
        service: "{{ etcd_cluster__options.service }}"
        run_id: "{{ omit if ansible_check_mode else etcd_cluster__lease.holder.run_id }}"
        program: "{{ etcd_cluster__program }}"
        settings_file: "{{ etcd_cluster__settings_file }}"
        data_dir: "{{ etcd_cluster__options.data_dir }}"
        directories: "{{ etcd_cluster__directories if 'unit' in etcd_cluster__parts else [] }}"
        renames: "{{ etcd_cluster__staged_programs if 'binaries' in etcd_cluster__parts else [] }}"
        files: >-
          {{ (etcd_cluster__bundles if etcd_cluster__new_certificates.installs_ca else [])
             + (etcd_cluster__leaf_files if etcd_cluster__new_certificates.renews else [])
             + ([etcd_cluster__settings] if 'settings' in etcd_cluster__parts else [])
             + ([etcd_cluster__marked_settings] if 'trust_mark' in etcd_cluster__parts else [])
             + (etcd_cluster__unit_files if 'unit' in etcd_cluster__parts else []) }}
        secrets: "{{ etcd_cluster__leaf_keys if etcd_cluster__new_certificates.renews else {} }}"
        # Earlier releases staged private keys here, and a killed run left them behind.
        obsolete: >-
          {{ [etcd_cluster__pki ~ '/new/'] | product(etcd_cluster__leaf_names, ['', '.new']) | map('join') | list
             + [etcd_cluster__pki ~ '/new'] }}
      register: etcd_cluster__change
      when: not ansible_check_mode or etcd_cluster__is_configured

    - name: Test the change
      ansible.builtin.include_tasks: change/preflight.yml
      when: >-
        etcd_cluster__change is changed
        or etcd_cluster__options.member_name in (etcd_cluster__plan | default({})).restart | default([])
