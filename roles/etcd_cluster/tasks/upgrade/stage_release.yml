---
- name: Finish an installation that was killed
  ansible.builtin.import_tasks: install/resume.yml

# The operator installs the program. It can be checked on every host before the first member is touched.
- name: Check the installed release
  ansible.builtin.include_tasks: install/check_release.yml
  when:
    - etcd_cluster__options.install_from == 'present'
    - etcd_cluster__options.member_name in etcd_cluster__plan.upgrade + etcd_cluster__plan.downgrade

# From here to the first restart everything is brought to the hosts, so that a member's turn is its restart.
- name: Stage the new release
  ansible.builtin.include_tasks: install/stage.yml
  when:
    - not ansible_check_mode
    - etcd_cluster__options.install_from != 'present'
    - etcd_cluster__options.member_name in etcd_cluster__plan.upgrade + etcd_cluster__plan.downgrade
    - etcd_cluster__found.version is not quorum.etcd.same_release(etcd_cluster__upgrade_to)

# A run may have been killed between the restart of a member and the installation of its packages.
- name: Install the packages of a release that is in place
  ansible.builtin.include_tasks: install/install.yml
  when:
    - not ansible_check_mode
    - etcd_cluster__options.install_from == 'package'
    - etcd_cluster__found.version is quorum.etcd.same_release(etcd_cluster__upgrade_to)

# Settings have other names in other releases, and etcd ignores a name that it does not know.
- name: Stage and test the change
  ansible.builtin.include_tasks: change/stage.yml
  vars:
    etcd_cluster__parts: "{{ ['binaries'] + (['settings'] if etcd_cluster__is_configured else []) }}"
    etcd_cluster__settings_release: "{{ etcd_cluster__upgrade_to }}"
    etcd_cluster__trust_mark: "{{ etcd_cluster__kept_trust_mark }}"
  when:
    - not ansible_check_mode
    - etcd_cluster__options.member_name in etcd_cluster__plan.upgrade + etcd_cluster__plan.downgrade
