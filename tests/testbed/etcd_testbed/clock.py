# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shifts the wall clock of any single process without changing the system clock.

Patches clock_gettime in the process's vDSO to add an offset. Monotonic clocks are unaffected, as when the system clock
is set.
"""

from __future__ import annotations

import ctypes
import platform
import struct
from pathlib import Path

PROCESSOR = "x86_64"
"""The architecture of the machine code below."""
FUNCTION = "__vdso_clock_gettime"
SYSCALL_CODE = bytes.fromhex(
    "b8e4000000"  # mov eax, 228: the system call clock_gettime
    "0f05"  # syscall
    "85ff"  # test edi, edi: clock 0 is the time of day
    "750d"  # jne to the last instruction
    "48b9"  # mov rcx, the seconds that follow here
)
ADD_AND_RETURN = bytes.fromhex("48010ec3")  # add [rsi], rcx; ret
CODE = struct.Struct(f"={len(SYSCALL_CODE)}sq{len(ADD_AND_RETURN)}s")


class ClockFixed(Exception):
    """This machine does not support shifting a process's clock."""


def set_clock(pid: int, ahead: int) -> bool:
    """Sets the wall clock of a paused process ``ahead`` seconds ahead of the system clock.

    Returns False and changes nothing if a thread is paused inside the patched function.
    """
    if platform.machine() != PROCESSOR:
        raise ClockFixed(f"setting a process clock requires {PROCESSOR}, but this machine is {platform.machine()}")
    function = _vdso_address(pid) + _offset_of_function()
    if any(function < pointer < function + CODE.size for pointer in _instruction_pointers(pid)):
        return False
    with Path(f"/proc/{pid}/mem").open("r+b", buffering=0) as memory:
        memory.seek(function)
        memory.write(CODE.pack(SYSCALL_CODE, ahead, ADD_AND_RETURN))
    return True


def _vdso_address(pid: int | str) -> int:
    """Returns the base address of the vDSO."""
    mappings = Path(f"/proc/{pid}/maps").read_text().splitlines()
    return next(int(line.partition("-")[0], 16) for line in mappings if line.endswith("[vdso]"))


def _offset_of_function() -> int:
    """Returns the offset of clock_gettime in the vDSO, which is the same in all processes."""
    address = ctypes.cast(ctypes.CDLL("linux-vdso.so.1")[FUNCTION], ctypes.c_void_p).value
    assert address is not None
    return address - _vdso_address("self")


def _instruction_pointers(pid: int) -> list[int]:
    """Returns the instruction pointer of each thread."""
    return [int(path.read_text().split()[-1], 16) for path in Path(f"/proc/{pid}/task").glob("*/syscall")]
