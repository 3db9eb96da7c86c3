# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The default cluster of this directory. Each file gets its own, which must be intact after every test."""

import pytest

from tests.integration.playbooks import incidents


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with incidents.site_with_keys(tmp_path_factory.mktemp("diagnosis")) as made:
        yield made


@pytest.fixture
def site(shared):
    yield shared
    incidents.assert_intact(shared)
