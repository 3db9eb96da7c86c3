# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pictures of docs/reference/safety-model.md match the core's plans."""

from __future__ import annotations

from tools.docs.quorum_pictures import caption, draw, pictures
from tools.docs.sections import DOCS

PAGE = DOCS / "reference/safety-model.md"


def test_each_picture_is_drawn_and_shown():
    text = PAGE.read_text()
    for name in pictures():
        assert (DOCS / "images" / f"{name}.svg").is_file()
        assert f"(../images/{name}.svg)" in text


def test_only_adding_before_removing_stops_writes():
    shown = {name: [caption(frame.cluster)[0] for frame in frames] for name, frames in pictures().items()}
    assert not any("no writes" in text for text in shown["join"] + shown["replace"])
    assert shown["add-first"][-1] == "2 of 4 voters healthy\nquorum 3, no writes"


def test_pictures_are_reproducible(tmp_path):
    first, second = tmp_path / "first.svg", tmp_path / "second.svg"
    for file in (first, second):
        draw(pictures()["join"], file)
    assert first.read_text() == second.read_text()
