---
# Unpacked where the programs go: there they can be run, and become the programs by being renamed. The directory of the
# temporary files has one name, so that each run finds what a killed one has left.
- name: Find the directory of the programs
  ansible.builtin.stat:
    path: "{{ etcd_cluster__options.program_dir }}"
  register: etcd_cluster__program_dir_found
  when: etcd_cluster__found.version is none

# One that is there stays as it is.
- name: Create the directory of the programs
  quorum.etcd.etcd_host_files:
    directories: [{path: "{{ etcd_cluster__options.program_dir }}"}]
  when: etcd_cluster__found.version is none and not etcd_cluster__program_dir_found.stat.exists

- name: Unpack the release beside the programs, and check it
  vars:
    etcd_cluster__archive_is_remote: "{{ etcd_cluster__options.archive is match('^(https?|ftp)://') }}"
  block:
    # A killed run may have left something there.
    - name: Create an empty directory for the archive and its contents
      quorum.etcd.etcd_host_files:
        directories:
          - {path: "{{ etcd_cluster__archive_dir }}", mode: "0700", exclusive: true}
          - {path: "{{ etcd_cluster__unpacked_dir }}"}

    - name: Copy the archive to the host
      ansible.builtin.copy:
        src: "{{ etcd_cluster__options.archive }}"
        dest: "{{ etcd_cluster__archive_file }}"
        owner: root
        group: root
        mode: "0600"
      when: not etcd_cluster__archive_is_remote

    # Of a copied file, which is in its place, it only verifies the checksum.
    - name: Fetch the archive, and verify its checksum
      ansible.builtin.get_url:
        url: >-
          {{ etcd_cluster__options.archive if etcd_cluster__archive_is_remote
             else 'file://' ~ etcd_cluster__archive_file }}
        dest: "{{ etcd_cluster__archive_file }}"
        checksum: "{{ etcd_cluster__options.archive_checksum }}"
        owner: root
        group: root
        mode: "0600"

    - name: Find out how much room it needs
      ansible.builtin.command:
        argv: [tar, --list, --verbose, --file, "{{ etcd_cluster__archive_file }}"]
      environment: {LC_ALL: C}
      register: etcd_cluster__listed
      changed_when: false

    - name: Stop if there is too little room
      ansible.builtin.import_tasks: install/check_room.yml
      vars:
        etcd_cluster__needed: >-
          {{ etcd_cluster__listed.stdout_lines | map('split') | map(attribute=2) | map('int') | sum }}

    # The module unarchive would go through the archive three times.
    - name: Unpack the archive # noqa: command-instead-of-module
      ansible.builtin.command:
        argv:
          - tar
          - --extract
          - --file={{ etcd_cluster__archive_file }}
          - --directory={{ etcd_cluster__unpacked_dir }}
          - --strip-components=1
          - --no-same-owner
      environment: {LC_ALL: C}
      changed_when: true

    - name: Make the programs executable, and list them
      ansible.builtin.command:
        argv: [find, "{{ etcd_cluster__unpacked_dir }}", -mindepth, "1", -maxdepth, "1",
               -exec, chmod, "0755", "{}", +, -printf, '%f\n']
      register: etcd_cluster__staged
      changed_when: true

    - name: Check the release in it
      ansible.builtin.include_tasks: install/check_release.yml
      vars:
        etcd_cluster__checked_program: "{{ etcd_cluster__unpacked_dir }}/etcd"
      when: etcd_cluster__upgrade_to is defined
  rescue:
    - name: Stop, since the release cannot be staged
      ansible.builtin.import_tasks: install/stop_staging.yml
