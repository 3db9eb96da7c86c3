---
- name: Change the version in interrupted runs, and verify idempotence
  vars:
    direction: "{{ 'upgrade' if hop[1] is version(hop[0], '>') else 'downgrade' }}"
    points: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/kills/{{ hop | join('-') }}"
    run_arguments:
      - quorum.etcd.{{ direction }}
      - --extra-vars=etcd_cluster_{{ direction }}_to={{ hop[1] }} archived={{ hop[1] }}
      - --inventory={{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory
  block:
    - name: Kill and resume the playbook repeatedly
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY')
              ~ '/../shared/kill_chain.py', '--points=' ~ points] + run_arguments }}
      changed_when: true

    - name: Verify idempotence
      ansible.builtin.command:
        argv: "{{ [ansible_playbook_python | dirname ~ '/ansible-playbook'] + run_arguments }}"
      register: again
      changed_when: true
      failed_when: again.rc != 0 or again.stdout is search('changed=[1-9]')

    # A released lease keeps its file, marked as released.
    - name: Verify that no temporary files or leases remain
      ansible.builtin.shell: |
        find /opt/etcd/bin /etc/etcd -type f -not -name etcd.env -not -name etcd -not -name etcdctl -not -name etcdutl
        find /opt/etcd/bin/.quorum-etcd -maxdepth 0 2>/dev/null
        find /run/quorum-etcd -type f -exec grep --files-without-match '"is_released": true' {} +
        find /run/quorum-etcd -name '.*.new'
      register: left
      changed_when: false
      failed_when: left.stdout != ''
      loop: "{{ groups.etcd }}"
      delegate_to: "{{ item }}"

    - name: Verify the version of each member
      ansible.builtin.uri:
        url: http://127.0.0.1:2379/version
        return_content: true
      register: runs
      failed_when: >-
        runs.json.etcdserver != hop[1] or runs.json.etcdcluster.split('.')[:2] != hop[1].split('.')[:2]
        or 'storage' in runs.json and runs.json.storage.split('.')[:2] != hop[1].split('.')[:2]
      loop: "{{ groups.etcd }}"
      delegate_to: "{{ item }}"
