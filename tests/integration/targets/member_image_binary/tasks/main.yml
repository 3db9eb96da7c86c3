---
- name: Copy a binary in check mode
  quorum.etcd.member_image_binary:
    image: example.org/etcd:3.6
    data_dir: "{{ output_dir }}/missing"
    dest: "{{ output_dir }}/image/etcd"
  check_mode: true
  register: copied

- name: The copy is only predicted
  ansible.builtin.assert:
    that: copied is changed and (output_dir ~ '/image') is not exists
