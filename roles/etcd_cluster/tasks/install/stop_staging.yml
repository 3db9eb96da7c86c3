---
# Where a block that stages has failed.
- name: Clean up, and stop
  vars:
    etcd_cluster__problem: >-
      {{ (ansible_failed_result.stderr | default('', true) or ansible_failed_result.msg
          if ansible_failed_result is defined and ansible_failed_result.msg is defined
          else 'Another host of the group cannot stage the release. The output above says which, and why.') | trim }}
    # A module that cannot put a file into its place does not always say why.
    etcd_cluster__is_full: >-
      {{ etcd_cluster__problem is search('No space left|Errno 28|enough free space|(Failed to|Could not) replace') }}
  block:
    - name: Remove what was staged
      ansible.builtin.import_tasks: install/remove_staged.yml

    - name: Find out how much room there is
      ansible.builtin.command:
        argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.program_dir }}"]
      register: etcd_cluster__room
      changed_when: false
      when: etcd_cluster__is_full

    - name: Find out how large the archive is
      ansible.builtin.stat:
        path: "{{ query('ansible.builtin.first_found', [etcd_cluster__options.archive]) | first }}"
        get_checksum: false
      register: etcd_cluster__archive_found
      delegate_to: localhost
      become: false
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      when:
        - etcd_cluster__is_full and etcd_cluster__options.install_from == 'archive'
        - etcd_cluster__options.archive is not match('^(https?|ftp)://')

    - name: Stop, since the release cannot be staged
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} cannot stage the release, and no member was restarted: {{ etcd_cluster__problem }}
          {{ etcd_cluster__room_words if etcd_cluster__is_full
             else etcd_cluster__pin_words if 'no available installation candidate' in etcd_cluster__problem else '' }}
      vars:
        etcd_cluster__pin_words: >-
          (Most likely a pin of apt forbids this version. Look at apt-cache policy and /etc/apt/preferences.d.)
        etcd_cluster__room_words: >-
          ({{ etcd_cluster__room.stdout_lines | last | int | human_readable }} are free in
          {{ etcd_cluster__options.program_dir
          }}{{ ', and the archive alone has ' ~ etcd_cluster__archive_found.stat.size | human_readable
               if etcd_cluster__archive_found is not skipped else '' }}.)
