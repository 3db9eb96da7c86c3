# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# A host with systemd that can run a kubelet or Docker. catatonit is the program of the pause image.
ARG BASE
FROM ${BASE}

# With SYS_ADMIN, the masked units would change the shared kernel.
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends catatonit containerd runc \
      docker.io docker-cli \
 && systemctl disable docker.service docker.socket \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && systemctl mask systemd-binfmt.service proc-sys-fs-binfmt_misc.automount proc-sys-fs-binfmt_misc.mount \
      systemd-random-seed.service

COPY containerd.toml /etc/containerd/config.toml
COPY containerd-override.conf /etc/systemd/system/containerd.service.d/override.conf
COPY boot import-image /usr/local/libexec/

# overlayfs cannot keep its layers on another overlayfs.
VOLUME /var/lib/containerd
CMD ["/bin/sh", "/usr/local/libexec/boot"]
