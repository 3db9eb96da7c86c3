# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the kernel needs to execute a file: an ELF header (man 5 elf), or the first line of a script."""

from __future__ import annotations

import struct
import typing as t

HEAD_BYTES = 64 * 1024
_ELF = b"\x7fELF"
_PT_INTERP = 3
# By ELF class: e_machine, e_phoff, e_phentsize and e_phnum after e_ident, and p_type, p_offset and p_filesz.
_LAYOUTS = {1: ("16x2xH8xI10xHH", "II8xI"), 2: ("16x2xH12xQ14xHH", "I4xQ16xQ")}
_BYTE_ORDERS = {1: "<", 2: ">"}


class Executable(t.NamedTuple):
    """`size` is the number of bytes that its segments need. A script has neither that nor `machine`."""

    interpreter: str = ""
    machine: int = 0
    size: int = 0


def read_executable(head: bytes) -> Executable | None:
    """Parses the first HEAD_BYTES of a file. Returns None if they are not those of a program."""
    if head.startswith(b"#!"):
        words = head[2:].partition(b"\n")[0].replace(b"\t", b" ").strip(b" ").split(b" ")
        return Executable(words[0].decode(errors="replace"))
    try:
        return _read_elf(head) if head.startswith(_ELF) else None
    except (struct.error, LookupError, OverflowError):
        return None


def _read_elf(head: bytes) -> Executable:
    header, segment = (_BYTE_ORDERS[head[5]] + layout for layout in _LAYOUTS[head[4]])
    machine, start, entry_bytes, count = struct.unpack_from(header, head)
    segments = [struct.unpack_from(segment, head, start + number * entry_bytes) for number in range(count)]
    interpreter = b"".join(head[offset : offset + size] for kind, offset, size in segments if kind == _PT_INTERP)
    needed = max((offset + size for _kind, offset, size in segments), default=0)
    return Executable(interpreter.rstrip(b"\0").decode(errors="replace"), machine, needed)
