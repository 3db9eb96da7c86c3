---
# Downloaded to a directory of its own, unpacked beside the programs, and run there: a release that the sources of the
# host do not have, another one, and a disk without room are found here. dnf and others download when they install.
- name: Download the packages, and check the program in them
  when: ansible_facts.pkg_mgr == 'apt'
  vars:
    etcd_cluster__holds_packages: "{{ etcd_cluster__options.hold_packages }}"
  block:
    - name: Remove what a killed run has left
      ansible.builtin.file:
        path: "{{ etcd_cluster__archive_dir }}"
        state: absent

    - name: Create a directory for the packages and their contents
      quorum.etcd.etcd_host_files:
        directories:
          - {path: "{{ etcd_cluster__archive_dir }}", mode: "0700"}
          - {path: "{{ etcd_cluster__packages_dir }}"}
          - {path: "{{ etcd_cluster__unpacked_dir }}"}
        files:
          - path: "{{ etcd_cluster__apt_config }}"
            content: |
              Dir::Cache::archives "{{ etcd_cluster__packages_dir }}/";

    # At once, since the release may be new, or may have gone.
    - name: Update the list of packages
      ansible.builtin.apt:
        update_cache: true

    - name: Download the packages
      ansible.builtin.command:
        argv: >-
          {{ ['apt-get', '--download-only', '--yes', '--no-install-recommends', 'install']
             + (['--allow-change-held-packages'] if etcd_cluster__holds_packages else [])
             + (['--allow-downgrades'] if etcd_cluster__goes_down | default(false)
             else []) + etcd_cluster__options.packages }}
      environment:
        APT_CONFIG: "{{ etcd_cluster__apt_config }}"
        DEBIAN_FRONTEND: noninteractive
        LC_ALL: C
      changed_when: true

    # apt-get takes a version that it is asked for whatever the pins say. What installs it obeys them.
    - name: Check that no pin forbids them
      ansible.builtin.apt:
        name: "{{ etcd_cluster__options.packages }}"
        state: present
        install_recommends: false
        allow_change_held_packages: "{{ etcd_cluster__holds_packages }}"
        allow_downgrade: "{{ etcd_cluster__goes_down | default(false) }}"
      check_mode: true
      changed_when: false

    - name: Find out how much room they need
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__packages_dir }}", -name, "*.deb",
               -exec, dpkg-deb, --field, "{}", Installed-Size, ";"]
      environment: {LC_ALL: C}
      register: etcd_cluster__listed
      changed_when: false

    - name: Stop if there is too little room
      ansible.builtin.import_tasks: install/check_room.yml
      vars:
        # In units of 1024 bytes.
        etcd_cluster__needed: "{{ 1024 * (etcd_cluster__listed.stdout_lines | map('int') | sum) }}"

    # It prints those that cannot be unpacked: find itself does not fail with its commands.
    - name: Unpack the packages
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__packages_dir }}", -name, "*.deb",
               "!", -exec, dpkg-deb, --extract, "{}", "{{ etcd_cluster__unpacked_dir }}", ";", -print]
      environment: {LC_ALL: C}
      register: etcd_cluster__not_unpacked
      changed_when: true
      failed_when: etcd_cluster__not_unpacked.rc != 0 or etcd_cluster__not_unpacked.stdout | length > 0

    - name: List the programs in them
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__unpacked_dir }}",
               -type, f, -executable, "!", -path, "{{ etcd_cluster__unpacked_dir }}/etc/*", -printf, '%P\n']
      register: etcd_cluster__staged
      changed_when: false

    # Sources on the disk of the host are not copied: what they have is known when it is installed.
    - name: Check the release in them
      ansible.builtin.include_tasks: install/check_release.yml
      vars:
        etcd_cluster__checked_program: "{{ etcd_cluster__unpacked_dir }}{{ etcd_cluster__program }}"
      when: etcd_cluster__program[1:] in etcd_cluster__staged.stdout_lines

  rescue:
    - name: Stop, since the release cannot be staged
      ansible.builtin.import_tasks: install/stop_staging.yml
