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


@dataclass(frozen=True, order=True)
class Argument:
    """One argument of the calls that a site builds. A site that no test reaches has neither a module nor a name."""

    site: Site
    module: str = ""
    name: str = ""

    @property
    def label(self) -> str:
        """The argument's identifier, without a line number, as in `backup.take etcd_backup recipients`."""
        return f"{self.site.function} {self.module} {self.name}".strip()


class _TracedArguments(dict):  # type: ignore[type-arg]
    """The arguments of a call, with the sites that have built it, from the innermost."""

    def __init__(self, arguments: Mapping[str, Any], chain: Sequence[Site], earlier: Sequence[Site] = ()) -> None:
        super().__init__(arguments)
        self.chain = chain
        # The sites of the original call, if `_replace` has replaced its arguments.
        self.earlier = earlier


@functools.cache
def _expression_end(code: CodeType, offset: int) -> tuple[Path, tuple[int | None, int | None]]:
    """Returns the file and the end of the expression that a frame is evaluating."""
    _line, end_line, _column, end_column = next(itertools.islice(code.co_positions(), offset // 2, None))
    return Path(code.co_filename).resolve(), (end_line, end_column)


class Tracer:
    """A recorder of the module arguments that each test sends, which can also withhold one argument.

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
        """Traces each call from its construction to the method that gives the module its arguments."""
        construct = call_class.__new__
        replace = call_class._replace
        arguments_of = step_class._arguments

        def traced_construct(cls: Any, module: str, args: Mapping[str, Any], *more: Any, **fields: Any) -> Any:
            return construct(cls, module, _TracedArguments(args, self._sites_on_stack()), *more, **fields)

        def traced_replace(call: Any, **fields: Any) -> Any:
            if "args" in fields:
                earlier = [*call.args.chain, *call.args.earlier]
                fields["args"] = _TracedArguments(fields["args"], self._sites_on_stack(), earlier)
            return replace(call, **fields)

        def traced_arguments(step: Any, call: Any) -> Any:
            return arguments_of(step, replace(call, args=self._record_and_drop(call.module, call.args)))

        call_patch = mock.patch.multiple(call_class, __new__=traced_construct, _replace=traced_replace)
        with call_patch, mock.patch.object(step_class, "_arguments", traced_arguments):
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

    def _record_and_drop(self, module: str, arguments: _TracedArguments) -> dict[str, Any]:
        """Records the arguments, and returns them without the dropped one."""
        sent = dict(arguments)
        if not arguments.chain:
            return sent
        self._reached.update(arguments.chain, arguments.earlier)
        site = arguments.chain[-1]
        for name in {*arguments, *site.written}:
            argument = Argument(site, module.rpartition(".")[2], name)
            tests = self._senders[argument]
            if arguments.get(name) is not None:
                tests.add(self.test)
            if argument == self.dropped:
                sent.pop(name, None)
        return sent
