# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Updates the generated sections, the example versions and the diagrams of the documentation."""

from __future__ import annotations

from tests.robustness import track_record_page
from tools.drill import picture

from . import example_versions, moves_page, quorum_pictures, release_page, role_page
from .sections import DOCS, render


def main() -> None:
    for generator in (moves_page, release_page, role_page, track_record_page):
        generator.PAGE.write_text(render(generator.PAGE, generator.sections()), encoding="utf-8")
    for path, text in example_versions.files().items():
        path.write_text(text, encoding="utf-8")
    for name, frames in quorum_pictures.pictures().items():
        quorum_pictures.draw(frames, DOCS / "images" / f"{name}.svg")
    picture.draw(DOCS / "images" / "when-quorum-is-lost.svg")


if __name__ == "__main__":
    main()
