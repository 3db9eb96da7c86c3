---
- name: Detect the package manager
  ansible.builtin.setup:
    gather_subset: ['!all', '!min', pkg_mgr]
  when: ansible_facts.pkg_mgr is not defined

# Detects a missing or wrong version and a full disk early. Other package managers download when they install.
- name: Unpack the packages into the staging directory
  when: ansible_facts.pkg_mgr == 'apt'
  block:
    - name: Remove the staging directory
      ansible.builtin.file:
        path: "{{ etcd_cluster__desired.staging_dir }}"
        state: absent
      register: etcd_cluster__unpacked

    - name: Create the staging directory
      quorum.etcd.etcd_host_files:
        directories:
          - {path: "{{ etcd_cluster__desired.staging_dir }}", mode: "0700"}
          - {path: "{{ etcd_cluster__desired.packages_dir }}"}
          - {path: "{{ etcd_cluster__desired.unpacked_dir }}"}
        files:
          - path: "{{ etcd_cluster__desired.apt_config }}"
            content: |
              Dir::Cache::archives "{{ etcd_cluster__desired.packages_dir }}/";

    - name: Update the package lists
      ansible.builtin.apt:
        update_cache: true

    - name: Download the packages
      ansible.builtin.command:
        argv: >-
          {{ ['apt-get', '--download-only', '--yes', '--no-install-recommends', 'install']
             + (['--allow-change-held-packages'] if etcd_cluster__options.hold_packages else [])
             + (['--allow-downgrades'] if etcd_cluster__desired.entry_point == 'downgrade' else [])
             + etcd_cluster__options.packages }}
      environment:
        APT_CONFIG: "{{ etcd_cluster__desired.apt_config }}"
        DEBIAN_FRONTEND: noninteractive
        LC_ALL: C
      changed_when: true

    # apt-get ignores pins for an explicit version, but the apt module obeys them.
    - name: Check that no pin forbids the packages
      ansible.builtin.apt:
        name: "{{ etcd_cluster__options.packages }}"
        state: present
        install_recommends: false
        allow_change_held_packages: "{{ etcd_cluster__options.hold_packages }}"
        allow_downgrade: "{{ etcd_cluster__desired.entry_point == 'downgrade' }}"
      check_mode: true
      changed_when: false

    - name: Read the unpacked size
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__desired.packages_dir }}", -name, "*.deb",
               -exec, dpkg-deb, --field, "{}", Installed-Size, ";"]
      environment: {LC_ALL: C}
      register: etcd_cluster__listing
      changed_when: false

    - name: Read the free disk space
      ansible.builtin.command:
        argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.program_dir }}"]
      register: etcd_cluster__df
      changed_when: false

    - name: Check the disk space
      quorum.etcd.role_check:
        name: unpacking_space

    # find succeeds even if dpkg-deb fails, so it prints the packages that failed.
    - name: Unpack the packages
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__desired.packages_dir }}", -name, "*.deb",
               "!", -exec, dpkg-deb, --extract, "{}", "{{ etcd_cluster__desired.unpacked_dir }}", ";", -print]
      environment: {LC_ALL: C}
      register: etcd_cluster__result
      changed_when: true
      failed_when: etcd_cluster__result.rc != 0 or etcd_cluster__result.stdout | length > 0

    - name: List the binaries
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__desired.unpacked_dir }}",
               -type, f, -executable, "!", -path, "{{ etcd_cluster__desired.unpacked_dir }}/etc/*", -printf, '%P\n']
      register: etcd_cluster__unpacked
      changed_when: false

    # apt does not copy packages from a local source. Their version is checked after the installation.
    - name: Check the unpacked version
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/version/check_binary.yml"
      vars:
        etcd_cluster__binary: "{{ etcd_cluster__desired.unpacked_dir }}{{ etcd_cluster__desired.binary }}"
      when: etcd_cluster__desired.binary[1:] in etcd_cluster__unpacked.stdout_lines
  rescue:
    - name: Clean up and report the failure
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/download/failed.yml"
