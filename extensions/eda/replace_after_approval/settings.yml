---
# For the rulebook `replace_after_approval` and its playbook. See docs/integrations/events.md.
endpoints: ["https://10.0.0.1:2379", "https://10.0.0.2:2379"]
ca_cert: /etc/etcd/ca.crt
client_cert: /etc/etcd/client.crt
client_key: /etc/etcd/client.key
# An absolute path: the playbook replace finds the variables and the CAs beside it.
inventory: /srv/etcd/hosts.yml
# A webhook that accepts {"text": "..."}, such as an incoming webhook of Slack or Mattermost.
chat_url: https://chat.example.org/hooks/1234
approval_port: 5000
approval_token: change-this
