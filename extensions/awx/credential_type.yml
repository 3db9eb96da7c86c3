---
# Stores the connection options of an etcd cluster and injects them as ETCDCTL_* variables.
name: etcd cluster
description: Connection for quorum.etcd modules and the inventory plugin that run in the execution environment
kind: cloud
inputs:
  fields:
    - id: endpoints
      label: Client URLs
      help_text: Comma-separated, such as https://10.0.0.1:2379,https://10.0.0.2:2379
      type: string
    - id: ca_cert
      label: CA certificates
      help_text: In PEM format. Defaults to the execution environment's CA certificates.
      type: string
      multiline: true
    - id: client_cert
      label: Client certificate
      type: string
      multiline: true
    - id: client_key
      label: Client key
      type: string
      multiline: true
      secret: true
    - id: username
      label: User
      help_text: Required if authentication is enabled. Membership changes need the role root.
      type: string
    - id: password
      label: Password
      type: string
      secret: true
  required:
    - endpoints
injectors:
  file:
    template.ca_cert: "{{ ca_cert }}"
    template.client_cert: "{{ client_cert }}"
    template.client_key: "{{ client_key }}"
  # AWX creates a file even for an empty field.
  env:
    ETCDCTL_ENDPOINTS: "{{ endpoints }}"
    ETCDCTL_CACERT: "{% if ca_cert is defined %}{{ tower.filename.ca_cert }}{% endif %}"
    ETCDCTL_CERT: "{% if client_cert is defined %}{{ tower.filename.client_cert }}{% endif %}"
    ETCDCTL_KEY: "{% if client_key is defined %}{{ tower.filename.client_key }}{% endif %}"
    ETCDCTL_USER: "{{ username }}"
    ETCDCTL_PASSWORD: "{{ password }}"
