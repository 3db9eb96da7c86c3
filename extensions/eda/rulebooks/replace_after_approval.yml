---
# Plans the replacement of a member that stays down, and applies it after an operator's approval.
# See docs/integrations/events.md.
- name: Replace members of an etcd cluster after approval
  hosts: localhost
  sources:
    - name: The cluster
      quorum.etcd.etcd_cluster:
        endpoints: "{{ endpoints }}"
        ca_cert: "{{ ca_cert }}"
        client_cert: "{{ client_cert }}"
        client_key: "{{ client_key }}"
    # Before ansible-rulebook 1.3 it is ansible.eda.webhook, of the collection ansible.eda.
    - name: Approvals
      eda.builtin.webhook:
        host: 127.0.0.1
        port: "{{ approval_port }}"
        token: "{{ approval_token }}"
  # Member names are validated because Ansible evaluates templates in playbook variables.
  rules:
    - name: Plan the replacement of a member that stays down, and ask a person
      condition: event.kind == "member_down" and event.subject is match("^[\w.-]+$")
      throttle:
        once_after: 10 minutes
        group_by_attributes:
          - event.subject
      action:
        run_playbook:
          name: replace_and_tell.yml
          extra_vars:
            member: "{{ event.subject }}"
            is_approved: false

    - name: Replace the member that a person has approved
      condition: event.payload.replace is match("^[\w.-]+$")
      action:
        run_playbook:
          name: replace_and_tell.yml
          extra_vars:
            member: "{{ event.payload.replace }}"
            is_approved: true
