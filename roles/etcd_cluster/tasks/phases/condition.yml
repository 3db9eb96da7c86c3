---
# With `roles` or `import_role`, each task inherits the user's `when`, and the first host decides for a run_once task.
- name: Check that the play's first host runs the role
  quorum.etcd.role_step: {name: controller.refuse_condition}
  when: etcd_cluster__controller is skipped
  any_errors_fatal: true
