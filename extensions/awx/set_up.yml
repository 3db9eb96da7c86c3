---
# Creates in AWX, or in the controller of Ansible Automation Platform, what is described beside this file. See
# docs/integrations/awx.md. The modules find AWX by CONTROLLER_HOST and CONTROLLER_OAUTH_TOKEN.
- name: Set up AWX for an etcd cluster
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    organization: Default
    # Where this collection is cloned from. The playbooks are taken from there.
    project_url: ""
    project_branch: main
    # The image that execution-environment.yml describes.
    image: ""
    # These exist already: the inventory with the group etcd, and the credentials that log in to its hosts.
    etcd_inventory: ""
    credentials: []
    # Who is told of a plan that waits for an approval: names of notification templates.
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
        # Whoever launches it by hand gets a plan.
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
