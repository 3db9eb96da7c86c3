---
# Workflow nodes for one playbook: plan, approve, apply. set_up.yml renders this file as a template.
- identifier: plan
  unified_job_template:
    type: job_template
    name: "{{ job_template }}"
    organization:
      name: "{{ organization }}"
  job_type: check
  related:
    success_nodes:
      - identifier: approve
- identifier: approve
  unified_job_template:
    type: workflow_approval
    name: "Approve: {{ workflow }}"
    description: Review the plan in the previous job's output.
    timeout: 86400
  related:
    success_nodes:
      - identifier: apply
- identifier: apply
  unified_job_template:
    type: job_template
    name: "{{ job_template }}"
    organization:
      name: "{{ organization }}"
  job_type: run
