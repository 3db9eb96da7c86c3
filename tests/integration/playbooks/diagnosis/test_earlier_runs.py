# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A log file keeps the fatal lines of earlier runs. Only that of the latest run is a cause."""

from __future__ import annotations

import pytest

from tests.integration.playbooks import incidents
from tests.integration.playbooks.incidents import DAMAGE_WAL, MEMBER, STOP, cause_of, fails_after, follow
from tests.support.findings import evidence_of

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

LOG = "/var/lib/etcd/data/etcd.log"
TAKE_PORT = "systemd-run --unit=squatter --socket-property=ListenStream=2380 sleep 600"
FREE_PORT = "systemctl stop squatter.socket squatter.service"
RUN_AND_STOP = f"systemctl start etcd; {STOP}"


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    settings = {"log-level": "warn", "log-outputs": LOG}
    with incidents.site_with_keys(tmp_path_factory.mktemp("earlier_runs"), **settings) as made:
        yield made


def test_only_the_latest_run_explains_why_a_member_is_down(site):
    site.shell("n1", fails_after(f"cp -a {MEMBER} /root/intact; {DAMAGE_WAL}"))
    cause_of(site, "data_damaged", "n1")

    site.shell("n1", f"set -e; {STOP}; rm -r {MEMBER}; mv /root/intact {MEMBER}; {RUN_AND_STOP}")
    cause_of(site, "member_stopped", "n1")

    site.shell("n1", f"{fails_after(TAKE_PORT)}; {STOP}; cp {LOG} {LOG}.1; truncate --size=0 {LOG}")
    assert ":2380" in evidence_of(cause_of(site, "port_in_use", "n1"))

    site.shell("n1", f"set -e; {FREE_PORT}; {RUN_AND_STOP}; journalctl --rotate --vacuum-size=1")
    assert follow(site, cause_of(site, "member_stopped", "n1")) == ["deploy"]
