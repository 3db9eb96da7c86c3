---
# The playbook `remove`: removes one member from the cluster, and stops its etcd if its host can be reached.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: remove

- name: Remove a member
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Gather the state of the reachable hosts
      ansible.builtin.import_tasks: common/gather_reachable.yml

    - name: Take the lease of the cluster
      ansible.builtin.import_tasks: common/take_lease.yml

    - name: Remove the member {{ etcd_cluster__options.member }}
      quorum.etcd.etcd_member:
        name: "{{ etcd_cluster__options.member }}"
        state: absent
        accept: "{{ etcd_cluster__options.accept }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      register: etcd_cluster__removal
      run_once: true
      delegate_to: "{{ etcd_cluster__other_query_host }}"

    - name: Report an inventory hostname given as the member name
      quorum.etcd.show:
        text: >-
          Nothing was removed: {{ inventory_hostname }} is an inventory hostname. Did you mean the member
          {{ etcd_cluster__options.member_name }}?
      when:
        - etcd_cluster__removal is not changed
        - inventory_hostname == etcd_cluster__options.member != etcd_cluster__options.member_name

    # A member that has never started has no name. One that the cluster knows under another name still runs.
    - name: Stop if the cluster still has the member of this host
      ansible.builtin.fail:
        msg: >-
          The cluster has no member {{ etcd_cluster__options.member }}, but the host of that name belongs to the member
          {{ etcd_cluster__still_there[0].name or 'without a name' }} ({{ etcd_cluster__still_there[0].id }}). Nothing
          was stopped. Correct etcd_cluster_member_name, or remove the member by its id with quorum.etcd.etcd_member.
      when: etcd_cluster__still_there | length > 0
      run_once: true
      vars:
        etcd_cluster__its_host: >-
          {{ etcd_cluster__found_hosts | selectattr('name', 'eq', etcd_cluster__options.member) | first
             | default({'data_dir': {'member_id': none}, 'peer_urls': []}) }}
        etcd_cluster__still_there: >-
          {{ etcd_cluster__removal.members | selectattr('id', 'eq', etcd_cluster__its_host.data_dir.member_id) | list
             + etcd_cluster__removal.members | selectattr('peer_urls', 'eq', etcd_cluster__its_host.peer_urls) | list }}

    - name: Stop and disable its service
      ansible.builtin.systemd_service:
        name: "{{ etcd_cluster__options.service }}"
        state: stopped
        enabled: false
      when:
        - etcd_cluster__options.member_name == etcd_cluster__options.member
        - etcd_cluster__found.service is defined
        - etcd_cluster__found.service.known

    - name: Wipe its data
      ansible.builtin.include_tasks: common/wipe_data.yml
      when:
        - etcd_cluster__options.member_name == etcd_cluster__options.member
        - etcd_cluster__found.service is defined
        - etcd_cluster__options.wipe_stale_data
        - not ansible_check_mode

    - name: Show what is left to do
      quorum.etcd.show:
        text: >-
          {{ etcd_cluster__options.member }} is no longer a member. Take its host out of the group
          {{ etcd_cluster__options.group }}, or
          the next deploy adds it
          again{{ '' if etcd_cluster__options.wipe_stale_data else ' (and refuses, since its data is still there)' }}.
      run_once: true
      when: not ansible_check_mode and etcd_cluster__options.member in etcd_cluster__found_hosts | map(attribute='name')
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
