# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a reader of a history sees: records of real clusters become pages, and Chromium opens them."""

from __future__ import annotations

import json
import os
import shutil
from itertools import combinations
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, ViewportSize, sync_playwright

from tests.robustness.carry_out import carry_out, steps_of
from tests.robustness.plan import Plan, Setting, Step
from tests.robustness.report import page as pages
from tests.support.differences import default_release

CHROMIUM = shutil.which(os.environ.get("CHROMIUM", "chromium"))
PHONE, DESK = ViewportSize(width=360, height=740), ViewportSize(width=1600, height=900)
GOOD = ("put 3", "add learner", "start", "add learner", "promote", "pause", "resume", "kill leader", "read 3")
# etcd issue 21694: an update of a learner turns it into a voter.
BAD = ("put 3", "add learner", "start", "update")
IS_DARK = "getComputedStyle(document.body).backgroundColor.match(/\\d+/g).every(part => part < 60)"
IS_TOO_WIDE = "document.documentElement.scrollWidth > innerWidth"
BOXES = """texts => texts.filter(text => !text.hasAttribute('transform')).map(text => {
    const {left, right, top, bottom} = text.getBoundingClientRect()
    return [text.textContent, left, right, top, bottom, text.ownerSVGElement.classList.contains('names')]
})"""

pytestmark = pytest.mark.skipif(
    CHROMIUM is None and "CI" not in os.environ,
    reason="needs Chromium: install Debian's package chromium, or name the program in CHROMIUM",
)


@pytest.fixture(scope="module")
def browser():
    assert CHROMIUM, "there is no Chromium on PATH, and CHROMIUM names none"
    with sync_playwright() as playwright:
        # Root's Chromium starts without its sandbox only.
        browser = playwright.chromium.launch(executable_path=CHROMIUM, chromium_sandbox=os.geteuid() != 0)
        yield browser
        browser.close()


@pytest.fixture(scope="module")
def folder(tmp_path_factory) -> Path:
    """The records of two runs, with a writer beside the failing one, and their pages."""
    folder = tmp_path_factory.mktemp("records")
    for name, release, steps in (("good", default_release(), GOOD), ("bad", "3.5.16", BAD)):
        plan = Plan(Setting(release, through="etcd"), tuple(map(Step.parse, steps)))
        carry_out(plan.setting, steps_of(plan), name, folder / f"{name}.jsonl")
    with (folder / "bad.jsonl").open("a") as record:
        for number in range(200):
            write = {"latency_ms": 2 + number % 7, "ok": number % 50 != 0}
            print(json.dumps({"at": number / 50, "write": write}), file=record)
    pages.write(folder)
    pages.write(folder / "good.jsonl")
    return folder


@pytest.fixture(params=["light", "dark"])
def show(browser: Browser, folder: Path, request: pytest.FixtureRequest):
    """Opens a page. It may ask for nothing else, and the browser may have nothing to say about it."""
    context = browser.new_context(color_scheme=request.param, viewport=DESK)
    seen: list[str] = []
    context.on("console", lambda message: seen.append(message.text))
    context.on("weberror", lambda error: seen.append(str(error.error)))
    context.on("request", lambda request: seen.append(request.url) if not request.is_navigation_request() else None)

    def show(name: str) -> Page:
        page = context.new_page()
        page.goto((folder / name).as_uri())
        assert page.evaluate(IS_DARK) is (request.param == "dark")
        return page

    yield show
    context.close()
    assert [line for line in seen if line != "data:,"] == []


def fits(page: Page) -> bool:
    """Whether nothing goes beyond the edge of a phone and of a desk, and no text of the picture covers another."""
    for size in (DESK, PHONE):
        page.set_viewport_size(size)
        assert not page.evaluate(IS_TOO_WIDE), size
        boxes = page.locator("svg text").evaluate_all(BOXES)
        for (one, *a), (other, *b) in combinations(boxes, 2):
            # The names of the members stay in front of the steps that are scrolled.
            assert a[4] != b[4] or a[1] <= b[0] or b[1] <= a[0] or a[3] <= b[2] or b[3] <= a[2], (
                f"{one!r} covers {other!r}"
            )
    return True


def test_a_reader_sees_the_members_the_steps_and_how_to_repeat_them(show, folder):
    page = show("good.html")
    assert page.get_by_role("heading", level=1).inner_text() == "History good: every property held"
    assert page.locator(".names .name").all_text_contents() == ["etcd1", "etcd2", "etcd3", "etcd4"]
    assert page.locator(".steps strong").all_inner_texts() == [*GOOD, "last check"]
    assert page.locator(".steps .refused").inner_text().endswith("too many learner members in cluster")
    assert page.get_by_text(f"replay {folder}/good.jsonl").is_visible()
    # A short step leaves no room for "voter paused", and then it is "paused".
    last_words = {text.split()[-1] for text in page.locator(".lane text").all_text_contents()}
    assert {"leader", "learner", "paused", "down"} <= last_words
    assert fits(page)


def test_a_reader_sees_what_was_violated_and_where(show):
    page = show("bad.html")
    assert page.get_by_role("heading", level=1).inner_text() == "History bad violated P4, nobody changes role unasked"
    assert page.locator(".violation").inner_text() == "Step 4, update: etcd4 is listed with isLearner=False"
    assert (
        page.get_by_role("row", name="nobody changes role unasked").inner_text().split("\t")[-1][:11] == "violated 1×"
    )
    assert "write latency" in page.locator(".names text").all_text_contents()
    assert fits(page)


def test_a_reader_gets_from_all_histories_to_the_one_that_found_something(show):
    page = show("index.html")
    assert page.get_by_role("heading", level=1).inner_text() == "2 random histories: 1 finding"
    assert fits(page)
    page.get_by_role("link", name="bad").click()
    assert page.get_by_role("heading", level=1).inner_text().startswith("History bad violated")
