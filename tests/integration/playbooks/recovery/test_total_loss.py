# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows docs/guides/total-loss.md word for word, through two losses of all hosts and of the controller's files."""

from __future__ import annotations

import json
import re
import shutil
import time

import pytest

from etcd_testbed import releases
from tests.integration.modules.restoring import keys_served_from
from tests.integration.playbooks.recovery import minio
from tests.integration.playbooks.recovery.test_wal_archive import from_archive
from tests.support.ansible_playbook import ROOT
from tests.support.checkouts import staged_files
from tests.support.next_steps import arguments_in, step_of
from tests.support.printed_commands import run_in_shell
from tests.support.site import Site, hosts_with_systemd
from tests.support.tested_releases import ETCD_3_6

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(2400)]

PAGE = (ROOT / "docs/guides/total-loss.md").read_text()
PRIVATE = "~/etcd-private"
NAMES = ("n1", "n2", "n3")
GENERATIONS = ("old", "new", "newer")
# What the page says to keep. The CA directory is lost on purpose.
KEPT = ("recipients.txt", "group_vars")
KEPT_PRIVATELY = ("identity.txt", "rclone.conf")
# The first start may only wait for a run that the timer has begun earlier.
ARCHIVE_NOW = "systemctl reset-failed etcd-archive; systemctl start etcd-archive; systemctl start etcd-archive"
ETCDCTL = "cd /etc/etcd/pki; /opt/etcd/etcdctl --cacert ca.crt --cert client.crt --key client.key"


def blocks(heading, language="sh"):
    section = re.search(rf"^#+ {heading}\n(.*?)(?=^#+ [A-Z]|\Z)", PAGE, re.MULTILINE | re.DOTALL)[1]
    return re.findall(rf"```{language}\n(.*?)```", section, re.DOTALL)


class Operator(Site):
    """A controller with its own directory, and one generation of hosts."""

    def __init__(self, folder, hosts, generation, **variables):
        (folder / generation).mkdir()
        super().__init__(folder / generation, {name: hosts[f"{generation}-{name}"] for name in NAMES}, **variables)
        self.inventory = self.folder / "inventory.yml"
        # This machine's own settings for S3 and proxies must not apply to the test host.
        self.environment = {"AWS_CA_BUNDLE": "", "NO_PROXY": "*", "no_proxy": "*"}
        self.private = folder / f"{generation}-private"
        self.write_inventory()

    def type(self, commands, succeeds=True):
        commands = commands.replace(PRIVATE, str(self.private))
        programs = releases.find(ETCD_3_6).etcd.parent
        return run_in_shell(self, f"set -e; cd {self.folder}; PATH={programs}:$PATH\n{commands}", succeeds)

    def follow(self, heading, succeeds=True):
        return "".join(self.type(commands, succeeds) for commands in blocks(heading))

    def offsite_play(self):
        return blocks("Before a loss", "yaml")[1].replace(PRIVATE, str(self.private))

    def etcdctl(self, arguments, attempts=1):
        login = f"--endpoints https://127.0.0.1:2379 --user root:{self.variables['root_password']}"
        return self.shell("n2", f"for _ in $(seq {attempts}); do {ETCDCTL} {login} {arguments} && exit; done; false")

    def write(self, prefix, uploaders):
        for number in range(5):
            self.etcdctl(f"put /orders/{prefix}{number} {prefix}")
        self.on_all(ARCHIVE_NOW, uploaders)

    def orders(self):
        return json.loads(self.etcdctl("get --prefix /orders/ --write-out json"))["kvs"]

    def lose_everything(self, successor):
        for container in self.containers.values():
            container.remove(force=True)
        for name in KEPT:
            shutil.move(self.folder / name, successor.folder)
        successor.private.mkdir()
        for name in KEPT_PRIVATELY:
            shutil.move(self.private / name, successor.private)
        (successor.folder / "offsite.yml").write_text(successor.offsite_play())
        (self.folder / "terminal.log").rename(self.folder.with_suffix(".log"))
        shutil.rmtree(self.folder)


def set_up(operator, url):
    create_key, deploy = blocks("Before a loss")
    operator.type(create_key)
    (configuration,) = blocks("Before a loss", "ini")
    values = {"https://s3.example.com": url, "ACCESS_KEY": minio.ACCESS_KEY, "SECRET_KEY": minio.SECRET_KEY}
    for example, value in values.items():
        configuration = configuration.replace(example, value)
    (operator.private / "rclone.conf").write_text(configuration)
    (operator.folder / "group_vars").mkdir()
    (operator.folder / "group_vars/etcd.yml").write_text(blocks("Before a loss", "yaml")[0])
    (operator.folder / "offsite.yml").write_text(operator.offsite_play())
    operator.type(deploy)


def lose_one_host_early(operator):
    """The host with the latest backup dies, and the root password changes after all backups."""
    operator.write("first", NAMES)
    operator.shell("n1", "systemctl start etcd-backup")
    operator.write("second", NAMES)
    operator.containers["n1"].kill()
    operator.etcdctl("endpoint health", attempts=30)
    operator.write("third", ["n2", "n3"])
    operator.shell("n2", "echo second-secret > /password")
    operator.etcdctl("user passwd root --interactive=false < /password")
    operator.variables["root_password"] = "second-secret"
    # The job cannot log in anymore, and saves what the WAL records as committed.
    operator.etcdctl("put /last write")
    operator.shell("n3", ARCHIVE_NOW)


def try_before_restoring(operator):
    """Nothing here may change a host."""
    download = operator.private / "download"
    options = {"backup_identity": str(operator.private / "identity.txt"), "restore_until": "end"}
    operator.shell("n3", "chmod 600 /etc/etcd/rclone.conf")
    unprepared = operator.failure("restore", restore_from=str(download), **options)
    assert unprepared["refusal"]["code"] == "offsite_unusable"
    operator.type(blocks("Download")[0])

    backup = str(max(download.glob("n1/*.db.age")))
    one_file = operator.failure("restore", restore_from=backup, backup_identity=options["backup_identity"])
    assert one_file["refusal"]["code"] == "later_writes_exist"
    operator.play("restore", "--check", *arguments_in(step_of(one_file)), **options)
    wrong = operator.failure("restore", "--check", restore_from=str(download), root_password="first-secret", **options)
    assert wrong["refusal"]["code"] == "root_password_unknown"
    assert set(operator.on_all("ls -d /opt/etcd /var/lib/etcd 2> /dev/null; true").values()) == {""}


def expire_the_first_cluster(operator, lost_at):
    """The page's limits are in days, so they are shortened to the time since the first loss."""
    operator.follow("Expiry")
    age = f"{int(time.time() - lost_at)}s"
    for commands in (*blocks("Drill"), *blocks("Expiry")):
        operator.type(re.sub(r"-age \d+d", f"-age {age}", commands))
    operator.type(f"rm -r {PRIVATE}/download; " + blocks("Download")[0].splitlines()[1])
    oldest = min(path.stat().st_mtime for path in operator.private.glob("download/*/*"))
    assert oldest > lost_at - 1


@pytest.mark.follows("offsite_unusable", "later_writes_exist")
def test_two_losses_are_restored_from_one_bucket(tmp_path):
    names = ["storage", *(f"{generation}-{name}" for generation in GENERATIONS for name in NAMES)]
    variables = {**from_archive(ETCD_3_6, tmp_path), "settings": {"bcrypt-cost": 4}}
    with hosts_with_systemd(tmp_path, *names) as hosts:
        url = minio.serve(Site(tmp_path, {"storage": hosts["storage"]}), "storage", "etcd-backups")
        old = Operator(tmp_path, hosts, "old", root_password="first-secret", **variables)
        new, newer = (
            Operator(tmp_path, hosts, name, root_password="second-secret", **variables) for name in GENERATIONS[1:]
        )
        set_up(old, url)
        lose_one_host_early(old)
        orders = old.orders()
        old.lose_everything(new)
        lost_at = time.time()

        new.follow("Download")
        listing = new.follow("Listing", succeeds=False)
        try_before_restoring(new)
        (printed,) = re.findall(r"^ +(ansible-playbook .*)$", listing, re.MULTILINE)
        new.follow("Restore")
        assert (len(orders), new.orders()) == (15, orders)
        new.follow("Checks")
        assert not re.search("changed=[1-9]", new.type(printed))

        new.write("fourth", ["n3"])
        orders = new.orders()
        new.lose_everything(newer)
        newer.follow("Download")
        newer.follow("Restore")
        assert (len(orders), newer.orders()) == (20, orders)
        newer.follow("Checks")

        newer.follow("Drill")
        newer.follow("Ordinary snapshot")
        assert keys_served_from(newer.private / "restored", ETCD_3_6, "/orders/", "root:second-secret") == orders
        expire_the_first_cluster(newer, lost_at)
        staged = {name.partition("/")[0] for name in staged_files(newer.folder)}
        assert staged.isdisjoint({"etcd-ca", "etcd-backups", "download", "drill", "latest.db", *KEPT_PRIVATELY})
