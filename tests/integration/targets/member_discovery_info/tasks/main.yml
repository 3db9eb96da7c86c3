---
- name: Discover a host without a member
  quorum.etcd.member_discovery_info:
    data_dirs: ["{{ output_dir }}"]
    settings_file: "{{ output_dir }}/missing.env"
    urls:
      initial-advertise-peer-urls: ["https://address.invalid:2380"]
  register: found

- name: There is no address to keep, and no data
  ansible.builtin.assert:
    that: found is not changed and found.address is none and found.data_dirs == []
