# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The groups of deletions that a plan lists, among routine traffic."""

from __future__ import annotations

import itertools
import random

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys import window
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.accidents import Accidents, SelectedWrites
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.existing import KeySample, Recent
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Pattern, Selection
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.writes import Write

from tests.support.kubernetes_objects import LEASE

NAMESPACE = "/registry/namespaces/shop"
SHOP = [NAMESPACE, "/registry/*/shop/*"]
CONTENTS = [
    "/registry/deployments/shop/web",
    "/registry/services/specs/shop/web",
    "/registry/example.com/widgets/shop/one",
    *(f"/registry/secrets/shop/{number}" for number in range(20)),
]


class Log:
    """The writes after a backup with these keys. `entry` is the index of the last one."""

    def __init__(self, keys=(), scale=1, **options):
        sample = KeySample(scale=scale)
        for key in keys:
            sample.put(key.encode())
        selected = sorted(filter(Selection(options.get("selection", ())).matches, map(str.encode, keys)))
        self.entry = 100
        self._accidents = Accidents(sample, selected=KeySample(selected), **options)
        self._numbers = itertools.count()

    def put(self, *keys, **fields):
        for key in keys:
            self.entry += 1
            self._accidents.add(Write(self.entry, "app", key.encode(), is_put=True, **fields))

    def delete(self, *keys, end="", user="app"):
        for key in keys:
            self.entry += 1
            self._accidents.add(Write(self.entry, user, key.encode(), end.encode()))

    def work(self, prefix, jobs, backlog=0):
        """Runs a queue, whose keys are deleted after `backlog` newer ones were created."""
        for number in itertools.islice(self._numbers, jobs):
            self.put(f"{prefix}job{number}")
            self.delete(f"{prefix}job{number - backlog}")

    def finish(self):
        return self._accidents.finish()

    def groups(self):
        return [(group["patterns"], group["key_count"], group["until"]) for group in self.finish()[0]]


def named(template, count):
    return [template.format(number) for number in range(count)]


@pytest.mark.parametrize("scale", [1, 8])
@pytest.mark.parametrize("backlog", [0, 5])
@pytest.mark.parametrize("queue", ["/jobs/", "/app/jobs/"])
@pytest.mark.parametrize(
    ("template", "pattern"),
    [
        ("/app/config/{}", "/app/config/*"),
        ("/app/users/{}/profile", "/app/users/*"),
        ("user:{}:name", "user:*"),
        ("order-{}", "order-*"),
    ],
)
def test_single_deletions_stand_out_among_many_more_routine_ones(template, pattern, queue, backlog, scale):
    keys = named(template, 100)
    log = Log(keys[:50], scale)
    log.work(queue, 100, backlog)
    log.put(*keys[50:])
    log.work(queue, 10, backlog)
    until = log.entry
    for key in keys:
        log.delete(key)
        log.work(queue, 2, backlog)
    log.work(queue, 100, backlog)
    assert log.groups()[0] == ([pattern], 100, until)


@pytest.mark.parametrize("seed", range(20))
def test_the_first_group_restores_every_key_beside_a_queue_with_the_same_prefix(seed):
    draw = random.Random(seed)
    keys = named("/app/{}", 60)
    backlog = draw.choice([0, 1, 4])
    log = Log(keys[:40])
    log.work("/app/", 30, backlog)
    log.put(*keys[40:])
    earliest = log.entry
    log.work("/app/", draw.randrange(3), backlog)
    latest = log.entry
    draw.shuffle(keys)
    for key in keys:
        log.delete(key)
        log.work("/app/", draw.randrange(3), backlog)
    patterns, _count, until = log.groups()[0]
    assert patterns == ["/app/*"]
    assert earliest <= until <= latest


@pytest.mark.parametrize("older", [1, 5, 40])
@pytest.mark.parametrize("newer", [5, 40])
def test_an_earlier_deletion_does_not_split_an_accident_with_older_and_newer_keys(older, newer):
    keys = named("/app/{}", older + newer)
    log = Log(["/app/intended", *keys[:older]])
    log.delete("/app/intended")
    log.put(*keys[older:])
    until = log.entry
    log.delete(*keys)
    assert log.groups()[0] == (["/app/*"], len(keys), until)


@pytest.mark.parametrize("earlier", [1, 300])
def test_a_burst_is_separated_from_slow_deletions_with_the_same_prefix(earlier):
    keys = named("/app/{}", earlier + 100)
    log = Log(keys)
    for key in keys[:earlier]:
        log.delete(key)
        log.entry += 50
    until = log.entry
    log.delete(*keys[earlier:])
    assert log.groups()[0] == (["/app/*"], 100, until)


@pytest.mark.parametrize("routine", [0, 480, 995])
def test_an_accident_is_one_group_wherever_a_window_ends(routine, monkeypatch):
    monkeypatch.setattr(window, "_MAX_DELETIONS", 1000)
    keys = named("/app/{}", 2500)
    log = Log(keys)
    log.work("/app/", routine)
    log.entry += 50
    until = log.entry
    log.delete(*keys)
    log.work("/app/", 1200)
    assert log.groups()[0] == (["/app/*"], 2500, until)


@pytest.mark.parametrize("batch", [1, 5, 10, 25])
def test_pauses_between_batches_do_not_split_an_accident(batch):
    keys = named("/app/{}", 100)
    log = Log(keys)
    for start in range(0, 100, batch):
        log.delete(*keys[start : start + batch])
        log.entry += 300
    assert log.groups() == [(["/app/*"], 100, 100)]


def test_a_group_at_the_end_of_a_window_outlasts_later_ones():
    keys = named("/app/{}", 1000)
    log = Log(keys)
    log.delete(*keys)
    for _run in range(5):
        log.put(*keys[:100])
        log.delete(*keys[:100])
    assert log.groups()[0] == (["/app/*"], pytest.approx(1000, abs=10), 100)


def test_a_lock_is_listed_with_its_latest_deletions():
    log = Log()
    for _run in range(5):
        log.put("/lock")
        log.delete("/lock")
    assert log.groups() == [(["/lock"], 1, until) for until in (109, 107, 105)]


def test_a_long_queue_forms_no_group_beyond_its_backlog():
    log = Log()
    log.work("/jobs/", 4000, backlog=600)
    assert max(count for _patterns, count, _until in log.groups()) <= 601


def test_users_and_long_pauses_separate_groups():
    keys = named("/app/{}", 60)
    log = Log(keys)
    log.delete(*keys[:30])
    log.delete(*keys[30:50], user="other")
    log.entry += 5000
    log.delete(*keys[50:])
    assert log.groups() == [(["/app/*"], 30, 100), (["/app/*"], 20, 130), (["/app/*"], 10, 5150)]


def test_one_old_key_ranks_above_routine_pairs_and_is_selected_exactly():
    log = Log(["/config/a*{{", "/config/b"])
    log.delete("/config/b")
    log.entry += 99
    log.delete("/config/a*{{", "/config/missing")
    log.work("/jobs/", 1100, backlog=1)
    assert log.groups()[:2] == [([r"/config/a\x2a\x7b\x7b"], 1, 200), (["/config/b"], 1, 100)]


def test_a_selection_finds_a_small_group_among_larger_ones():
    keys = [f"/{prefix}/{number}" for prefix in range(9) for number in range(20)]
    log = Log(["/config/a", "/other", *keys], selection=["/config/*", "/0/7"])
    for command in (["/config/a"], ["/other"], keys[:20], keys[20:]):
        log.delete(*command)
        log.entry += 100
    assert log.groups() == [(["/0/*"], 20, 302), (["/config/a"], 1, 100)]


def test_a_range_counts_again_only_for_another_user_who_may_have_had_the_permission():
    log = Log(named("/app/{}", 10))
    for user in ("denied", "root", "root"):
        log.delete("/app/", end="/app0", user=user)
    assert log.groups() == [(["/app/*"], 10, 101), (["/app/*"], 10, 100), (["/app/*"], 0, 102)]


@pytest.mark.parametrize(("key", "end", "pattern", "count"), [("/a/2", "/a/5", "/a/*", 3), ("\0", "\0", "*", 10)])
def test_any_range_gets_a_pattern_that_covers_it(key, end, pattern, count):
    log = Log(named("/a/{}", 10))
    log.delete(key, end=end)
    assert log.groups() == [([pattern], count, 100)]


def test_a_series_of_prefixes_is_one_group_but_a_regular_job_does_not_fill_the_list():
    log = Log(named("/users/{}/name", 20))
    for prefix in named("/users/{}", 20):
        log.delete(f"{prefix}/", end=f"{prefix}0")
    for _run in range(12):
        log.put(*named("/app/cache/{}", 30))
        log.delete("/app/cache/", end="/app/cache0")
    assert [group[:2] for group in log.groups()] == [(["/users/*"], 20), *[(["/app/cache/*"], 30)] * 3]


def delete_namespace(log, is_terminating=True, keys=(NAMESPACE, *CONTENTS)):
    """Writes what Kubernetes does, and returns the entry before it."""
    until = log.entry
    namespace, *contents = keys
    log.put(namespace, is_update=True, is_terminating=is_terminating, is_object=True)
    log.work("/registry/secrets/other/", 30)
    log.delete(*contents[:5])
    log.put(namespace, contents[5], is_update=True, is_terminating=is_terminating)
    log.entry += 5000
    log.delete(*contents[5:], namespace, user="another API server")
    return until


@pytest.mark.parametrize("is_encrypted", [False, True])
@pytest.mark.parametrize("between", ["nothing", "update", "replacement"])
def test_a_namespace_is_one_group_that_stops_before_its_mark(is_encrypted, between):
    log = Log([NAMESPACE, *CONTENTS])
    log.put(NAMESPACE, is_update=True, is_terminating=None if is_encrypted else False)
    if between == "nothing":
        log.entry += 100
    elif between == "update":
        log.put(CONTENTS[3], is_update=True)
    else:
        log.delete(CONTENTS[0])
        log.put(CONTENTS[0])
    until = delete_namespace(log, None if is_encrypted else True)
    first, *others = log.groups()
    assert first == (SHOP, 24, until)
    assert not [group for group in others if group[2] >= until and "shop" in str(group)]


def test_a_namespace_that_was_created_again_is_listed_twice():
    log = Log([NAMESPACE, *CONTENTS])
    first = delete_namespace(log, None)
    log.put(NAMESPACE, *CONTENTS)
    second = delete_namespace(log, None)
    assert log.groups()[:2] == [(SHOP, 24, second), (SHOP, 24, first)]


def test_a_namespace_that_the_backup_has_as_marked_gets_no_entry():
    log = Log([NAMESPACE, *CONTENTS], marked=[NAMESPACE.encode()])
    delete_namespace(log)
    assert log.groups()[0] == (SHOP, 24, None)


def test_another_prefix_of_the_api_server_is_learned():
    keys = [key.replace("/registry", "/prod/k8s") for key in (NAMESPACE, *CONTENTS)]
    log = Log(keys)
    delete_namespace(log, keys=keys)
    assert log.groups()[0] == (["/prod/k8s/namespaces/shop", "/prod/k8s/*/shop/*"], 24, 100)


def test_a_namespace_with_the_name_of_a_resource_selects_no_other_namespace():
    foreign = "/registry/example.com/shop/other/one"
    log = Log([NAMESPACE, *CONTENTS, foreign])
    delete_namespace(log)
    log.delete(foreign)
    patterns = list(map(Pattern, log.groups()[0][0]))
    keys = [NAMESPACE, *CONTENTS, foreign]
    assert [key for key in keys if not any(pattern.matches(key.encode()) for pattern in patterns)] == [foreign]


def test_an_object_with_a_finalizer_stops_before_its_mark():
    key = "/registry/persistentvolumes/data"
    log = Log([key])
    log.put(key, key, is_update=True, is_terminating=True)
    log.entry += 300
    log.delete(key)
    assert log.groups() == [([key], 1, 100)]


def test_the_estimate_for_many_keys_is_close_and_the_sample_is_bounded():
    keys = KeySample()
    for number in range(50_000):
        keys.put(b"/%d/%d" % (number % 2, number))
    assert len(keys.keys) <= 20_000
    assert len(keys.delete(b"/1/", b"/10")) * keys.scale == pytest.approx(25_000, rel=0.05)


def test_a_script_that_empties_the_cluster_is_one_group(monkeypatch):
    monkeypatch.setattr(window, "_MAX_DELETIONS", 1000)
    keys = named("/app/{}", 20) + named("/{}/key", 1200)
    log = Log(keys)
    log.delete(*keys)
    assert log.groups() == [(["*"], 1220, 100)]


def test_the_first_and_the_last_writes_to_the_selected_keys_are_listed():
    selected = SelectedWrites(["/a/*"])
    for entry in range(50):
        selected.add(Write(entry, "app", b"/a/1", is_put=True))
        selected.add(Write(entry, "app", b"/b/1", is_put=True))
    selected.add(Write(50, "\x1b", b"/", b"0"))
    shown = selected.shown()
    assert (selected.count, [write["index"] for write in shown]) == (51, [*range(10), *range(41, 51)])
    assert shown[-1] == {"index": 50, "action": "delete", "user": r"\x1b", "target": "prefix /"}


def test_a_selection_lists_no_group_that_only_shares_its_prefix():
    keys = named("/app/{}", 30) + named("/users/{}/name", 5)
    log = Log(["/app/kept", *keys], selection=["/app/kept", "/users/*/mail"])
    log.delete(*keys[:30])
    log.delete("/users/", end="/users0")
    assert log.groups() == []


def test_a_selection_finds_its_key_in_a_range_even_outside_the_sample():
    log = Log(["/app/a"], scale=2**20, selection=["/app/a"])
    log.delete("/app/", end="/app0")
    assert log.groups() == [(["/app/*"], 0, 100)]


@pytest.mark.parametrize("count", [1, 40])
def test_a_slow_job_is_no_part_of_an_accident(count):
    sessions = named("/sessions/{}", 40)
    orders = named("/orders/{}", count)
    log = Log(sessions + orders, selection=["/orders/*"])
    for session in sessions:
        log.delete(session)
        if session == sessions[20]:
            until = log.entry
            log.delete(*orders)
        log.entry += 15
    assert [group[1:] for group in log.groups()] == [(count, until)]


def test_a_write_during_the_accident_is_reported():
    keys = named("/app/{}", 20)
    log = Log(keys)
    log.delete(*keys[:10])
    log.put(keys[15])
    log.delete(*keys[10:])
    (group,), _hidden = log.finish()
    assert group["newer"] == {"count": 1, "names": [keys[15]]}


def wait(log, seconds, entries_per_second=1):
    """Another Kubernetes cluster renews its lease too, which must not speed up the clock."""
    for _renewal in range(seconds // 2):
        log.put(LEASE.decode(), LEASE.decode().replace("/registry", "/other"), is_update=True, is_terminating=False)
        log.entry += 2 * entries_per_second


@pytest.mark.parametrize("entries_per_second", [1, 1000])
@pytest.mark.parametrize(("seconds", "count"), [(4, 1), (10, 2)])
def test_time_and_not_load_separates_kubernetes_commands(seconds, count, entries_per_second):
    log = Log(CONTENTS, roots=[b"/other/"])
    wait(log, 2)
    log.delete(CONTENTS[0])
    wait(log, seconds, entries_per_second)
    log.delete(CONTENTS[1])
    assert len(log.groups()) == count


def test_a_volume_follows_its_claim_after_the_grace_period_but_another_namespace_does_not():
    claim = "/registry/persistentvolumeclaims/shop/data"
    volume = "/registry/persistentvolumes/data"
    unrelated = "/registry/secrets/ci/token"
    log = Log([claim, volume, unrelated])
    log.put(claim, is_update=True, is_terminating=True)
    wait(log, 16)
    log.delete(unrelated)
    wait(log, 16)
    log.delete(claim, volume)
    assert sorted(group[0] for group in log.groups()) == [[claim, volume], [unrelated]]


def test_a_slow_series_of_pods_is_no_consequence():
    pods = named("/registry/pods/shop/{}", 12)
    log = Log([CONTENTS[3], *pods])
    log.delete(CONTENTS[3])
    for pod in pods:
        log.delete(pod)
        wait(log, 8)
    assert log.groups()[0] == ([CONTENTS[3]], 1, 100)


def test_an_object_that_is_gone_is_not_pending():
    log = Log(CONTENTS)
    log.delete(CONTENTS[0])
    log.put(*CONTENTS[:3], is_update=True, is_terminating=True)
    log.delete("/registry/services/", end="/registry/services0")
    assert [key for group in log.finish()[0] for key in group["pending"]["names"]] == [CONTENTS[2]]


def test_an_old_update_of_an_encrypted_namespace_is_not_its_mark():
    log = Log([NAMESPACE, *CONTENTS])
    log.put(NAMESPACE, is_update=True)
    wait(log, 100)
    log.delete(CONTENTS[0])
    wait(log, 100)
    until = delete_namespace(log, None)
    assert log.groups()[0] == (SHOP, 23, until)


def test_only_the_keys_that_were_stored_last_are_remembered():
    recent = Recent(limit=2)
    for key in "abac":
        recent.store(key, 1)
    assert list(recent.items) == ["a", "c"]


def test_a_status_update_in_a_marked_namespace_is_no_lost_write():
    log = Log([NAMESPACE, *CONTENTS])
    log.put(NAMESPACE, is_update=True, is_terminating=True)
    log.put(CONTENTS[0], CONTENTS[3], is_update=True, is_terminating=False)
    log.delete(*CONTENTS, NAMESPACE)
    (group,), _hidden = log.finish()
    assert group["newer"]["names"] == [CONTENTS[3]]


def test_a_project_of_openshift_is_one_group_in_the_wal():
    namespace = "/kubernetes.io/namespaces/shop"
    objects = ["/openshift.io/routes/shop/web", "/kubernetes.io/secrets/shop/web"]
    log = Log([namespace, *objects], roots=[b"/kubernetes.io/"])
    until = log.entry
    log.put("/openshift.io/namespaces/default", is_object=True)
    log.put(namespace, is_update=True, is_terminating=True)
    log.delete(*objects, namespace)
    assert log.groups() == [([namespace, "/kubernetes.io/*/shop/*", "/openshift.io/*/shop/*"], 3, until + 1)]
