# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# A host with systemd, PostgreSQL and Patroni. The build context also holds the wheels from PyPI.
ARG BASE
FROM ${BASE}

RUN mkdir -p /etc/postgresql-common/createcluster.d \
 && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.d/patroni.conf \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends curl postgresql python3-click \
      python3-dateutil python3-etcd python3-pip python3-prettytable python3-psutil python3-psycopg2 python3-yaml \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && systemctl mask postgresql.service \
 && ln -s /usr/lib/postgresql/*/bin /usr/local/lib/postgresql-bin

# The dependencies come from Debian, except patronictl's ydiff and those that only Consul needs.
COPY *.whl /tmp/wheels/
RUN pip install --break-system-packages --no-index --no-deps /tmp/wheels/*.whl \
 && rm -r /tmp/wheels
