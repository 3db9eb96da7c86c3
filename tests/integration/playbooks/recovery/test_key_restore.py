# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selected keys return to a running cluster, with TLS, authentication and encrypted backups.

The tests share the cluster and its first backups. They run in order, or alone.
"""

from __future__ import annotations

import json
import re
import shlex
import subprocess

import pytest

from etcd_testbed import releases
from etcd_testbed.gateway import encoded
from tests.integration.playbooks.deployment import prepared
from tests.support.age_keys import new_key
from tests.support.leaks import PEM_LABEL, leaks
from tests.support.next_steps import arguments_in, step_of
from tests.support.printed_commands import play_in_shell, run_in_shell, undo_commands
from tests.support.site import CLOSED_PORT, codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

VALUE = "a-secret-value"
PASSWORD = "the-root-secret"
SECRETS = {VALUE: "a value", PASSWORD: "the root password", PEM_LABEL: "a private key"}
QUOTA = 16 * 1024 * 1024
ODD_PREFIX = "/odd\x1b[31m\a\n*'\"\\ {{ 6 * 7 }}$HOME/"
BACKED_UP = ("/app/", "/host/", "/config/", "/selected/", "/minority/", "/typo/", "/updated/")
TEMPORARY_FILES = "find /tmp /var/tmp /root -xdev -type f; find /tmp /var/tmp /run -name 'quorum-etcd-scratch-*'"
FILES_WITH_VALUES = f"grep -rls {VALUE} /etc/etcd /run /var/backups /var/lib/*etcd /var/log --exclude-dir=member; true"


@pytest.fixture(scope="module")
def key(tmp_path_factory):
    return new_key(tmp_path_factory.mktemp("age") / "identity.txt")


@pytest.fixture(scope="module")
def deployment(tmp_path_factory, key):
    variables = {
        "certificates": "private_ca",
        "root_password": PASSWORD,
        "settings": {"unsafe-no-fsync": True, "bcrypt-cost": 4, "quota-backend-bytes": QUOTA},
        "backup_recipients": [key.recipient],
        "backup_before_change": True,
        "backup_schedule": "2099-01-01",
    }
    with prepared(tmp_path_factory.mktemp("keys"), tls=True, **variables) as site:
        site.play("deploy")
        site.fetch_client_files()
        for prefix in BACKED_UP:
            write(site, numbered(prefix))
        site.play("backup")
        site.shell("n2", "systemctl start etcd-backup")
        yield site


@pytest.fixture(scope="module")
def source(deployment, key):
    """The options that select the first backup. A printed command must repeat the file to find the identity."""
    file = deployment.folder / "private variables.json"
    file.write_text(json.dumps({"etcd_cluster_backup_identity": str(key.identity)}))
    return ["-e", f"@{file}", "-e", f"etcd_cluster_restore_from={min(backups(deployment))}"]


@pytest.fixture
def site(deployment):
    """Fails a test that restarts a member, or leaves a temporary file."""
    pids = deployment.pids
    files = files_on_hosts(deployment)
    yield deployment
    assert deployment.pids == pids
    assert files_on_hosts(deployment) == files
    assert list(deployment.folder.glob("ansible/tmp/*")) == []
    assert [path for path in deployment.folder.rglob("*") if has_a_value(path)] == []


def files_on_hosts(site):
    return site.on_all(f"({TEMPORARY_FILES}; {FILES_WITH_VALUES}) | sort")


def has_a_value(path):
    return path.is_file() and VALUE.encode() in path.read_bytes()


def backups(site):
    return set(site.folder.glob("etcd-backups/etcd/*.db.age"))


def numbered(prefix, count=5, value=VALUE):
    return {f"{prefix}key{number}": f"{value}-{number}" for number in range(count)}


def write(site, keys):
    site.ask(lambda gateway: [gateway.put(name, value) for name, value in keys.items()])


def delete(site, prefix):
    """The prefix ends with a slash."""
    request = {"key": encoded(prefix), "range_end": encoded(prefix[:-1] + "0")}
    site.ask(lambda gateway: gateway.call("/kv/deleterange", request))


def values(site, prefix):
    _revision, found = site.ask(lambda gateway: gateway.range(prefix, prefix=True))
    return {name: value for name, (value, _modified) in found.items()}


def revision(site):
    return site.ask(lambda gateway: gateway.range("/"))[0]


def compact(site):
    request = {"revision": revision(site), "physical": True}
    site.ask(lambda gateway: gateway.call("/kv/compaction", request))


def reports_a_change(output):
    return bool(re.search(r" changed=[1-9]", output.partition("PLAY RECAP")[2]))


def test_the_printed_command_restores_a_prefix_and_keeps_later_writes(site, source, key):
    write(site, numbered("/app/new/", 150))
    write(site, {"/app/key0": f"{VALUE}-changed", "/jobs/finished": VALUE})
    before = values(site, "/app/")
    delete(site, "/app/")
    later = {"/app/key1": f"{VALUE}-rewritten", "/app/late": f"{VALUE}-late"}
    write(site, later)
    delete(site, "/jobs/")
    compact(site)
    start = revision(site)
    saved = backups(site)

    refused = site.failures("restore", "--check", "-vvv", *source)
    assert codes(refused) == {"would_replace_data"}
    command = undo_commands(site.output)[0]
    assert "quorum.etcd.restore_keys" in command.split()
    checked = run_in_shell(site, f"{command} --check -vvv")
    assert reports_a_change(checked)
    assert revision(site) == start

    with site.survives(restart=False):
        restored = run_in_shell(site, f"ANSIBLE_VERBOSITY=3 {command}")
    assert reports_a_change(restored)
    assert values(site, "/app/") == {**before, **later}
    assert values(site, "/jobs/") == {}
    assert leaks(site.output + checked + restored, {**SECRETS, key.secret: "the identity"}) == {}

    end = revision(site)
    assert not reports_a_change(run_in_shell(site, command))
    assert revision(site) == end
    assert backups(site) == saved


def test_without_variables_the_history_is_saved_and_undoes_a_deletion_and_an_overwrite(site, key):
    compact(site)
    write(site, {**numbered("/unsaved/"), "/setting": VALUE})
    delete(site, "/unsaved/")
    write(site, {"/setting": f"{VALUE}-by-mistake"})
    saved = backups(site)
    history = site.folder / "etcd-backups/etcd/history"
    assert reports_a_change(play_in_shell(site, "restore_keys", "--check"))
    assert codes(site.failures("restore_keys", backup_recipients="")) == {"recipients_missing"}
    assert not history.exists()

    listing = play_in_shell(site, "restore_keys", "-vvv", backup_keep=1)
    assert sorted(path.suffix for path in history.iterdir() if path.name != ".gitignore") == [".age", ".json"]
    assert (backups(site), str(min(saved)) in listing.split()) == (saved, True)
    (command,) = undo_commands(listing, "restore_revision")
    (search,) = re.findall(r"^ +(ansible-playbook .*--check.*)$", listing, re.MULTILINE)
    output = run_in_shell(site, command)
    assert values(site, "/unsaved/") == numbered("/unsaved/")

    search = search.replace("=KEY", "=/setting")
    mistake = re.findall(r"^ +(\d+) +put +- +/setting$", run_in_shell(site, search), re.MULTILINE)[-1]
    undo = f"-e etcd_cluster_restore_revision={int(mistake) - 1} -e etcd_cluster_accept=keys_differ"
    output += run_in_shell(site, f"{search.replace('--check', '')} {undo}")
    assert values(site, "/setting") == {"/setting": VALUE}

    delete(site, "/unsaved/")
    compact(site)
    (command,) = undo_commands(run_in_shell(site, command, succeeds=False), "backup_identity=FILE")
    output += run_in_shell(site, command.replace("=FILE", f"={key.identity}"))
    assert values(site, "/unsaved/") == numbered("/unsaved/")
    assert leaks(listing + output, {**SECRETS, key.secret: "the identity"}) == {}


def test_special_characters_in_a_name_reach_neither_the_terminal_nor_a_template(site, source):
    neighbor = ODD_PREFIX.replace("*", "matched by a wildcard")
    write(site, numbered(ODD_PREFIX, 20))
    write(site, numbered(neighbor, 1))
    delete(site, ODD_PREFIX)
    listing = play_in_shell(site, "restore", "--check", *source, restore_keys="*", accept="later_writes_exist")
    delete(site, neighbor)
    (command,) = {command for command in undo_commands(listing) if "/odd" in command}
    output = run_in_shell(site, command)
    assert values(site, "/odd") == numbered(ODD_PREFIX, 20)
    assert (listing + output).replace("\n", "").isprintable()


def test_the_backup_of_a_host_is_a_source(site):
    path = site.shell("n2", "ls /var/backups/etcd/*.db | tail -n 1")
    write(site, {"/host/late": VALUE})
    expected = values(site, "/host/")
    delete(site, "/host/")
    listing = play_in_shell(site, "restore_keys", restore_from=path, forget="etcd")
    assert not reports_a_change(listing)
    (command,) = {command for command in undo_commands(listing) if "/host/" in command}
    run_in_shell(site, command)
    assert values(site, "/host/") == expected


@pytest.mark.follows("later_writes_exist")
def test_the_backup_alone_is_refused_if_the_deleted_keys_were_put_since(site, source):
    expected = numbered("/updated/", 10, f"{VALUE}-later")
    write(site, expected)
    delete(site, "/updated/")
    start = revision(site)
    arguments = site.arguments("restore_keys", *source, restore_keys="/updated/*")
    refused = run_in_shell(site, shlex.join(["ansible-playbook", *arguments]), succeeds=False)
    assert ("later_writes_exist" in refused, revision(site)) == (True, start)
    assert leaks(refused, SECRETS) == {}
    (command,) = undo_commands(refused)
    run_in_shell(site, command)
    assert values(site, "/updated/") == expected


@pytest.mark.follows("keys_differ")
def test_a_changed_key_is_overwritten_only_with_consent_and_after_a_backup(site, source, key):
    mistake = f"{VALUE}-by-mistake"
    write(site, {"/config/key0": mistake, "/config/late": VALUE})
    start = revision(site)
    saved = backups(site)
    report = play_in_shell(site, "restore", *source, restore_keys="/config/*")
    assert "/config/key0" in report
    consent = re.search(r"-e etcd_cluster_accept=\w+", report)[0].split()
    refused = site.failure("restore", "--check", *source, restore_keys="/config/key0")
    assert refused["refusal"]["code"] == "keys_differ"
    assert consent[1] in step_of(refused)
    play_in_shell(site, "restore", "--check", *source, *consent, restore_keys="/config/*")
    assert revision(site) == start
    assert backups(site) == saved

    output = play_in_shell(site, "restore", "-vvv", "--diff", *source, *consent, restore_keys="/config/*")
    assert values(site, "/config/") == {**numbered("/config/"), "/config/late": VALUE}
    assert leaks(output, SECRETS) == {}

    (backup,) = backups(site) - saved
    undo = {"restore_from": str(backup), "backup_identity": str(key.identity), "restore_keys": "/config/key0"}
    site.play("restore", *consent, **undo)
    assert values(site, "/config/key0") == {"/config/key0": mistake}


@pytest.mark.parametrize("selection", ["", " ", None, [], [""], "{{ misspelled }}"], ids=repr)
def test_an_empty_selection_is_never_a_whole_restore(site, source, selection):
    start = revision(site)
    assert codes(site.failures("restore", *source, restore_keys=selection, forget="etcd")) == {"invalid_variable"}
    assert revision(site) == start


@pytest.mark.follows("misspelled_variable")
def test_a_misspelled_selection_is_never_a_whole_restore(site, source):
    delete(site, "/typo/")
    refused = site.failures("restore", *source, restore_key="/typo/*", forget="etcd")
    assert codes(refused) == {"misspelled_variable"}
    site.play("restore_keys", *source, restore_keys="/typo/*", forget="etcd", restore_again="1", wipe_stale_data=True)
    assert values(site, "/typo/") == numbered("/typo/")


@pytest.mark.follows("no_keys_selected")
def test_a_prefix_needs_a_wildcard(site, source):
    delete(site, "/selected/")
    start = revision(site)
    refused = site.failure("restore", *source, restore_keys="/selected/", forget="etcd")
    assert refused["refusal"]["code"] == "no_keys_selected"
    assert revision(site) == start
    assert "*" in step_of(refused)
    site.play("restore", *source, restore_keys="/selected/*", forget="etcd")
    assert values(site, "/selected/") == numbered("/selected/")


@pytest.mark.follows("unmatched_pattern")
def test_a_mistyped_pattern_among_several_is_refused(site, source):
    delete(site, "/selected/")
    start = revision(site)
    patterns = ["/selected/*", "/mistyped/*"]
    refused = site.failure("restore_keys", *source, restore_keys=patterns)
    assert (refused["refusal"]["code"], revision(site)) == ("unmatched_pattern", start)
    site.play("restore_keys", *source, *arguments_in(step_of(refused)), restore_keys=patterns)
    assert values(site, "/selected/") == numbered("/selected/")


@pytest.mark.follows("other_cluster_backup")
@pytest.mark.etcd(size=1)
def test_the_backup_of_another_cluster_needs_consent(site, etcd_cluster, tmp_path):
    for name in ("/imported/first", "/imported/second", "/imported/third"):
        etcd_cluster.put(name, VALUE)
    backup = tmp_path / "other.db"
    endpoint = etcd_cluster.live[0].client_url
    subprocess.run([releases.find(None).etcdctl, "--endpoints", endpoint, "snapshot", "save", backup], check=True)
    variables = {"restore_from": str(backup), "restore_keys": ["/imported/first", "*/second"]}
    refused = site.failure("restore", **variables)
    assert refused["refusal"]["code"] == "other_cluster_backup"
    assert values(site, "/imported/") == {}
    site.play("restore", *arguments_in(step_of(refused)), **variables)
    assert values(site, "/imported/") == {"/imported/first": VALUE, "/imported/second": VALUE}


def test_the_first_host_may_be_unreachable(site, source, monkeypatch):
    write(site, {"/minority/late": VALUE})
    expected = values(site, "/minority/")
    delete(site, "/minority/")
    monkeypatch.setitem(site.hostvars, "n1", {**site.hostvars["n1"], **CLOSED_PORT})
    assert undo_commands(play_in_shell(site, "restore_keys", *source))
    variables = {"restore_keys": "/minority/*", "accept": "later_writes_exist"}
    listing = play_in_shell(site, "restore_keys", "--check", *source, **variables)
    (command,) = undo_commands(listing)
    run_in_shell(site, command)
    assert values(site, "/minority/") == expected


def lose_large_keys(site, key, count):
    """Returns the deleted keys, and the variables that restore them. Their values remain in the history."""
    large = numbered("/large/", count, "x" * (QUOTA // 512))
    present = values(site, "/large/")
    write(site, {name: value for name, value in large.items() if name not in present})
    site.play("backup")
    delete(site, "/large/")
    backup = max(backups(site))
    return large, {"restore_from": str(backup), "backup_identity": str(key.identity), "restore_keys": "/large/*"}


def quota_step(site, variables):
    """The next step of the refusal, which must precede the first write."""
    start = revision(site)
    refused = site.failure("restore", **variables)
    assert refused["refusal"]["code"] == "quota_exceeded"
    assert revision(site) == start
    return step_of(refused)


def alarms(site):
    return site.ask(lambda gateway: gateway.call("/maintenance/alarm")).get("alarms", [])


@pytest.mark.follows("quota_exceeded")
def test_a_compaction_makes_room_for_the_keys(site, key):
    large, variables = lose_large_keys(site, key, 170)
    step = quota_step(site, variables)
    arguments = re.search(r"etcdctl (compaction [^,]+)", step)[1]
    site.shell("n1", f"etcdctl.sh --password {PASSWORD} {arguments}")
    site.play("maintain", *arguments_in(step, "maintain"))
    site.play("restore", **variables)
    assert values(site, "/large/") == large
    assert alarms(site) == []


@pytest.mark.follows("quota_exceeded")
def test_the_suggested_quota_has_room_for_the_keys(deployment, key):
    """It comes last, because it restarts the members with another quota."""
    large, variables = lose_large_keys(deployment, key, 270)
    step = quota_step(deployment, variables)
    deployment.variables["settings"]["quota-backend-bytes"] = int(re.search(r"\d{8}", step)[0])
    deployment.play("deploy", backup_before_change=False)
    deployment.play("restore", **variables)
    assert values(deployment, "/large/") == large
    assert alarms(deployment) == []
