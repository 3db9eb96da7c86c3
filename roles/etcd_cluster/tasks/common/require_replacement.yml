---
# After every plan of `replace`: what happens to others is seen only once the members answer.
- name: Stop if the plan is not a replacement
  ansible.builtin.fail:
    msg: "{{ etcd_cluster__no_replacement | select | join(' ') }}"
  when: etcd_cluster__no_replacement | select | length > 0
  run_once: true
  vars:
    etcd_cluster__also_removed: >-
      {{ etcd_cluster__plan.plan | selectattr('action', 'eq', 'remove') | map(attribute='member.name')
         | reject('eq', etcd_cluster__options.member) | list }}
    # Members that are only started again take nobody's place.
    etcd_cluster__new_hosts: >-
      {{ etcd_cluster__plan.bootstrap
         + etcd_cluster__plan.sequence | selectattr('action', 'in', ['start', 'promote']) | list }}
    etcd_cluster__no_replacement:
      - >-
        {{ 'This would also remove ' ~ etcd_cluster__also_removed | join(', ') ~ '. Put the hosts of all other'
           ~ ' members into the group, or remove these members first.' if etcd_cluster__also_removed else '' }}
      - >-
        {{ '' if etcd_cluster__new_hosts or not etcd_cluster__plan.complete
           else 'The group ' ~ etcd_cluster__options.group ~ ' has no new host that could take the place of '
           ~ etcd_cluster__options.member
           ~ '. Add it to the group first. If an earlier run has brought one in already, run'
           ~ ' quorum.etcd.remove.' }}
