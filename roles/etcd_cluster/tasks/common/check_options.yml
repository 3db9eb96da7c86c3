---
# Every problem is named at once, each with the variable to correct. What is evaluated here is named often.
- name: Check the options
  quorum.etcd.evaluate:
    variables:
      - etcd_cluster_address
      - etcd_cluster__scheme
      - etcd_cluster__address
      - etcd_cluster_peer_urls
      - etcd_cluster_client_urls
      - etcd_cluster_listen_peer_urls
      - etcd_cluster_listen_client_urls
      - etcd_cluster__inventory_dirs
      - etcd_cluster_ca_dir
      - etcd_cluster__is_private_ca
      - etcd_cluster_archive
      - etcd_cluster_member_name
      - etcd_cluster__all_settings
      - etcd_cluster__unit_mark
    problems: etcd_cluster__problems
  register: etcd_cluster__given
  vars:
    etcd_cluster__absent_hosts: >-
      {{ groups[etcd_cluster_group] | default([])
         | reject('in', ansible_play_batch + etcd_cluster__left_out | default([])) | list }}
    etcd_cluster__inventories: "{{ etcd_cluster__inventory_dirs | join(', ') }}"
    etcd_cluster__ca_dirs_before: "{{ etcd_cluster__former_ca_dirs | select('exists') | join(', ') }}"
    etcd_cluster__wanted_release: "{{ etcd_cluster__upgrade_to | default('') }}"
    # Secrets may be any text. A release counts only where it is asked for.
    etcd_cluster__names_of_options: >-
      {{ query('ansible.builtin.varnames', '^etcd_cluster_[a-z]')
         | reject('match', '.*(_password|_passphrase|_upgrade_to|_downgrade_to)$') | sort }}
    etcd_cluster__options: >-
      {{ dict(etcd_cluster__names_of_options | zip(query('ansible.builtin.vars', *etcd_cluster__names_of_options)))
         | combine({'etcd_cluster_' ~ ('downgrade_to' if etcd_cluster__goes_down | default(false) else 'upgrade_to'):
                      etcd_cluster__wanted_release} if etcd_cluster__upgrade_to is defined else {},
                   {'etcd_cluster__entry_point': etcd_cluster__entry_point | default('')},
                   {'etcd_cluster__all_settings': query('ansible.builtin.vars', 'etcd_cluster__all_settings')[0]}
                   if etcd_cluster_settings is mapping
                   else {}) }}
    # Which of the controller's files are there, found as copy and the lookup file find them.
    etcd_cluster__given_files:
      etcd_cluster_ca_cert: >-
        {{ etcd_cluster_ca_cert and query('ansible.builtin.first_found', [etcd_cluster_ca_cert], skip=true) }}
      etcd_cluster_peer_ca_cert: >-
        {{ etcd_cluster_peer_ca_cert and query('ansible.builtin.first_found', [etcd_cluster_peer_ca_cert], skip=true) }}
      etcd_cluster_server_cert: >-
        {{ etcd_cluster_server_cert and query('ansible.builtin.first_found', [etcd_cluster_server_cert], skip=true) }}
      etcd_cluster_server_key: >-
        {{ etcd_cluster_server_key and query('ansible.builtin.first_found', [etcd_cluster_server_key], skip=true) }}
      etcd_cluster_peer_cert: >-
        {{ etcd_cluster_peer_cert and query('ansible.builtin.first_found', [etcd_cluster_peer_cert], skip=true) }}
      etcd_cluster_peer_key: >-
        {{ etcd_cluster_peer_key and query('ansible.builtin.first_found', [etcd_cluster_peer_key], skip=true) }}
      etcd_cluster_client_cert: >-
        {{ etcd_cluster_client_cert and query('ansible.builtin.first_found', [etcd_cluster_client_cert], skip=true) }}
      etcd_cluster_client_key: >-
        {{ etcd_cluster_client_key and query('ansible.builtin.first_found', [etcd_cluster_client_key], skip=true) }}
    etcd_cluster__missing_files: >-
      {{ etcd_cluster__given_files | dict2items | rejectattr('value') | map(attribute='key') | list
         if etcd_cluster__is_given else [] }}
    etcd_cluster__checked_options:
      - wrong: "{{ inventory_hostname not in groups[etcd_cluster_group] | default([]) }}"
        message: >-
          This host is not in the group {{ etcd_cluster_group }}. Run the role on the hosts of that group, or set
          etcd_cluster_group.
      - wrong: "{{ etcd_cluster__absent_hosts | length > 0 }}"
        message: >-
          {{ etcd_cluster__absent_hosts | join(', ') }} of the group {{ etcd_cluster_group }} cannot be reached, or
          takes no part in this run. The plan is only safe for the whole group. Run without --limit and without
          serial, and take a dead host out of the group.
      - wrong: >-
          {{ etcd_cluster__is_private_ca
             and etcd_cluster_ca_host not in groups.all | union(['localhost', '127.0.0.1']) }}
        message: >-
          etcd_cluster_ca_host is {{ etcd_cluster_ca_host }}, which is no host of the inventory. Set it to one, or to
          localhost for the controller.
      - wrong: "{{ etcd_cluster__missing_files | length > 0 }}"
        message: >-
          With etcd_cluster_certificates set to given, set {{ etcd_cluster__missing_files | join(', ') }} to files that
          exist on the controller.
      - wrong: >-
          {{ etcd_cluster__is_private_ca and not etcd_cluster_ca_dir
             and groups[etcd_cluster_group] | default([]) | length > 0 }}
        message: >-
          Set etcd_cluster_ca_dir to a directory on {{ etcd_cluster_ca_host }} that survives, in which the private CAs
          are to be kept. There is no default, since
          {{ 'the hosts of the group come from inventories in ' if etcd_cluster__inventories else
          'the inventory is not in a file' }}{{ etcd_cluster__inventories }}.
          {{ 'Running members trust the CAs of earlier runs, so move them there: ' if etcd_cluster__ca_dirs_before else
          '' }}{{ etcd_cluster__ca_dirs_before }}
      - wrong: "{{ etcd_cluster__is_private_ca and 0 < etcd_cluster_ca_passphrase | string | length < 8 }}"
        message: >-
          etcd_cluster_ca_passphrase is shorter than 8 characters. Set a longer one.
      - wrong: >-
          {{ etcd_cluster_install_from == 'archive' and etcd_cluster_archive is not match('^(|(https?|ftp)://.*)$')
             and not query('ansible.builtin.first_found', [etcd_cluster_archive], skip=true) }}
        message: >-
          etcd_cluster_archive is {{ etcd_cluster_archive }}, and there is no such file on the controller. Set it to the
          path of a release archive, or to its URL.
    etcd_cluster__wrong_options: >-
      {{ etcd_cluster__options
         | quorum.etcd.option_problems(etcd_cluster__wanted_release,
                                       {'etcd_cluster_root_password': etcd_cluster_root_password,
                                        'etcd_cluster_ca_passphrase': etcd_cluster_ca_passphrase}) }}
    etcd_cluster__problems: >-
      {{ [etcd_cluster__checked_options | selectattr('wrong', 'in', [true, 'True']) | map(attribute='message')
          | map('trim') | list, etcd_cluster__wrong_options] | flatten }}
