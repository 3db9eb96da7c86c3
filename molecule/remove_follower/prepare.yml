---
- name: Install etcd on all hosts
  ansible.builtin.import_playbook: ../shared/docker/install.yml

- name: Start the initial cluster
  hosts: initial
  gather_facts: false
  tasks:
    - name: Start etcd
      ansible.builtin.command: etcd-start
      environment: "{{ etcd_host_environment | combine(etcd_bootstrap_environment) }}"
      register: start
      changed_when: "'started' in start.stdout"

    - name: Wait until the member serves reads
      ansible.builtin.import_tasks: ../shared/docker/wait.yml

- name: Write the data that must survive the scenario
  hosts: initial[0]
  gather_facts: false
  tasks:
    - name: Put the keys
      ansible.builtin.shell: |
        set -e
        {% for key, value in etcd_data.items() %}
        etcdctl put {{ key | quote }} {{ value | quote }}
        {% endfor %}
      changed_when: true

- name: Write to the cluster until the tests run
  ansible.builtin.import_playbook: ../shared/docker/writer.yml
