# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changing and resetting the root password. The tests share one cluster and run in order."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from tests.integration.playbooks.client_site import PASSWORD, client, client_site
from tests.integration.playbooks.deployment import NAMES
from tests.support.findings import cause_in, findings_in
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

GUIDE = Path(__file__).resolve().parents[4] / "docs" / "guides" / "authentication.md"
FIRST, SECOND, THIRD, FOURTH = "Sesame-1", f"Sesame-2 {PASSWORD}", "Sesame-3", "Sesame-4"
LOST = "root_password_lost"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    variables = {
        "tls": True,
        "root_password": FIRST,
        "clients": [client("app", hosts="c1")],
        "backup_schedule": "2099-01-01",
        "maintain_schedule": "2099-01-01",
    }
    with client_site(tmp_path_factory.mktemp("password"), NAMES, client_hosts=["c1"], **variables) as made:
        made.play("deploy")
        made.shell("c1", "client app put /app/kept yes")
        made.add_neighbor("n1")
        yield made


def stored(site):
    lines = (site.shell(name, "grep -h password /etc/etcd/*.conf").splitlines() for name in NAMES)
    return {json.loads(line.partition(":")[2].rstrip(",")) for some in lines for line in some}


def follow_guide(site, host, step):
    section = GUIDE.read_text().partition("# " + re.search(r'follow "(.*?)"', step)[1])[2]
    create, reset = re.findall(r"(?s)```sh\n(.*?)```", section)
    subprocess.run(["sh", "-c", create], cwd=site.folder, check=True)
    for name in ("root.key", "root.crt"):
        site.shell(host, f"echo '{(site.folder / name).read_text()}' > {name}")
    typed = f"passwd root --interactive=false <<END\n{site.variables['root_password']}\nEND"
    site.shell(host, "set -e\n" + reset.replace("passwd root", typed))


def assert_works(site):
    assert "Sesame" not in site.output
    assert stored(site) == {site.variables["root_password"]}
    site.shell("n2", "systemctl start etcd-backup.service")
    assert site.shell("c1", "client app get /app/kept --print-value-only") == "yes"


def test_a_change_finishes_after_a_kill(site):
    site.variables.update(root_password=SECOND, previous_root_password=FIRST)
    site.shell("n3", "systemctl stop etcd")
    site.kill_after("change the root password", "deploy")
    site.play("deploy")
    assert_works(site)
    del site.variables["previous_root_password"]


@pytest.mark.follows("root_password_lost")
def test_only_a_confirmation_for_this_run_resets_it_also_after_a_kill(site):
    before = stored(site)
    site.variables.update(root_password=THIRD)
    confirmation = arguments_in(cause_in(site.run("check", exit_code=2), "auth_failed")["next_step"], "deploy")
    site.variables["accept"] = LOST
    refused = site.failure("deploy")
    del site.variables["accept"]
    assert (codes([refused]), arguments_in(step_of(refused), "deploy")) == ({LOST}, confirmation)
    assert stored(site) == before

    site.shell("n1", "systemctl stop etcd")
    site.kill_after("Reset the root password", "deploy", *confirmation)
    site.play("deploy", "-vvv", *confirmation)
    assert "PRIVATE KEY" not in site.output
    assert_works(site)
    assert "drift" not in [one["code"] for one in findings_in(site.play("check"))]


def test_the_guide_resets_it_without_the_ca_key(site):
    site.variables.update(root_password=FOURTH)
    (key,) = site.folder.rglob("ca.key")
    key.unlink()
    refused = site.failure("deploy", accept=LOST)
    follow_guide(site, "n2", step_of(refused))
    site.play("deploy")
    assert_works(site)
