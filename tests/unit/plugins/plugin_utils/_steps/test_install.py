# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The account, the directories and the binaries of a member."""

import contextlib
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.sizes import size_text
from ansible_collections.quorum.etcd.plugins.module_utils._functions.release_archive import PARTIAL_SUFFIX
from ansible_collections.quorum.etcd.plugins.plugin_utils import _step

from tests.support.module_results import error, output
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import RENEWAL, play
from tests.unit.plugins.plugin_utils._steps.states import STAGING, upgrading

# The archive must exist, but nothing reads it.
ARCHIVE = {"install_from": "archive", "archive": __file__, "archive_checksum": "sha256:00"}
STAGE = "member_change stage"


def on_new_host(**options):
    run = Run(**options)
    run.make_new()
    return run


@pytest.mark.parametrize(("source", "labels"), [("archive", ["release_archive"]), ("package", [])])
def test_a_release_is_downloaded_once_on_the_controller(source, labels):
    step = play("install.download", upgrading(install_from=source).context())
    assert [(call.label, call.host) for call in step.calls] == [(label, "localhost") for label in labels]


@pytest.mark.parametrize(
    ("given", "passed"),
    [
        ("files/etcd", "{cwd}/files/etcd"),
        ("~/etcd", "{home}/etcd"),
        ("https://mirror.example/etcd", "https://mirror.example/etcd"),
    ],
)
def test_a_download_gets_absolute_paths_because_it_runs_in_another_directory(given, passed):
    run = upgrading(install_from="archive", mirror=given, archive_checksum=f"sha256:{given}", download_dir="cache")
    args = play("install.download", run.context()).args("release_archive")
    passed = passed.format(cwd=Path.cwd(), home=Path.home())
    assert (args["mirror"], args["checksum"], args["dest"]) == (passed, f"sha256:{passed}", str(Path.cwd() / "cache"))


def test_a_download_gets_a_digest_unchanged():
    state = upgrading(install_from="archive", archive_checksum="sha256:00").context()
    assert play("install.download", state).args("release_archive")["checksum"] == "sha256:00"


def test_the_progress_of_a_download_counts_only_unfinished_files(tmp_path, monkeypatch):
    (tmp_path / f".etcd{PARTIAL_SUFFIX}").write_bytes(bytes(2048))
    (tmp_path / "finished.tar.gz").write_bytes(bytes(4096))
    lines = set()
    monkeypatch.setattr(_step, "progress", lambda describe: contextlib.nullcontext(lines.add(describe())))
    play("install.download", upgrading(install_from="archive", download_dir=str(tmp_path)).context())
    assert lines == {f"Downloading etcd 3.7.3: {size_text(2048)}"}


@pytest.mark.parametrize(
    ("options", "first", "outcome"),
    [
        ({}, ["host_files", "setup"], "ok"),
        (ARCHIVE, ["member_binaries", "host_info"], "ok"),
        ({"install_from": "present"}, [], "binary_unavailable"),
        ({**ARCHIVE, "settings": {"no-such-flag": 1}}, ["member_binaries", "host_info"], "invalid_variable"),
    ],
)
def test_a_new_host_gets_its_binaries_and_is_checked_against_their_version(options, first, outcome):
    step = play("install.host", on_new_host(**options).context(), host_info={"version": "3.6.16"})
    assert (step.labels[:2], step.outcome) == (first, outcome)


def test_a_setting_that_the_new_binary_has_deprecated_causes_a_warning():
    state = on_new_host(**ARCHIVE, settings={"max-snapshots": 2}).context()
    step = play("install.host", state, host_info={"version": "3.6.16"})
    assert (step.outcome, len(step.warnings)) == ("ok", 1)


def test_installation_for_a_replay_does_not_mark_the_host_as_new():
    state = on_new_host(**ARCHIVE).context()
    step = play("install.host", state, {"with_directories": False}, host_info={"version": "3.6.16"})
    assert step.args("member_binaries").get("host_files", {}).keys() <= {"account"}


def test_a_host_without_data_is_marked_as_new():
    run = on_new_host()
    run.observed().update(version="3.6.16", skipped=True)
    step = play("install.host", run.context())
    assert (step.outcome, step.args("host_files")["files"][0]["path"]) == ("ok", "/etc/etcd/unfinished")


@pytest.mark.parametrize(("version", "outcome"), [("3.6.9", "ok"), (None, "binary_unavailable")])
def test_installed_package_must_have_a_working_binary(version, outcome):
    run = Run()
    run.observed()["version"] = None
    assert play("install.host", run.context(), host_info={"version": version}).outcome == outcome


@pytest.mark.parametrize(("unheld", "holds"), [(["kv"], ["host_packages", "apt-mark hold", "host_packages"]), ([], [])])
def test_an_interrupted_installation_is_finished(unheld, holds):
    run = Run()
    run.observed()["system"]["not_held"], run.observed()["access"][STAGING] = unheld, "root:root 0700"
    step = play("install.host", run.context(), host_packages=[{"not_held": unheld}, {}])
    assert step.labels == [*holds, "host_cleanup"]


def test_new_binaries_are_only_staged_and_the_release_knows_where():
    run = upgrading(**ARCHIVE)
    run.observed()["access"][STAGING] = "root:root 0700"
    step = play("install.stage_version", run.context(), seconds=100)
    assert step.labels == ["host_cleanup", "member_binaries", STAGE, RENEWAL]
    assert ("dest" in step.args("member_binaries"), step.leases["h1"].staging_dir) == (False, STAGING)
    assert [one["path"] for one in step.args(STAGE)["renames"]] == ["/usr/bin/etcdctl", "/usr/bin/etcd"]


@pytest.mark.parametrize(("version", "outcome"), [("3.7.3", "ok"), ("3.6.16", "binary_unavailable")])
def test_a_binary_that_the_user_provides_must_have_the_target_version(version, outcome):
    state = upgrading(install_from="present").context()
    assert play("install.stage_version", state, host_info={"version": version}).outcome == outcome


def test_packages_are_installed_if_a_run_was_killed_after_the_restart():
    step = play("install.stage_version", Run("upgrade", upgrade_to="3.6.16").context())
    assert (len(step.all("apt")), step.all(STAGE)) == (1, [])


@pytest.mark.parametrize(("space", "is_named"), [({"free": 1024}, True), (error("path_unusable"), False)])
def test_a_failed_download_is_deleted_and_names_the_free_space(space, is_named):
    full = output(rc=100, stderr="No space left on device")
    step = play("install.stage_version", upgrading().context(), probes=space, **{"apt-get": full})
    assert (step.outcome, step.labels[-2], step.all(STAGE)) == ("binary_unavailable", "host_cleanup", [])
    assert ("/usr/bin has" in step.result["msg"]) == is_named
