---
- name: Install etcd, and find the addresses of the hosts
  hosts: all
  gather_facts: false
  tasks:
    # Much faster than the copy module, which needs several round trips for each file and host.
    - name: Copy etcd and etcdctl into the containers # noqa: run-once[task]
      ansible.builtin.shell: |
        set -e
        {% for program, container in programs.splitlines() | product(ansible_play_hosts) %}
        docker cp {{ program | realpath | quote }} {{ container | quote }}:/usr/bin/{{ program | basename | quote }}
        {% endfor %}
      vars:
        version: "{{ lookup('ansible.builtin.env', 'ETCD_LAB_VERSION') }}"
        which: "{{ ansible_playbook_python | quote }} -m etcd_testbed releases --which {{ version | quote }}"
        programs: "{{ lookup('ansible.builtin.pipe', which) }}"
      delegate_to: localhost
      run_once: true
      changed_when: true

    - name: Inspect the container
      ansible.builtin.set_fact:
        container: "{{ lookup('ansible.builtin.pipe', inspect) | from_json | first }}"
      vars:
        inspect: docker container inspect {{ inventory_hostname | quote }}

    - name: Show the log of a container that has exited
      ansible.builtin.import_tasks: fail_with_log.yml
      vars:
        cause: The container exited with code {{ container.State.ExitCode }}; check its image and command
      when: not container.State.Running

    - name: Remember the address of the container for the later steps
      ansible.builtin.set_fact:
        address: "{{ container.NetworkSettings.Networks.values() | map(attribute='IPAddress') | first }}"
        cacheable: true
