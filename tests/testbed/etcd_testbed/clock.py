# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Another time of day for one process, whatever program it runs; the machine's own clock is left alone.

A program asks for the time by a function that the kernel maps into it (vDSO). In that one process it is replaced by one
that adds to the time of day. Monotonic clocks go on as they were, as when the clock of a machine is set.
"""

from __future__ import annotations

import ctypes
import platform
import struct
from pathlib import Path

PROCESSOR = "x86_64"
"""Whose machine code this is."""
FUNCTION = "__vdso_clock_gettime"
ASK_THE_KERNEL = bytes.fromhex(
    "b8e4000000"  # mov eax, 228: the system call clock_gettime
    "0f05"  # syscall
    "85ff"  # test edi, edi: clock 0 is the time of day
    "750d"  # jne to the last instruction
    "48b9"  # mov rcx, the seconds that follow here
)
ADD_AND_RETURN = bytes.fromhex("48010ec3")  # add [rsi], rcx; ret
CODE = struct.Struct(f"={len(ASK_THE_KERNEL)}sq{len(ADD_AND_RETURN)}s")


class ClockFixed(Exception):
    """On this machine no process can be given another time; the text says why."""


def set_clock(pid: int, ahead: int) -> bool:
    """From now on that process takes the time of day for so many seconds later than it is.

    It has to stand still meanwhile. Returns False, and changes nothing, where it stopped in the function itself.
    """
    if platform.machine() != PROCESSOR:
        raise ClockFixed(f"setting a process clock requires {PROCESSOR}, but this machine is {platform.machine()}")
    function = _vdso(pid) + _offset_of_function()
    if any(function < at < function + CODE.size for at in _next_instructions(pid)):
        return False
    with Path(f"/proc/{pid}/mem").open("r+b", buffering=0) as memory:
        memory.seek(function)
        memory.write(CODE.pack(ASK_THE_KERNEL, ahead, ADD_AND_RETURN))
    return True


def _vdso(pid: int | str) -> int:
    """Where the kernel has mapped its functions."""
    mapped = Path(f"/proc/{pid}/maps").read_text().splitlines()
    return next(int(line.partition("-")[0], 16) for line in mapped if line.endswith("[vdso]"))


def _offset_of_function() -> int:
    """The same in all processes."""
    here = ctypes.cast(ctypes.CDLL("linux-vdso.so.1")[FUNCTION], ctypes.c_void_p).value
    assert here is not None
    return here - _vdso("self")


def _next_instructions(pid: int) -> list[int]:
    """Where each thread goes on."""
    return [int(told.read_text().split()[-1], 16) for told in Path(f"/proc/{pid}/task").glob("*/syscall")]
