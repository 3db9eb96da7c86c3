---
- name: Check any certificates that stay on the host
  quorum.etcd.role_step: {name: plan.check_host_certificates}

- name: Check the plan
  quorum.etcd.role_step: {name: plan.check}
  diff: true
  run_once: true

- name: Plan the clients
  when: etcd_cluster__plan.plans_clients
  diff: true
  block:
    - name: Inspect the clients
      quorum.etcd.role_step: {name: clients.inspect, options: {show: true}}
      register: etcd_cluster__client_states
      loop: "{{ lookup('quorum.etcd.role_value', 'client_targets') }}"
      loop_control:
        loop_var: etcd_cluster__client
        label: "{{ etcd_cluster__client.label }}"
      # With run_once, an unreachable host would otherwise end the play. The next task reports failures.
      ignore_errors: true # noqa: ignore-errors
      ignore_unreachable: true
      run_once: true

    - name: Check that the clients can follow the plan
      quorum.etcd.role_step: {name: clients.plan}
      register: etcd_cluster__client_plan
      run_once: true

- name: Move the clients off the endpoints that will close
  ansible.builtin.include_tasks: moves/update_clients.yml
  when: etcd_cluster__plan.plans_clients and etcd_cluster__client_plan.handover
  vars:
    etcd_cluster__handover: true
