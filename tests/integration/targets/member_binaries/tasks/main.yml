---
- name: Unpack a file that is not an archive
  quorum.etcd.member_binaries:
    archive: "{{ role_path }}/aliases"
    checksum: sha256:{{ lookup('ansible.builtin.file', role_path ~ '/aliases', rstrip=false) | hash('sha256') }}
    staging_dir: "{{ output_dir }}/staging"
  register: unpacked
  ignore_errors: true

- name: It fails and leaves nothing
  ansible.builtin.assert:
    that: unpacked is failed and 'tar archive' in unpacked.msg and (output_dir ~ '/staging') is not exists
