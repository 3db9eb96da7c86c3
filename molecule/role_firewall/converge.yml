---
- name: Deploy through closed firewalls
  ansible.builtin.import_playbook: ../shared/refused.yml
  vars:
    refused_runs:
      - variables: {}
        says: (?s)(?=.*firewall drops.*port 2379)(?=.*No route to host.*firewall rejects.*port 2379)(?=.*2380)

- name: Open only the client ports
  ansible.builtin.import_playbook: playbooks/open_client_ports.yml

- name: Deploy with the peer ports blocked
  ansible.builtin.import_playbook: ../shared/refused.yml
  vars:
    refused_runs:
      - variables: {}
        says: "etcd1 cannot reach it.*firewall.*port 2380 from the other members, and to port 2379 from clients"

- name: Let the role open the ports
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_manage_firewall: true

- name: Deploy again
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    runs:
      - {playbook: quorum.etcd.deploy, arguments: [--extra-vars=etcd_cluster_manage_firewall=true], changes: false}
      - playbook: quorum.etcd.check
        arguments: [-e, etcd_cluster_manage_firewall=true, -e, "etcd_cluster_metrics_urls=http://0.0.0.0:2381"]
        changes: false
        says: 2381/tcp in the firewall
