# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`check` fails while a running member of the role would not come back as it is, or does not enforce TLS."""

from __future__ import annotations

import pytest

from tests.support.findings import cause_in, evidence_of, failures_in
from tests.support.site import Site, codes, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

SETTINGS = "/etc/etcd/etcd.env"
DROP_INS = "/etc/systemd/system/etcd.service.d"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("next_start")
    with hosts_with_systemd(folder, "n1") as hosts:
        made = Site(folder, hosts)
        made.play("deploy")
        yield made


def test_an_unchanged_member_needs_no_trial(site):
    # In a container, the first write below /usr changes that directory. The deployment makes it after etcd's start.
    site.shell("n1", "systemctl restart etcd")
    (trial,) = (task for task in site.play("check") if "Test the files" in task.name)
    assert trial.was_skipped


def test_force_new_cluster_in_the_settings_file_is_not_started_and_is_removed_by_deploy(site):
    pids = site.pids
    site.shell("n1", f"echo ETCD_FORCE_NEW_CLUSTER=true >> {SETTINGS}")
    assert SETTINGS in cause_in(site.run("check", exit_code=2), "would_not_start", "n1")["message"]
    assert (codes(site.failures("restart")), site.pids) == ({"would_not_start"}, pids)
    site.play("deploy")
    site.play("check")


def test_force_new_cluster_in_a_drop_in_is_not_started_by_deploy(site):
    command = "ExecStart=\\nExecStart=$(readlink /proc/$(pgrep -x etcd)/exe || command -v etcd) --force-new-cluster"
    site.shell("n1", f'mkdir -p {DROP_INS}; printf "[Service]\\n{command}\\n" > {DROP_INS}/recovery.conf')
    site.shell("n1", "systemctl daemon-reload; systemctl stop etcd")
    try:
        assert "recovery.conf" in cause_in(site.run("status"), "would_not_start", "n1")["message"]
        assert (codes(site.failures("deploy")), site.pids) == ({"would_not_start"}, {"n1": "0"})
    finally:
        site.shell("n1", f"rm {DROP_INS}/recovery.conf; systemctl daemon-reload; systemctl start etcd")


def test_a_setting_that_etcd_would_reject(site):
    site.shell("n1", f"echo ETCD_MAX_WALS=many >> {SETTINGS}")
    assert "ETCD_MAX_WALS" in evidence_of(cause_in(site.run("check", exit_code=2), "would_not_start", "n1"))
    site.shell("n1", f"sed -i /=many/d {SETTINGS}")
    site.play("check")


def test_a_further_listener_without_tls(site):
    site.shell("n1", f"""sed -i '/^ETCD_LISTEN_CLIENT_URLS/s|"$|,http://127.0.0.1:2479"|' {SETTINGS}""")
    site.shell("n1", "systemctl restart etcd")
    assert [finding["code"] for finding in failures_in(site.run("check", exit_code=2))] == ["tls_disabled"]
    site.play("deploy")
    site.play("check")
