---
- name: Read the address on a host without a member
  quorum.etcd.member_address_info:
    settings_file: "{{ output_dir }}/missing.env"
    urls:
      initial-advertise-peer-urls: ["https://address.invalid:2380"]
  register: found

- name: There is no address to keep
  ansible.builtin.assert:
    that: found is not changed and found.address is none
