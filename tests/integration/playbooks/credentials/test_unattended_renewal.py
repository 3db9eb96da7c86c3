# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files in examples/renewal. The script runs on the controller, and the units on a host with systemd."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.ansible_playbook import ROOT, ansible_environment
from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(300)]

EXAMPLE = ROOT / "examples" / "renewal"
CERTIFICATES = [f"/etc/etcd/pki/{name}.crt" for name in ("server", "peer", "client")]


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """The certificates expire in 20 days, so they are due with the default variables."""
    folder = tmp_path_factory.mktemp("renewal")
    with hosts_with_systemd(folder, "n1") as hosts:
        made = Site(folder, hosts)
        made.inventory = folder / "inventory.yml"
        made.play("deploy", certificate_days=20, renew_before_days=10)
        yield made


def run_script(site: Site) -> None:
    """Runs the service's command, which must succeed."""
    (line,) = re.findall(r"(?m)^ExecStart=(.*)", (EXAMPLE / "etcd-renewal.service").read_text())
    program, *arguments = shlex.split(line)
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "ETCD"))},
        **ansible_environment(site.folder),
        "ANSIBLE_STDOUT_CALLBACK": "default",
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
    }
    command = [str(EXAMPLE / Path(program).name), *arguments]
    subprocess.run(command, cwd=site.folder, env=environment, stdin=subprocess.DEVNULL, check=True)


def checksums(site: Site) -> set[str]:
    return set(site.shell("n1", f"sha256sum {' '.join(CERTIFICATES)}").splitlines())


def test_due_certificates_are_renewed_once_without_a_restart(site: Site) -> None:
    due, pids = checksums(site), site.pids
    run_script(site)
    renewed = checksums(site)
    assert len(renewed - due) == len(CERTIFICATES)
    run_script(site)
    assert (checksums(site), site.pids) == (renewed, pids)


def install(site: Site, path: str, text: str, mode: str = "755") -> None:
    site.shell("n1", f'printf %s "$1" > {path} && chmod {mode} {path}', text)


def test_the_timer_starts_the_service_and_a_failure_is_mailed(site: Site) -> None:
    for unit in EXAMPLE.glob("etcd-renewal*.*"):
        install(site, f"/etc/systemd/system/{unit.name}", unit.read_text(), "644")
    install(site, "/usr/local/bin/etcd-renewal", (EXAMPLE / "etcd-renewal").read_text())
    install(site, "/usr/local/bin/ansible-playbook", '#!/bin/sh\necho "failed: $*"\nexit 2\n')
    install(site, "/usr/local/bin/mail", "#!/bin/sh\ncat > /run/mail\n")
    commands = (
        "useradd ansible",
        "mkdir -p /srv/ansible /var/lib/systemd/timers",
        # The timer makes up for a run that it has missed.
        "touch --date=-2days /var/lib/systemd/timers/stamp-etcd-renewal.timer",
        "mkfifo /run/mail",
        "systemctl enable --now etcd-renewal.timer",
    )
    site.shell("n1", " && ".join(commands))
    assert "failed: -i inventory.yml quorum.etcd.check" in site.shell("n1", "timeout 60 cat /run/mail")
    assert site.shell("n1", "systemctl show --property=ExecMainStatus --value etcd-renewal.service") == "2"
