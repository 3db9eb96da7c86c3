# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_ca_extend, from its options to the CA certificate. It is valid for 30 more days."""

import pytest

from tests.support.trees import read_tree
from tests.unit.plugins.module_utils._functions.test_ca_files import PASSPHRASE, create_ca, days_left
from tests.unit.plugins.module_utils._module.host_tasks import mode_of, run_task
from tests.unit.plugins.module_utils._operations.tls.test_expired_files import load


def extend(root, **options):
    return run_task("etcd_ca_extend", path=root / "ca.crt", **{"expires_within_days": 31, **options})


def certificate_in(root):
    return load((root / "ca.crt").read_text())


@pytest.mark.option("path", "days")
def test_only_the_validity_changes(tmp_path):
    create_ca(tmp_path)
    (tmp_path / "ca.crt").chmod(0o640)
    old = certificate_in(tmp_path)
    assert [extend(tmp_path, days=100).changed for _run in range(2)] == [True, False]
    new = certificate_in(tmp_path)
    assert days_left(new) == pytest.approx(100, abs=0.01)
    assert (new.subject, new.public_key(), mode_of(tmp_path / "ca.crt")) == (old.subject, old.public_key(), 0o640)


@pytest.mark.option("expires_within_days", "check_mode")
@pytest.mark.parametrize(("options", "changed"), [({"expires_within_days": 29}, False), ({"check_mode": True}, True)])
def test_nothing_is_written_before_it_is_due_or_in_check_mode(tmp_path, options, changed):
    create_ca(tmp_path)
    before = read_tree(tmp_path)
    assert (extend(tmp_path, **options).changed, read_tree(tmp_path)) == (changed, before)


def test_extension_that_would_be_due_again_fails(tmp_path):
    create_ca(tmp_path)
    assert not extend(tmp_path, days=31).ok


@pytest.mark.option("passphrase", "key_content")
def test_given_key_is_decrypted_with_the_passphrase(tmp_path):
    create_ca(tmp_path, passphrase=PASSPHRASE)
    key_content = (tmp_path / "ca.key").read_text()
    (tmp_path / "ca.key").unlink()
    assert not extend(tmp_path, key_content=key_content).ok
    assert not extend(tmp_path, passphrase=PASSPHRASE).ok
    assert extend(tmp_path, key_content=key_content, passphrase=PASSPHRASE).changed


def test_linked_certificate_is_replaced_at_its_target(tmp_path):
    create_ca(tmp_path)
    link = tmp_path / "ca.crt"
    link.symlink_to(link.rename(tmp_path / "shared.crt"))
    assert extend(tmp_path).changed
    assert link.is_symlink()
