---
- name: Create a mirror
  ansible.builtin.copy:
    content: archive
    dest: "{{ output_dir }}/etcd-v3.6.16-linux-arm64.tar.gz"
    mode: "0644"

- name: Get the archive with the right and with a wrong checksum
  quorum.etcd.release_archive:
    version: 3.6.16
    architecture: arm64
    mirror: "{{ output_dir }}"
    checksum: sha256:{{ item | hash('sha256') }}
    dest: "{{ output_dir }}/downloads"
  loop: [archive, other]
  register: archives
  ignore_errors: true

- name: Only the right checksum is accepted
  ansible.builtin.assert:
    that: archives.results[0].path is file and archives.results[1] is failed
