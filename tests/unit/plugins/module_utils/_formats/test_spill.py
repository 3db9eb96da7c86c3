# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collections in temporary files."""

import errno
import os
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.spill import Spill, SpilledPartitions

PIECES = [b"first", b"", b"third", b"fourth", b"last"]


def filled(directory):
    spill = Spill(str(directory))
    for piece in PIECES:
        spill.append(piece)
    return spill


def test_the_file_has_no_name_and_ends_with_the_list(tmp_path):
    def open_files():
        return [link for link in Path("/proc/self/fd").iterdir() if link.resolve().parent == tmp_path]

    spill = filled(tmp_path)
    assert list(spill) == list(spill) == PIECES
    assert (len(open_files()), list(tmp_path.iterdir())) == (1, [])
    del spill
    assert open_files() == []


def test_nothing_is_lost_without_a_usable_directory(tmp_path):
    assert list(filled(tmp_path / "missing")) == PIECES


@pytest.mark.parametrize("room", [5, 7])
def test_nothing_is_lost_on_a_full_disk(tmp_path, monkeypatch, room):
    write = os.pwrite

    def write_what_fits(descriptor, content, position):
        if position >= room:
            raise OSError(errno.ENOSPC, "No space left on device")
        return write(descriptor, content[: room - position], position)

    with monkeypatch.context() as patch:
        patch.setattr(os, "pwrite", write_what_fits)
        spill = filled(tmp_path)
    assert list(spill) == PIECES
    spill.append(b"room again")
    assert list(spill) == [*PIECES, b"room again"]


def test_the_items_of_a_key_are_in_one_partition_and_in_order(tmp_path):
    partitions = SpilledPartitions(str(tmp_path))
    items = [(b"%d" % (number % 1000), number) for number in range(20_000)]
    for item in items:
        partitions.add(item[0], item)

    read = [list(partition) for partition in partitions]

    assert sorted(item for partition in read for item in partition) == sorted(items)
    assert sorted(item for partition in read for item in dict(partition).items()) == sorted(items[-1000:])
