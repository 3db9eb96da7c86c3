---
# Plans the replacement of `member`, or applies it if `is_approved`, and posts the result to the chat.
# The rulebook needs this wrapper because run_playbook has no check mode, and copies the inventory without the files
# beside it.
- name: Plan or apply the replacement of an etcd member, and report the result
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files:
    - settings.yml
  vars:
    is_down: >-
      {{ cluster.members is undefined or member in cluster.members | rejectattr('healthy') | map(attribute='name') }}
    outcome: >-
      {{ 'not_down' if not is_down
         else ('replaced' if is_approved else 'planned') if replacement.rc == 0
         else 'failed' if is_approved else 'refused' }}
    news:
      not_down: The etcd member {{ member }} is healthy or does not exist. Nothing was changed.
      planned: |-
        The etcd member {{ member }} is still down. To approve the replacement below, run this on the rulebook's host:
        echo "Authorization: Bearer $TOKEN" | curl -H @- -d '{"replace": "{{ member }}"}' 127.0.0.1:{{ approval_port }}
      refused: The etcd member {{ member }} is still down and cannot be replaced yet.
      replaced: The etcd member {{ member }} was replaced.
      failed: The replacement of the etcd member {{ member }} failed. Run it again manually.
  tasks:
    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
        endpoints: "{{ endpoints }}"
        ca_cert: "{{ ca_cert }}"
        client_cert: "{{ client_cert }}"
        client_key: "{{ client_key }}"
      register: cluster
      # If no member responds, the replace playbook reports the cause.
      failed_when: false

    - name: Run the replace playbook
      ansible.builtin.command:
        argv: >-
          {{ ['ansible-playbook', '--inventory', inventory, 'quorum.etcd.replace', '--extra-vars',
              {'etcd_cluster_member': member} | to_json] + ([] if is_approved else ['--check']) }}
      environment:
        # Override ansible-runner's callback to get readable output.
        ANSIBLE_CALLBACK_PLUGINS: ""
        ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default
        ANSIBLE_DISPLAY_OK_HOSTS: "false"
        ANSIBLE_DISPLAY_SKIPPED_HOSTS: "false"
      register: replacement
      changed_when: is_approved
      failed_when: false
      when: is_down

    # The webhook URL grants write access to the chat, so keep it out of the output.
    - name: Notify the chat
      when: is_down or is_approved
      block:
        - name: Send the message
          ansible.builtin.uri:
            url: "{{ chat_url }}"
            method: POST
            body_format: json
            body:
              text: "{{ news[outcome] }}\n\n{{ replacement.stdout | default('') }}"
          no_log: true
      rescue:
        - name: Report the failed notification
          vars:
            status: "{{ ansible_failed_result.status | default(-1) }}"
          ansible.builtin.fail:
            msg: >-
              Cannot notify the chat: the webhook
              {{ 'returned status ' ~ status if status | int > 0 else 'does not respond' }}.
              Check chat_url in settings.yml. The message was: {{ news[outcome] }}
