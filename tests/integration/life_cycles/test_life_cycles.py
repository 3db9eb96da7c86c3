# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated life cycles, and known sequences. QUORUM_ETCD_SEED selects both."""

import argparse
import os

import pytest

from etcd_testbed.docker.preflight import engine_for_labs
from tests.robustness.life_cycle import search
from tests.support.sampling import FULL, SEED
from tests.support.tested_releases import ETCD_3_6, ETCD_3_7
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.several_releases, pytest.mark.timeout(3600)]

SEQUENCES = (
    "uninstall wipe=true; backup; restore backup=0; add_host host=n4; repair",
    "set_password_by_hand host=n1; repair; disable_authentication host=n1; add_host host=n5; repair",
    "lose_majority survivor=n1; repair; return_hosts rejoin=true; repair",
    "toggle_corruption_check; deploy; change_value host=n1 restart=n2; repair; change_value host=n3; repair",
    (
        f"start version={ETCD_3_6}; toggle_encryption; restore backup=0; backup; change_password; deploy; "
        f"upgrade to={ETCD_3_7}; undo backup=2 kill=12; resume"
    ),
    (
        "toggle_encryption; deploy; lose_recipients how=blank; backup; deploy; repair; "
        "lose_recipients how=missing; backup; repair; toggle_encryption; deploy; backup"
    ),
    "fill_and_shrink mib=24; set_quota mib=16; undo backup=0",
    (
        "restore_keys backup=new differing=overwrite kill=1; restore backup=0; restore_old_keys backup=1; "
        "backup; lose_host host=n1; restore_keys backup=-1"
    ),
)


def test_no_property_is_violated():
    """One search runs them all, so that they share the cores."""
    runs, steps = (2, 15) if os.environ.get(FULL) else (1, 8)
    generated = [f"--runs={runs}", f"--steps={steps}", f"--seed={runs * int(os.environ.get(SEED, '0'))}"]
    replays = [f"--replay={one}" for one in sample(SEQUENCES)]
    engine_for_labs([])
    parser = argparse.ArgumentParser()
    search.add_arguments(parser)
    assert search.run(parser.parse_args(["--workers=3", *generated, *replays])) == 0
