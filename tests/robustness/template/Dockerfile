# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The image for the members, checker and clients of compose.yaml. It downloads nothing at run time.
# `python -m tests.robustness.composer.image` sets NODE and provides the build context.
ARG NODE
FROM ${NODE}

# A mirror that is being updated may lack packages that its index lists.
RUN get() { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@"; } \
 && { get python3-trustme || { sleep 10 && get python3-trustme; }; } \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb

COPY programs /usr/local/bin/
COPY python /opt/quorum/
COPY test /opt/antithesis/test/v1/
ENV PYTHONPATH=/opt/quorum
