---
# examples/join.yml with etcdctl. Unless is_careful is true, the member votes as soon as it is added.
- name: Join the etcd cluster
  hosts: etcd
  serial: 1
  gather_facts: false
  vars:
    command: "{{ etcdctl | quote }} --endpoints={{ running.values() | join(',') }}"
  tasks:
    - name: Add the member
      ansible.builtin.command:
        cmd: "{{ command }} member add {{ inventory_hostname }} --peer-urls={{ peer_url }} --learner={{ is_careful }}"
      register: added
      until: added.rc == 0
      retries: 30
      delay: 1
      changed_when: true

    - name: Start etcd with the settings that etcdctl printed
      ansible.builtin.command:
        cmd: "{{ start_etcd }}"
      environment: "{{ dict(added.stdout | regex_findall('(ETCD_[A-Z_]+)=\"(.*)\"')) }}"
      changed_when: true

    - name: Promote the learner
      ansible.builtin.command:
        cmd: "{{ command }} member promote {{ added.stdout.split()[1] }}"
      register: promotion
      until: promotion.rc == 0
      retries: 30
      delay: 1
      changed_when: true
      when: is_careful
