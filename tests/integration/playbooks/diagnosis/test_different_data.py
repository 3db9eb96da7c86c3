# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One value rots on the leader. The members verify their data when they start."""

import pytest

from tests.integration.playbooks import incidents
from tests.integration.playbooks.deployment import NAMES
from tests.integration.playbooks.incidents import (
    assert_intact,
    change_value,
    fails_after,
    follow,
    write_keys,
)
from tests.support.findings import cause_in, failures_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

# A new member gets the leader's database instead of its log.
SETTINGS = {"experimental-initial-corrupt-check": True, "snapshot-count": 10, "snapshot-catchup-entries": 5}
RIGHT = "right-value"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with incidents.site_with_keys(tmp_path_factory.mktemp("different"), **SETTINGS) as made:
        yield made


@pytest.fixture
def new_site(tmp_path):
    """A cluster in which no member has been rebuilt, so that each is an independent copy."""
    with incidents.site_with_keys(tmp_path, **SETTINGS) as made:
        yield made


def rot_on_the_leader(site, key):
    """Returns the leader and the followers."""
    site.ask(lambda gateway: gateway.put(key, f"{RIGHT}-{key}"))
    write_keys(site)
    leader_id = site.ask(lambda gateway: gateway.status(30))["leader"]
    leader = next(one["name"] for one in site.cluster.member_list() if one["ID"] == leader_id)
    site.shell(leader, change_value(f"{RIGHT}-{key}", "wrong"))
    return leader, *(name for name in NAMES if name != leader)


def have_the_right_value(site, key):
    assert_intact(site)
    return {one.name for one in site.cluster.live if one.gateway.range(key)[1][key][0] == f"{RIGHT}-{key}"}


def set_aside(site):
    found = site.on_all("find /var/lib/etcd/data -maxdepth 1 -name 'member-before-wipe-*' -print -exec rm -r {} +")
    return [name for name, paths in found.items() if paths]


def test_a_wrong_leader_that_has_raised_the_alarm_for_the_others_is_rebuilt(new_site):
    leader, *followers = rot_on_the_leader(new_site, "alarm")
    for member in new_site.cluster.member_list():
        if member["name"] in followers:
            alarm = {"action": "ACTIVATE", "memberID": member["ID"], "alarm": "CORRUPT"}
            new_site.ask(lambda gateway, alarm=alarm: gateway.call("/maintenance/alarm", alarm))
    cause = failures_in(new_site.run("status"))[0]
    assert (cause["code"], cause["member"]) == ("data_differs", leader)
    assert follow(new_site, cause) == ["remove", "maintain", "replace"]
    assert have_the_right_value(new_site, "alarm") == set(NAMES)
    assert set_aside(new_site) == [leader]


def test_an_intact_member_that_cannot_start_is_not_rebuilt(site):
    leader, follower, _other = rot_on_the_leader(site, "first")
    site.shell(follower, fails_after("true"))
    cause, held, *_effects = failures_in(site.run("status"))
    assert [(one["code"], one["member"]) for one in (cause, held)] == [
        ("data_differs", leader),
        ("corruption_check_failed", follower),
    ]
    assert (follow(site, held), follow(site, cause)) == ([], ["systemctl", "systemctl", "replace"])
    assert have_the_right_value(site, "first") == set(NAMES)
    assert set_aside(site) == [leader]


def test_a_member_that_was_rebuilt_from_the_wrong_one_is_no_witness(site):
    _leader, follower, other = rot_on_the_leader(site, "second")
    assert site.failures("replace", member=follower) == []
    assert (have_the_right_value(site, "second"), set_aside(site)) == ({other}, [follower])
    assert follow(site, cause_in(site.run("check"), "data_differs")) == []

    # The repair in docs/guides/troubleshooting.md.
    revision = site.ask(lambda gateway: gateway.put("second", f"{RIGHT}-second"))
    site.ask(lambda gateway: gateway.call("/kv/compaction", {"revision": revision, "physical": True}, 30))
    write_keys(site)
    assert have_the_right_value(site, "second") == set(NAMES)
    assert site.failures("check") == []
