# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.robustness disasters`: plays consecutive seeds, and prints the counts."""

from __future__ import annotations

import itertools
import tempfile
import time
import traceback
from collections import Counter
from concurrent.futures import FIRST_COMPLETED, ProcessPoolExecutor, wait
from dataclasses import dataclass, field
from pathlib import Path
from random import SystemRandom

from .lab import LabSite, LabTrial, generate_for_lab
from .plan import generate
from .site import Site
from .trial import VERDICTS, Trial

STEPS, PLAYBOOKS = "steps", "playbooks"
_WAYS = {STEPS: (generate, Site, Trial), PLAYBOOKS: (generate_for_lab, LabSite, LabTrial)}


@dataclass
class Total:
    disasters: int = 0
    faults: Counter = field(default_factory=Counter)
    verdicts: Counter = field(default_factory=Counter)
    failed_seeds: list = field(default_factory=list)


def play(seed, version=None, through=STEPS):
    """Plays a disaster. Returns its verdicts by kind of run, and a report of its violations, if any."""
    generate_disaster, site_class, trial_class = _WAYS[through]
    disaster = generate_disaster(seed)
    with tempfile.TemporaryDirectory() as folder:
        trial = trial_class(disaster, site_class(disaster, Path(folder), version))
        try:
            with trial.site:
                trial.play()
        except Exception:  # noqa: BLE001  # the other seeds still run
            trial.violations.append(traceback.format_exc())
        report = _report(trial).replace(folder, "") if trial.violations else ""
    return trial.counts, report


def _report(trial):
    disaster = trial.disaster
    lines = [*trial.violations, f"events: {' '.join(map(str, disaster.events))}"]
    lines.append(f"clusters: {' '.join(f'{cluster_id:x}' for cluster_id in trial.site.cluster_ids)}")
    lines.append(f"given up: {_ranges(trial.site.ledger.given_up)}; abandoned: {_ranges(trial.site.ledger.abandoned)}")
    for file in trial.files:
        lines.append(f"{file.place:10} {file.path.name} {'' if file.is_intact else 'damaged '}{_ranges(file.writes)}")
    return "\n".join(lines)


def _ranges(numbers):
    runs = itertools.groupby(enumerate(sorted(numbers)), lambda pair: pair[1] - pair[0])
    return ",".join(f"{run[0][1]}-{run[-1][1]}" for run in (list(pairs) for _offset, pairs in runs))


def _timed_play(seed, version, through):
    began = time.monotonic()
    return _WAYS[through][0](seed), *play(seed, version, through), time.monotonic() - began


def search(arguments):
    """Plays disasters until the time or the number is reached, and returns the exit code."""
    total = Total()
    deadline = time.monotonic() + 60 * arguments.minutes
    seeds = itertools.islice(itertools.count(arguments.seed), arguments.runs)
    in_time = itertools.takewhile(lambda _seed: time.monotonic() < deadline, seeds)
    # A disaster changes the clock of its whole process.
    with ProcessPoolExecutor(arguments.jobs) as pool:
        running = set()
        while True:
            for seed in itertools.islice(in_time, arguments.jobs - len(running)):
                running.add(pool.submit(_timed_play, seed, arguments.release, arguments.through))
            if not running:
                break
            ended, running = wait(running, return_when=FIRST_COMPLETED)
            for future in ended:
                _add_result(total, *future.result())
    print_total(total)
    for seed in total.failed_seeds:
        print(f'failed: make disasters SEED={seed} ARGS="--runs 1 --through {arguments.through}"')
    return 1 if total.failed_seeds else 0


def _add_result(total, disaster, counts, report, seconds):
    faults = disaster.faults or ("none",)
    print(f"seed {disaster.seed}: {', '.join(faults)}: {counts.total()} runs, {seconds:.0f} s", flush=True)
    total.disasters += 1
    total.faults.update(set(faults))
    total.faults.update(_features(disaster))
    total.verdicts += counts
    if report:
        total.failed_seeds.append(disaster.seed)
        print(report, flush=True)


def _features(disaster):
    actions = {event.action for event in disaster.events}
    features = {
        "(encryption)": disaster.is_encrypted,
        "(leases)": "grant_leases" in actions,
        "(a deleted user)": "delete_user" in actions,
        "(a snapshot of etcdctl)": "save_snapshot" in actions,
    }
    return [name for name, is_present in features.items() if is_present]


def print_total(total):
    print(f"\n{total.disasters} disasters, with these faults (and features):")
    for fault, count in total.faults.most_common():
        print(f"{count:6} {fault}")
    print(f"\n{'':28}  runs  " + "  ".join(VERDICTS))
    kinds = sorted({kind for kind, _verdict in total.verdicts})
    for label, summed in (*((kind, [kind]) for kind in kinds), ("all", kinds)):
        counts = [sum(total.verdicts[kind, verdict] for kind in summed) for verdict in VERDICTS]
        cells = (f"{count:{len(verdict)}}" for count, verdict in zip(counts, VERDICTS, strict=True))
        print(f"{label:28}{sum(counts):6}  " + "  ".join(cells))


def add_arguments(parser):
    parser.add_argument("--seed", type=int, default=SystemRandom().randrange(10**6), help="that of the first disaster")
    parser.add_argument("--minutes", type=float, default=5.0)
    parser.add_argument("--runs", type=int, help="the maximum number of disasters")
    parser.add_argument("--through", choices=_WAYS, default=STEPS, help="playbooks run on containers")
    parser.add_argument("--jobs", type=int, default=1, help="the number of disasters at a time")
    parser.add_argument("--release", help="the etcd version; the newest by default")
    parser.set_defaults(act=search)
