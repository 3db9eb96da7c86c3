---
# The survivor has another data directory than the first host.
etcd_cluster_data_dir: /srv/etcd
