# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A call of a function of module_utils/_functions, which mypy checks against the function's signature."""

from __future__ import annotations

import copy
import typing as t

if t.TYPE_CHECKING:
    from typing_extensions import ParamSpec

    from ..module_utils._functions.runner import Request

    Parameters = ParamSpec("Parameters")

Returned_co = t.TypeVar("Returned_co", bound=t.Mapping[str, t.Any], covariant=True)


class Call(t.Generic[Returned_co]):
    """A function and its keyword arguments, which must be JSON values. Creating it runs nothing."""

    # Whether a failure ends the step, and keeps the later calls of the same start from running.
    required = True
    # Forces check mode. Nothing turns it off.
    check_mode = False
    # Another host than that of the step. The function can only read there.
    host = ""

    def __init__(
        self, function: t.Callable[Parameters, Returned_co], /, *positional: Parameters.args, **args: Parameters.kwargs
    ) -> None:
        if positional:
            raise TypeError(f"{function.__name__} takes only keyword arguments")
        self.name = f"{function.__module__.rpartition('.')[2]}.{function.__name__}"
        self.args: dict[str, t.Any] = args

    def optional(self, is_optional: bool = True) -> Call[Returned_co]:
        """Returns the same call, whose failure is returned as its result."""
        return self._with(required=not is_optional)

    def in_check_mode(self) -> Call[Returned_co]:
        return self._with(check_mode=True)

    def on(self, host: str) -> Call[Returned_co]:
        """Returns the same call for another host, where it runs in check mode. "" is the host of the step."""
        return self._with(host=host)

    def with_args(self, **args: object) -> Call[Returned_co]:
        """Returns the same call with other values for some arguments. mypy cannot check these."""
        return self._with(args={**self.args, **args})

    def request(self, may_write: bool) -> Request:
        """Returns the call as data. It is in check mode unless the caller `may_write` on the call's host."""
        only_reads = self.check_mode or bool(self.host) or not may_write
        return {"name": self.name, "args": self.args, "check_mode": only_reads, "required": self.required}

    def _with(self, **attributes: object) -> Call[Returned_co]:
        changed = copy.copy(self)
        vars(changed).update(attributes)
        return changed
