---
- name: Copy the etcd binary from its image
  quorum.etcd.member_image_binary:
    image: "{{ etcd_cluster__desired.image }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    dest: "{{ etcd_cluster__desired.binary }}"
