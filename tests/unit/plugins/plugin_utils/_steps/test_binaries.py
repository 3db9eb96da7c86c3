# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way of a release archive to a host, through the step that stages another version."""

import pytest

from tests.support.module_results import STAGING as STAGED_ARCHIVE
from tests.support.module_results import error
from tests.support.recorder import Recorder
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import STAGING, upgrading

# The archive must exist, but nothing reads it.
FILE = __file__
URL = "https://mirror.example/etcd.tar.gz"
DIGEST, SUMS = "sha256:00", "sha256:https://mirror.example/SHA256SUMS"
UNPACK, STAGE = "member_binaries", "member_change stage"
CANNOT_STAGE = "Cannot stage the etcd binaries on h1. No member was restarted. "


def state(archive=FILE, checksum=DIGEST):
    return upgrading(install_from="archive", archive=archive, archive_checksum=checksum).context()


@pytest.mark.parametrize(
    ("archive", "checksum", "upload", "urls"),
    [
        pytest.param(FILE, DIGEST, FILE, [], id="file"),
        pytest.param(FILE, SUMS, FILE, [f"file://{STAGED_ARCHIVE}"], id="file with a list of checksums"),
        pytest.param(URL, DIGEST, "", [URL], id="URL"),
    ],
)
def test_an_archive_is_uploaded_or_downloaded_and_then_unpacked_with_its_checksum(archive, checksum, upload, urls):
    step = play("install.stage_version", state(archive, checksum))
    assert step.labels == ["get_url"] * len(urls) + [UNPACK, STAGE]
    assert [call.args for call in step.all("get_url")] == [
        {"url": url, "dest": STAGED_ARCHIVE, "checksum": checksum} for url in urls
    ]
    (unpack,) = step.all(UNPACK)
    assert (unpack.upload, unpack.args["archive"], unpack.args["checksum"]) == (upload, STAGED_ARCHIVE, checksum)
    assert [staging.is_open for staging in step.stagings] == [False]


def test_a_missing_archive_is_named(tmp_path):
    step = play("install.stage_version", state(str(tmp_path / "etcd.tar.gz")))
    assert (step.outcome, step.calls) == ("failed", [])
    assert step.result["msg"].startswith(CANNOT_STAGE)
    assert f"there is no file {tmp_path}/etcd.tar.gz on the controller" in step.result["msg"]


@pytest.mark.parametrize("failing", ["get_url", UNPACK])
def test_a_failure_names_its_cause_and_leaves_no_archive(failing):
    step = play("install.stage_version", state(URL), **{failing: error("damaged")})
    assert (step.labels[-1], step.result["msg"]) == (failing, f"{CANNOT_STAGE}damaged")
    assert [staging.is_open for staging in step.stagings] == [False]


def test_check_mode_shows_the_binaries_without_a_transfer():
    answers = {STAGE: {"changed": False}}
    step = Recorder(state()._variables, answers, check_mode=True).run("install.stage_version")
    assert (step.stagings, step.all(UNPACK), step.result["changed"]) == ([], [], True)
    assert step.result["diff"]["after"] == f"the binaries of the archive in {STAGING}\n"
