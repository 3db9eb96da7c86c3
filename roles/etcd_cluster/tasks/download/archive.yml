---
- name: Find the binary directory
  ansible.builtin.stat:
    path: "{{ etcd_cluster__options.program_dir }}"
  register: etcd_cluster__stat
  when: etcd_cluster__observed.version is none

# An existing directory keeps its owner and mode.
- name: Create the binary directory
  quorum.etcd.etcd_host_files:
    directories: [{path: "{{ etcd_cluster__options.program_dir }}"}]
  when: etcd_cluster__observed.version is none and not etcd_cluster__stat.stat.exists

- name: Unpack the archive into the staging directory
  block:
    - name: Create an empty staging directory
      quorum.etcd.etcd_host_files:
        directories:
          - {path: "{{ etcd_cluster__desired.staging_dir }}", mode: "0700", exclusive: true}
          - {path: "{{ etcd_cluster__desired.unpacked_dir }}"}

    - name: Copy the archive to the host
      ansible.builtin.copy:
        src: "{{ etcd_cluster__options.archive }}"
        dest: "{{ etcd_cluster__desired.archive_file }}"
        owner: root
        group: root
        mode: "0600"
      when: not etcd_cluster__desired.archive_is_url

    # For a copied archive, this only verifies the checksum.
    - name: Download the archive and verify its checksum
      ansible.builtin.get_url:
        url: >-
          {{ etcd_cluster__options.archive if etcd_cluster__desired.archive_is_url
             else 'file://' ~ etcd_cluster__desired.archive_file }}
        dest: "{{ etcd_cluster__desired.archive_file }}"
        checksum: "{{ etcd_cluster__options.archive_checksum }}"
        owner: root
        group: root
        mode: "0600"

    - name: Read the unpacked size
      ansible.builtin.command:
        argv: [tar, --list, --verbose, --numeric-owner, --file, "{{ etcd_cluster__desired.archive_file }}"]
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

    # The unarchive module would read the archive three times.
    - name: Unpack the archive # noqa: command-instead-of-module
      ansible.builtin.command:
        argv:
          - tar
          - --extract
          - --file={{ etcd_cluster__desired.archive_file }}
          - --directory={{ etcd_cluster__desired.unpacked_dir }}
          - --strip-components=1
          - --no-same-owner
      environment: {LC_ALL: C}
      changed_when: true

    - name: List the binaries and make them executable
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__desired.unpacked_dir }}", -mindepth, "1", -maxdepth, "1",
               -exec, chmod, "0755", "{}", +, -printf, '%f\n']
      register: etcd_cluster__unpacked
      changed_when: true

    - name: Check the unpacked version
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/version/check_binary.yml"
      vars:
        etcd_cluster__binary: "{{ etcd_cluster__desired.unpacked_dir }}/etcd"
      when: etcd_cluster__desired.version | length > 0
  rescue:
    - name: Clean up and report the failure
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/download/failed.yml"
