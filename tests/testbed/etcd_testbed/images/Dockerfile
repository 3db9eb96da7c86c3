# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Hosts for the tests, without etcd: the release that a test asks for is copied into them. Built by the program beside
# this file, which chooses BASE.
# No pip and no HTTPS in here: a build must work behind a gateway whose certificate only the machine itself trusts.
ARG BASE
FROM ${BASE} AS plain

# python3 in full: Ansible's module wrapper does not run on python3-minimal. procps and iproute2 are what testinfra looks with,
# iptables is what cuts a member off. testinfra calls sudo, even as root, if the inventory has ansible_become.
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends python3 iproute2 iptables procps sudo \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb

COPY etcd-start etcd-stop /usr/local/bin/
# The host idles; etcd is started in it. Its address so answers (and refuses) at once whether or not etcd runs.
CMD ["sleep", "infinity"]


FROM plain AS node

COPY python/archive_cache.py python/archive_cache.pth /usr/lib/python3/dist-packages/


FROM node AS systemd

# The masked units want devices or a kernel of their own and would leave the system "degraded".
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends systemd systemd-sysv dbus openssh-server \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && systemctl mask systemd-udevd.service systemd-udevd-kernel.socket systemd-udevd-control.socket systemd-udev-trigger.service \
      systemd-logind.service getty.target console-getty.service getty-static.service systemd-sysctl.service \
      systemd-remount-fs.service systemd-modules-load.service tmp.mount dev-hugepages.mount sys-fs-fuse-connections.mount \
      sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount systemd-timesyncd.service systemd-resolved.service

STOPSIGNAL SIGRTMIN+3
CMD ["/sbin/init"]
