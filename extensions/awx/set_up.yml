---
# Creates the objects defined in this directory in AWX or Ansible Automation Platform. See
# docs/integrations/awx.md. The modules connect with CONTROLLER_HOST and CONTROLLER_OAUTH_TOKEN.
- name: Set up AWX for an etcd cluster
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    organization: Default
    # The Git repository of this collection, which provides the playbooks.
    project_url: ""
    project_branch: main
    # The image that execution-environment.yml describes.
    image: ""
    # An existing inventory with the group etcd, and existing credentials for its hosts.
    etcd_inventory: ""
    credentials: []
    # Names of the notification templates for pending approvals.
    notifications: []
    playbooks: [replace, remove, upgrade]
  tasks:
    - name: Check the variables
      ansible.builtin.assert:
        that:
          - project_url != ""
          - image != ""
          - etcd_inventory != ""
          - credentials | length > 0
        fail_msg: Set project_url, image, etcd_inventory and credentials, with --extra-vars.

    - name: Create the credential type
      awx.awx.credential_type:
        name: "{{ described.name }}"
        description: "{{ described.description }}"
        kind: "{{ described.kind }}"
        inputs: "{{ described.inputs }}"
        injectors: "{{ described.injectors }}"
      vars:
        described: "{{ lookup('ansible.builtin.file', 'credential_type.yml') | from_yaml }}"

    - name: Create the execution environment
      awx.awx.execution_environment:
        name: quorum.etcd
        organization: "{{ organization }}"
        image: "{{ image }}"

    - name: Create the project
      awx.awx.project:
        name: quorum.etcd
        organization: "{{ organization }}"
        scm_type: git
        scm_url: "{{ project_url }}"
        scm_branch: "{{ project_branch }}"

    - name: Create the job templates
      awx.awx.job_template:
        name: quorum.etcd.{{ item }}
        organization: "{{ organization }}"
        project: quorum.etcd
        playbook: playbooks/{{ item }}.yml
        execution_environment: quorum.etcd
        inventory: "{{ etcd_inventory }}"
        credentials: "{{ credentials }}"
        # A manual launch defaults to check mode.
        job_type: check
        ask_job_type_on_launch: true
        diff_mode: true
      loop: "{{ playbooks }}"

    - name: Create the workflows
      awx.awx.workflow_job_template:
        name: "{{ survey.name }}"
        description: "{{ survey.description }}"
        organization: "{{ organization }}"
        survey_enabled: true
        survey_spec: "{{ survey }}"
        notification_templates_approvals: "{{ notifications }}"
        workflow_nodes: "{{ lookup('ansible.builtin.template', 'workflow_nodes.yml') | from_yaml }}"
      vars:
        survey: "{{ lookup('ansible.builtin.file', 'surveys/' ~ item ~ '.yml') | from_yaml }}"
        workflow: "{{ survey.name }}"
        job_template: quorum.etcd.{{ item }}
      loop: "{{ playbooks }}"
