# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Host facts: files, certificates and processes with outdated settings."""

from __future__ import annotations

import contextlib
import datetime
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.file_facts import (
    CertificateSpec,
    certificate_due,
    checksum,
    expiring,
    is_usable,
    text_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.programs import binary_version
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import (
    DataPaths,
    configured_data_paths,
    find_service,
    marker_variables,
    outdated,
    process_data_paths,
    read_environment_file,
    read_proc,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.system_facts import (
    has_group,
    has_user,
    packages_not_held,
)

NOW = datetime.datetime(2026, 6, 1, tzinfo=datetime.timezone.utc)


def test_missing_or_invalid_certificate_is_due(tmp_path):
    (tmp_path / "text").write_text("no certificate")
    assert certificate_due(str(tmp_path / "nothing"), CertificateSpec(), time.time()) == "it does not exist"
    assert (
        certificate_due(str(tmp_path / "text"), CertificateSpec(), time.time())
        == "it contains no certificate in PEM format"
    )


def due(certificate, **wanted):
    return certificate_due(str(certificate), CertificateSpec(**wanted), NOW.timestamp())


def test_certificate_is_due_after_a_ca_change(tmp_path):
    ours, other = trustme.CA(), trustme.CA()
    (tmp_path / "leaf").write_bytes(
        ours.issue_cert("n1", not_after=NOW + datetime.timedelta(days=100)).cert_chain_pems[0].bytes()
    )
    assert due(tmp_path / "leaf", ca=ours.cert_pem.bytes().decode()) == ""
    assert due(tmp_path / "leaf", ca=other.cert_pem.bytes().decode()) == "the CA that signed it has been replaced"
    assert (
        due(tmp_path / "leaf", ca="text") == "the signing CA cannot be read: it contains no certificate in PEM format"
    )


def test_supplied_certificate_is_due_only_if_the_files_differ(tmp_path):
    """Expiry is ignored, because the user renews supplied certificates."""
    (tmp_path / "crt").write_text("the certificate")
    (tmp_path / "key").write_text("the key")
    mine = {"key": str(tmp_path / "key"), "given": "the certificate", "given_key": checksum(str(tmp_path / "key"))}
    assert due(tmp_path / "crt", **mine) == ""
    assert due(tmp_path / "crt", **{**mine, "given": "another"}) == "a different certificate was provided"
    assert due(tmp_path / "crt", **{**mine, "given_key": "another"}) == "a different key was provided"
    assert due(tmp_path / "none", **mine) == "a different certificate was provided"


def test_a_certificate_is_due_without_its_own_key(tmp_path):
    """This happens if a run is killed between writing the two files."""
    one, other = (trustme.CA().issue_cert("n1", not_after=NOW + datetime.timedelta(days=100)) for _ in range(2))
    (tmp_path / "leaf").write_bytes(one.cert_chain_pems[0].bytes())
    (tmp_path / "key").write_bytes(one.private_key_pem.bytes())
    assert due(tmp_path / "leaf", key=str(tmp_path / "key")) == ""
    (tmp_path / "key").write_bytes(other.private_key_pem.bytes())
    assert due(tmp_path / "leaf", key=str(tmp_path / "key")) == f"{tmp_path}/key is not its key"
    (tmp_path / "key").unlink()
    assert due(tmp_path / "leaf", key=str(tmp_path / "key")) == f"{tmp_path}/key is not its key"


def test_reading_text_tolerates_invalid_utf8_and_missing_files(tmp_path):
    (tmp_path / "file").write_bytes(b"caf\xc3\xa9\n\xff")
    assert text_of(str(tmp_path / "file")) == "café\n"
    assert text_of(str(tmp_path / "nothing")) is None


def test_checksum_matches_sha256sum(tmp_path):
    (tmp_path / "file").write_bytes(b"etcd")
    output = subprocess.run(["sha256sum", tmp_path / "file"], capture_output=True, text=True, check=True).stdout
    assert checksum(str(tmp_path / "file")) == output.split()[0]
    assert checksum(str(tmp_path / "nothing")) is None


SETTINGS = {
    "ETCD_NAME": "n1",
    "ETCD_QUOTA_BACKEND_BYTES": "1",
    "ETCD_INITIAL_CLUSTER_STATE": "new",
    "QUORUM_ETCD_UNIT": "abc",
}


@pytest.fixture
def process(tmp_path):
    """A process with a replaceable binary and SETTINGS in its environment."""
    program = tmp_path / "etcd"
    shutil.copy(shutil.which("sleep"), program)
    with subprocess.Popen([program, "60"], env={**SETTINGS, "HOME": "/"}) as running:
        # The kernel shows the new binary a moment before its environment.
        while (
            os.readlink(f"/proc/{running.pid}/exe") != str(program)
            or not Path(f"/proc/{running.pid}/environ").read_bytes()
        ):
            time.sleep(0.01)
        yield running
        running.kill()


@pytest.mark.parametrize(
    ("wanted", "names"),
    [
        ({}, []),
        ({"ETCD_QUOTA_BACKEND_BYTES": "2"}, ["ETCD_QUOTA_BACKEND_BYTES"]),
        ({"ETCD_QUOTA_BACKEND_BYTES": None}, ["ETCD_QUOTA_BACKEND_BYTES"]),
        ({"ETCD_SNAPSHOT_COUNT": "5"}, ["ETCD_SNAPSHOT_COUNT"]),
        ({"QUORUM_ETCD_UNIT": "def"}, ["QUORUM_ETCD_UNIT"]),
        ({"ETCD_INITIAL_CLUSTER_STATE": "existing"}, []),
    ],
)
def test_process_is_outdated_if_its_environment_differs(process, wanted, names):
    assert (
        outdated(process.pid, {name: value for name, value in {**SETTINGS, **wanted}.items() if value is not None})
        == names
    )


def test_process_is_outdated_if_its_binary_was_replaced(process, tmp_path):
    shutil.copy(sys.executable, tmp_path / "new")
    os.replace(tmp_path / "new", tmp_path / "etcd")
    assert outdated(process.pid, SETTINGS) == ["etcd"]


def test_markers_are_read_from_the_process_environment(process):
    assert marker_variables(process.pid) == {"QUORUM_ETCD_UNIT": "abc"}


@pytest.mark.parametrize("error", [PermissionError, ProcessLookupError])
def test_exiting_process_counts_as_exited_whatever_the_kernel_reports(process, error):
    def read():
        raise error

    with pytest.raises(error):
        read_proc(process.pid, read)
    process.kill()
    os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
    with pytest.raises(FileNotFoundError):
        read_proc(process.pid, read)
    assert (marker_variables(process.pid), process_data_paths(process.pid)) == ({}, DataPaths())


@pytest.mark.parametrize(("then", "is_readable"), [("sleep 0.1; exec sleep 60", True), ("read line", False)])
def test_process_that_systemd_is_starting_is_read_after_it_executes_its_program(then, is_readable):
    script = f"printf '(etcd)' > /proc/self/comm; echo; read line; {then}"
    with subprocess.Popen(["sh", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as starting:
        starting.stdout.readline()
        signals = iter([b"\n"])

        def read():
            name = Path(f"/proc/{starting.pid}/comm").read_text()
            starting.stdin.write(next(signals, b""))
            if name == "(etcd)\n":
                raise PermissionError
            return name

        try:
            with contextlib.nullcontext() if is_readable else pytest.raises(PermissionError):
                assert read_proc(starting.pid, read) == "sleep\n"
        finally:
            starting.kill()


def test_exited_process_is_not_outdated():
    with subprocess.Popen(["true"]) as ended:
        ended.wait()
    assert outdated(ended.pid, {"ETCD_NAME": "n1"}) == []
    assert marker_variables(ended.pid) == {}
    assert process_data_paths(ended.pid) == DataPaths()


DATA_AND_LOG = {"ETCD_DATA_DIR": "/srv/etcd/", "ETCD_WAL_DIR": "/srv//log"}


@pytest.mark.parametrize(
    ("settings", "places"),
    [
        ({}, DataPaths()),
        ({"ETCD_DATA_DIR": "/srv/etcd/"}, DataPaths("/srv/etcd", "/srv/etcd/member/wal")),
        (DATA_AND_LOG, DataPaths("/srv/etcd", "/srv/log")),
        ({"ETCD_WAL_DIR": "/srv/log"}, DataPaths("", "/srv/log")),
    ],
)
def test_directories_are_derived_from_settings(settings, places):
    assert configured_data_paths(settings) == places


@pytest.mark.parametrize(
    ("flags", "places"),
    [
        ([], DataPaths("/srv/etcd", "/srv/log")),
        (["--name", "data-dir"], DataPaths("/srv/etcd", "/srv/log")),
        (["--wal-dir", "/other/log"], DataPaths("/srv/etcd", "/other/log")),
        (["-data-dir=/other", "--wal-dir="], DataPaths("/other", "/other/member/wal")),
    ],
)
def test_directory_flags_override_the_process_environment(flags, places):
    sleeping = [sys.executable, "-c", "print(flush=True); import time; time.sleep(60)", *flags]
    with subprocess.Popen(sleeping, env=DATA_AND_LOG, stdout=subprocess.PIPE) as running:
        running.stdout.readline()
        assert process_data_paths(running.pid) == places
        running.kill()


def test_environment_file_is_parsed_like_systemd(tmp_path):
    (tmp_path / "first_start.env").write_text(
        '# for the first start\nETCD_INITIAL_CLUSTER="n1=http://a:2380,n2=http://b:2380"\n\nETCD_INITIAL_CLUSTER_STATE=new\n'
    )
    assert read_environment_file(str(tmp_path / "first_start.env")) == {
        "ETCD_INITIAL_CLUSTER": "n1=http://a:2380,n2=http://b:2380",
        "ETCD_INITIAL_CLUSTER_STATE": "new",
    }
    assert read_environment_file(str(tmp_path / "nothing")) == {}


def answering(code, output):
    return lambda command: (code, output, "")


def test_unit_properties_are_parsed():
    found = find_service(
        answering(0, "LoadState=loaded\nActiveState=activating\nUnitFileState=enabled\nMainPID=17\n"), "etcd"
    )
    assert (found.is_known, found.is_enabled, found.state, found.pid) == (True, True, "activating", 17)
    assert not found.needs_reload
    assert not find_service(
        answering(0, "LoadState=not-found\nActiveState=inactive\nUnitFileState=\nMainPID=0\n"), "etcd"
    ).is_known


def test_changed_unit_file_needs_a_reload():
    """This happens if a run is killed between writing the unit and reloading systemd."""
    shown = {"LoadState": "loaded", "ActiveState": "active", "MainPID": "17", "NeedDaemonReload": "yes"}

    def systemctl(command):
        _program, _show, properties, _unit = command
        asked = properties.split("=", 1)[1].split(",")
        return 0, "".join(f"{name}={value}\n" for name, value in shown.items() if name in asked), ""

    assert find_service(systemctl, "etcd").needs_reload


def test_without_systemd_there_is_no_service():
    assert find_service(answering(127, ""), "etcd").pid == 0


def test_user_and_group_lookup():
    assert has_user("root")
    assert has_group("root")
    assert not has_user("nobody-is-called-so")
    assert not has_group("nobody-is-called-so")


STATES = {"etcd-server": "install installed", "etcd-client": "hold installed", "etcd-docs": "deinstall config-files"}


def dpkg_query(command):
    """Like dpkg-query, lists the known packages and fails if any is unknown."""
    asked = command[3:]
    known = [f"{name} {STATES[name]}\n" for name in asked if name in STATES]
    return 0 if len(known) == len(asked) else 1, "".join(known), ""


@pytest.mark.parametrize(
    ("packages", "expected"),
    [
        ([], []),
        (["etcd-client"], []),
        (["etcd-server", "etcd-client"], ["etcd-server"]),
        (["etcd-server=3.5.16*", "etcd-client=3.5.16*"], ["etcd-server"]),
        (["etcd-server/trixie", "unknown", "etcd-docs"], ["etcd-server"]),
    ],
)
def test_installed_packages_without_a_hold_are_listed(packages, expected):
    assert packages_not_held(dpkg_query, packages) == expected


def test_without_dpkg_no_package_can_be_held():
    assert packages_not_held(answering(127, ""), ["etcd"]) == []


@pytest.mark.parametrize(
    ("code", "output", "release"),
    [
        (0, "etcd Version: 3.5.16\nGit SHA: Not provided\n", "3.5.16"),
        (127, "", ""),
        (0, "something else", ""),
        (0, "etcd Version:", ""),
    ],
)
def test_version_is_parsed_from_the_binary_output(code, output, release):
    assert binary_version(answering(code, output), "etcd") == release


def test_the_certificates_in_a_bundle_that_expire_are_found(tmp_path):
    """Long-lived certificates and invalid files are omitted."""
    ca = trustme.CA()
    soon = ca.issue_cert("n1", not_after=NOW + datetime.timedelta(days=5, hours=1)).cert_chain_pems[0].bytes()
    (tmp_path / "both.crt").write_bytes(soon + ca.cert_pem.bytes())
    (tmp_path / "text").write_text("no certificate")
    found = expiring("n1", str(tmp_path / "both.crt"), 30, NOW.timestamp())
    assert [(one.host, one.file, one.days, one.is_ca) for one in found] == [("n1", "both.crt", 5, False)]
    assert [one.is_ca for one in expiring("n1", str(tmp_path / "both.crt"), 400_000, NOW.timestamp())] == [False, True]
    assert expiring("n1", str(tmp_path / "text"), 30, 0) == expiring("n1", str(tmp_path / "nothing"), 30, 0) == []


def test_etcd_cannot_serve_with_a_certificate_that_has_expired_or_without_its_key(tmp_path):
    for name in ("ours", "other"):
        leaf = trustme.CA().issue_cert(name, not_after=NOW)
        leaf.cert_chain_pems[0].write_to_path(tmp_path / f"{name}.crt")
        leaf.private_key_pem.write_to_path(tmp_path / f"{name}.key")
    (tmp_path / "text").write_text("no certificate")
    ours = str(tmp_path / "ours.crt"), str(tmp_path / "ours.key")
    before, after = NOW.timestamp() - 1, NOW.timestamp() + 1
    assert is_usable(*ours, before)
    assert not is_usable(*ours, after)
    for pair in (("ours.crt", "other.key"), ("nothing", "ours.key"), ("text", "ours.key"), ("ours.crt", "no")):
        assert not is_usable(*(str(tmp_path / name) for name in pair), before)


def test_escapes_in_an_environment_file_are_undone(tmp_path):
    (tmp_path / "env").write_text(r'A="x\\y \"z\""')
    assert read_environment_file(str(tmp_path / "env")) == {"A": r'x\y "z"'}
