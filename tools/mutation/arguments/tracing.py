# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records which tests send which argument from which site, and withholds one argument on request."""

from __future__ import annotations

import functools
import inspect
import itertools
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from types import CodeType
from typing import Any
from unittest import mock

from .sites import Site, find_sites

# These arguments only decide whether the task reports a change.
_NOT_DROPPED = {"commands.run": {"changes"}}


@dataclass(frozen=True, order=True)
class Argument:
    """One argument of the calls that a site builds. A site that no test reaches has neither a callee nor a name."""

    site: Site
    callee: str = ""
    name: str = ""

    @property
    def label(self) -> str:
        """The argument's identifier, without a line number, as in `backup.store etcd_backup.stage_backup wal_dir`."""
        return f"{self.site.function} {self.callee} {self.name}".strip()


class _TracedArguments(dict):  # type: ignore[type-arg]
    """The arguments of a call, with the sites that have built it, from the innermost."""

    def __init__(self, arguments: Mapping[str, Any], chain: Sequence[Site], earlier: Sequence[Site] = ()) -> None:
        super().__init__(arguments)
        self.chain = chain
        # The sites of the original call, if `with_args` has changed its arguments.
        self.earlier = earlier


@functools.cache
def _expression_end(code: CodeType, offset: int) -> tuple[Path, tuple[int | None, int | None]]:
    """Returns the file and the end of the expression that a frame is evaluating."""
    _line, end_line, _column, end_column = next(itertools.islice(code.co_positions(), offset // 2, None))
    return Path(code.co_filename).resolve(), (end_line, end_column)


class Tracer:
    """A recorder of the arguments that each test sends, which can also withhold one argument.

    Set `test` to the running test, and `dropped` to the argument to withhold.
    """

    def __init__(self, directory: Path) -> None:
        self.test = ""
        self.dropped: Argument | None = None
        self._directory = directory.resolve()
        self._sites = {(site.file, site.end): site for site in find_sites(directory)}
        self._reached: set[Site] = set()
        self._senders: dict[Argument, set[str]] = defaultdict(set)

    def senders(self) -> dict[Argument, set[str]]:
        """Returns every known argument, with the tests in which it has a value."""
        unreached: dict[Argument, set[str]] = {
            Argument(site): set() for site in self._sites.values() if site not in self._reached
        }
        return dict(sorted({**self._senders, **unreached}.items()))

    @contextmanager
    def installed(self, call_class: Any, step_class: Any) -> Iterator[None]:
        """Traces each call of a function from its construction to its request, and each call of a module."""
        initialize = call_class.__init__
        with_args = call_class.with_args
        request_of = call_class.request
        run_module = step_class.module

        def traced_initialize(call: Any, /, *positional: Any, **args: Any) -> None:
            initialize(call, *positional, **args)
            call.args = _TracedArguments(call.args, self._sites_on_stack())

        def traced_with_args(call: Any, /, **args: Any) -> Any:
            changed = with_args(call, **args)
            earlier = [*call.args.chain, *call.args.earlier]
            changed.args = _TracedArguments(changed.args, self._sites_on_stack(), earlier)
            return changed

        def traced_request(call: Any, may_write: bool) -> Any:
            return {**request_of(call, may_write), "args": self._record_and_drop(call.name, call.args)}

        def traced_module(step: Any, name: str, args: Mapping[str, Any], *more: Any, **options: Any) -> Any:
            sent = self._record_and_drop(name.rpartition(".")[2], _TracedArguments(args, self._sites_on_stack()))
            return run_module(step, name, sent, *more, **options)

        call_patch = mock.patch.multiple(
            call_class, __init__=traced_initialize, with_args=traced_with_args, request=traced_request
        )
        with call_patch, mock.patch.object(step_class, "module", traced_module):
            yield

    def _sites_on_stack(self) -> list[Site]:
        """Returns the sites on the stack, up to the first whose function does not forward arguments."""
        chain = []
        frame = inspect.currentframe()
        while frame:
            path, end = _expression_end(frame.f_code, frame.f_lasti)
            if path.parent == self._directory:
                site = self._sites.get((path.name, (end[0] or 0, end[1] or 0)))
                if site is None:
                    raise LookupError(f"{path}:{frame.f_lineno} builds a call in a form that sites.py does not know")
                chain.append(site)
                if not site.forwards:
                    break
            frame = frame.f_back
        return chain

    def _record_and_drop(self, callee: str, arguments: _TracedArguments) -> dict[str, Any]:
        """Records the arguments, and returns them without the dropped one."""
        sent = dict(arguments)
        if not arguments.chain:
            return sent
        self._reached.update(arguments.chain, arguments.earlier)
        site = arguments.chain[-1]
        for name in {*arguments, *site.written} - _NOT_DROPPED.get(callee, set()):
            argument = Argument(site, callee, name)
            tests = self._senders[argument]
            # The functions take "" for a text that is not set.
            if arguments.get(name) not in (None, ""):
                tests.add(self.test)
            if argument == self.dropped:
                sent.pop(name, None)
        return sent
