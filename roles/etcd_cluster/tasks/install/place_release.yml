---
# It was staged and checked on all hosts before the first move.
- name: Install the packages of the new release for {{ etcd_cluster__move.member.name }}
  ansible.builtin.include_tasks: install/place_package.yml
  when:
    - etcd_cluster__options.install_from == 'package'
    - etcd_cluster__found.version is not quorum.etcd.same_release(etcd_cluster__upgrade_to)

# Together: whatever starts the program finds settings with the names that it knows.
- name: Install the new release and its settings for {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_host_files:
    renames: "{{ etcd_cluster__staged_programs if etcd_cluster__options.install_from == 'archive' else [] }}"
    files: "{{ [etcd_cluster__settings] if etcd_cluster__is_configured else [] }}"
  vars:
    etcd_cluster__settings_release: "{{ etcd_cluster__upgrade_to }}"
    etcd_cluster__all_settings: "{{ etcd_cluster__options.evaluated.etcd_cluster__all_settings }}"
    etcd_cluster__trust_mark: "{{ etcd_cluster__kept_trust_mark }}"
