---
- name: Alarms of a cluster
  module_defaults:
    group/quorum.etcd.etcd: "{{ setup_etcd_cluster.connection }}"
    ansible.builtin.uri:
      url: "{{ setup_etcd_cluster.connection.endpoints[0] }}/v3/maintenance/alarm"
      method: POST
      body_format: json
  block:
    - name: List the alarms
      quorum.etcd.etcd_alarm_info:
      register: before

    - name: Raise one
      ansible.builtin.uri:
        body: {action: ACTIVATE, alarm: NOSPACE, memberID: "{{ before.leader.id | int(base=16) }}"}

    - name: List it
      quorum.etcd.etcd_alarm_info:
      check_mode: true
      register: raised

    - name: Disarm it in check mode
      quorum.etcd.etcd_alarm: {state: absent}
      check_mode: true
      register: planned

    - name: Disarm it
      quorum.etcd.etcd_alarm: {state: absent}
      register: disarmed

    - name: Disarm it again
      quorum.etcd.etcd_alarm: {state: absent}
      register: again

    - name: Only the first real run has changed something
      ansible.builtin.assert:
        that:
          - before.alarms == []
          - raised is not changed and raised.alarms | map(attribute='kind') == ['NOSPACE']
          - planned is changed and planned.done == []
          - disarmed is changed and disarmed.done == planned.plan
          - again is not changed

    - name: Raise one that a single voter cannot judge
      ansible.builtin.uri:
        body: {action: ACTIVATE, alarm: CORRUPT, memberID: "{{ before.leader.id | int(base=16) }}"}

    - name: Disarm it
      quorum.etcd.etcd_alarm: {state: absent, wait_timeout: 0}
      register: refused
      failed_when: refused.refusal.code != 'corruption_undecided'
