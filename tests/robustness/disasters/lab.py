# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disaster on three containers with systemd, on which the real playbooks and timers run."""

from __future__ import annotations

import contextlib
import itertools
import re
import shutil
import threading
from dataclasses import replace
from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.remedy import RERUN, Command, Remedy

from etcd_testbed import waiting
from etcd_testbed.gateway import Gateway
from tests.robustness.life_cycle.site import Outcome as PlaybookOutcome
from tests.support import site as containers
from tests.support.age_keys import installed_program
from tests.support.ansible_playbook import TaskEnded

from .clock import RealClock
from .entry_points import LISTED, PLAYBOOKS, Outcome, Request
from .host import BACKUP_DIR
from .plan import HOSTS, generate
from .play import CLUSTER_NAME
from .pursuit import Violation
from .site import Site
from .trial import Trial

_UNSUPPORTED = (
    "partition",
    "removed member",
    "reverted member",
    "reverted cluster",
    "reverted disk",
    "restore",
    "neighbor",
    "clock",
)
# A timer's sandbox can write only below the backup directory.
_UPLOADS = ".uploads"
_DATA_DIR = "/var/lib/etcd/data"
_VARIABLES = {
    "name": CLUSTER_NAME,
    "tls": False,
    "allow_plaintext": True,
    "data_dir": _DATA_DIR,
    "backup_host_dir": BACKUP_DIR,
    # Only the disaster's events start the jobs.
    "backup_schedule": "2099-01-01",
    "backup_wal_interval": 86400,
    "backup_host_offsite_command": ["install", "-D", "{path}", f"{BACKUP_DIR}/{_UPLOADS}/{{name}}"],
}
_REINSTALL = """
systemctl disable --now etcd.service etcd-backup.timer etcd-archive.timer
rm -rf /etc/systemd/system/etcd* /etc/etcd /var/lib/etcd /var/lib/quorum-etcd /run/quorum-etcd "$@"
systemctl daemon-reload
"""
_SECONDS_BETWEEN_WRITES = 0.5
_OPTION = r"-e etcd_cluster_(\w+)=([\w,./@*-]*[\w*])"
_COMMAND = re.compile(rf"quorum\.etcd\.(\w+)(?: {_OPTION})*|{_OPTION}(?: {_OPTION})*")


def generate_for_lab(seed):
    """Returns the disaster of a seed without the unsupported faults. It ends before a restore under writes."""
    disaster = generate(seed, without=_UNSUPPORTED)
    events = tuple(itertools.takewhile(lambda event: event.action != "restore", disaster.events))
    return replace(disaster, events=events)


class LabTrial(Trial):
    """Judges only one request, because a playbook that succeeds replaces the cluster."""

    gathers = False

    def _requests(self):
        requests = [(kind, request) for kind, request in super()._requests() if request.entry_point in PLAYBOOKS]
        if "restore under writes" in self.disaster.faults:
            requests = [(kind, request) for kind, request in requests if request.get("restore_until")]
        return [self._random.choice(requests)] if requests else []


class LabSite(Site):
    """A Site whose requests really run. It needs root and a local Docker engine, to read the containers' files."""

    def __enter__(self):
        self.clock = RealClock()
        with contextlib.ExitStack() as stack:
            hosts = stack.enter_context(containers.hosts_with_systemd(self.folder, *HOSTS, version=self._version))
            keys = {"backup_recipients": self.recipients, "backup_identity": self.identity}
            self._lab = containers.Site(self.folder, hosts, **_VARIABLES, **keys, backup_dir=str(self.backup_dir))
            self.hosts = {name: _Host(self._lab, name) for name in HOSTS}
            for host in self.hosts.values() if self.key else ():
                shutil.copy(installed_program("age"), host.root / "usr" / "bin")
            self._deploy()
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_exception):
        self._cleanup.close()

    def run(self, request):
        """Runs a playbook. A client writes during a restore to the end, if the cluster has quorum."""
        is_busy = self.has_quorum and request.get("restore_until") == "end" and not request.get("accept")
        with self._client() if is_busy else contextlib.nullcontext():
            outcome = self._play(request)
        if outcome.code:
            return outcome
        data = self.data()
        if is_busy and (lost := self.state - data.writes):
            raise Violation(f"{request} has lost the acknowledged writes {sorted(lost)}")
        return replace(outcome, data=data)

    def back_up_to_controller(self):
        self._require(Request.of("backup"))

    def copy_disks(self):
        """Does nothing, because no supported fault uses the copies."""

    def rebuild(self, keeps_files):
        for host in self.hosts.values():
            host.reinstall(keeps_backups=keeps_files)
        self.ledger.end_trial()
        self._deploy()

    def _deploy(self):
        self._require(Request.of("deploy"))
        self._identify()

    def _require(self, request):
        outcome = self._play(request)
        assert not outcome.code, f"{request} has failed: {outcome.message}"

    def _play(self, request):
        """Runs a request's playbook. Returns an outcome without data, which has no code if the run has succeeded."""
        playbook = "deploy" if request.entry_point == "start" else request.entry_point
        options = [word for name, value in request.variables for word in ("-e", f"etcd_cluster_{name}={value}")]
        run = self._lab.launch(playbook, *options)
        tasks = [event for event in run if isinstance(event, TaskEnded)]
        ended = PlaybookOutcome(None, run.exit_code, tasks, "")
        for name, host in self.hosts.items():
            host.member.is_running = self._lab.shell(name, "systemctl is-active etcd || true") == "active"
            self._download(host)
        if playbook == "status":
            steps = [finding["next_step"] for finding in ended.findings]
            return Outcome(None, "advice", " ".join(steps), _remedies_in(steps))
        # A step that fails shows its text only on the screen.
        output = "\n".join([ended.plan, *run.text])
        if not ended.succeeded:
            code = ended.reason.get("code", "failed")
            return Outcome(None, code, str(ended.failure.get("msg")), _remedies_in(ended.next_steps), output)
        only_lists = request == Request.of("restore_keys")
        return Outcome(None, LISTED if only_lists else "", output=output)

    def _wait_healthy(self):
        for member in self._serving:
            waiting.for_answer(member.name, member.status)

    def _run_job(self, host, job, _members):
        self._lab.shell(host.member.name, f"systemctl reset-failed; systemctl start etcd-{job} || true")
        self._download(host)

    def _download(self, host):
        prefix = self._prefix_of(host.member.name)
        prefix.mkdir(parents=True, exist_ok=True)
        for path in host.backup_dir.glob(f"{_UPLOADS}/*"):
            shutil.move(path, prefix / path.name)

    @contextlib.contextmanager
    def _client(self):
        """Writes during the block. The write that meets the outage is repeated until the new cluster has it."""
        has_ended = threading.Event()

        def write():
            while not has_ended.wait(_SECONDS_BETWEEN_WRITES):
                with contextlib.suppress(waiting.NotInTime):
                    self.write(1)

        thread = threading.Thread(target=write)
        thread.start()
        try:
            yield
        finally:
            has_ended.set()
            thread.join()


def _remedies_in(next_steps):
    """Returns a remedy for each sentence of these next steps, with the commands that it prints."""
    sentences = [sentence for step in next_steps for sentence in re.split(r"(?<=\.) (?=[A-Z])", step or "")]
    return [Remedy((sentence, *map(_command, _COMMAND.finditer(sentence)))) for sentence in sentences]


def _command(match):
    return Command("", match[1] or RERUN, variables=tuple(re.findall(_OPTION, match[0])))


class _Host:
    """A container, with what a Site uses of a Host. `root` is its file system."""

    clock_error = 0
    is_cut_off = False

    def __init__(self, lab, name):
        self._lab = lab
        self.root = Path(f"/proc/{lab.containers[name].attrs['State']['Pid']}/root")
        self.backup_dir = self.root / BACKUP_DIR.lstrip("/")
        self.member = _Member(lab, name, self.root / _DATA_DIR.lstrip("/"))
        self.inspections = {}

    @property
    def is_configured(self):
        return (self.root / "etc" / "etcd").exists()

    def reinstall(self, keeps_backups=False):
        self.member.kill()
        self._lab.shell(self.member.name, _REINSTALL, *([] if keeps_backups else [BACKUP_DIR]))


class _Member:
    """A container's etcd service, with what a Site uses of the test bed's Member."""

    def __init__(self, lab, name, data_dir):
        self._lab = lab
        self.name = name
        self.data_dir = data_dir
        self.gateway = Gateway(f"http://{lab.address(name)}:2379")
        self.status = self.gateway.status
        self.is_running = False

    def kill(self):
        self._lab.shell(self.name, "systemctl kill --signal KILL etcd; systemctl stop etcd || true")
        self.is_running = False

    def restart(self, wait):
        self._lab.shell(self.name, "systemctl reset-failed; systemctl start etcd $1", "" if wait else "--no-block")
        self.is_running = True

    def wipe(self):
        shutil.rmtree(self.data_dir, ignore_errors=True)
