# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the kernel needs to execute a file: an ELF header (man 5 elf), or the first line of a script."""

from __future__ import annotations

import struct
import typing as t

HEAD_BYTES = 64 * 1024
_ELF = b"\x7fELF"
_EI_CLASS = 4
_EI_DATA = 5
_PT_INTERP = 3
# By ELF class: e_machine, e_phoff, e_phentsize and e_phnum after e_ident, and p_type, p_offset and p_filesz.
_LAYOUTS = {1: ("16x2xH8xI10xHH", "II8xI"), 2: ("16x2xH12xQ14xHH", "I4xQ16xQ")}
_BYTE_ORDERS = {1: "<", 2: ">"}


class Executable(t.NamedTuple):
    """The requirements of a program: its interpreter, its ELF machine type, and the file size that its segments need.

    A script has only an interpreter.
    """

    interpreter: str = ""
    machine: int = 0
    size: int = 0


def read_executable(head: bytes) -> Executable | None:
    """Parses the first HEAD_BYTES of a file. Returns None if they are not those of a program."""
    if head.startswith(b"#!"):
        words = head[2:].partition(b"\n")[0].replace(b"\t", b" ").strip(b" ").split(b" ")
        return Executable(words[0].decode(errors="replace"))
    if not head.startswith(_ELF):
        return None
    try:
        return _read_elf(head)
    except (struct.error, LookupError, OverflowError):
        return None


def _read_elf(head: bytes) -> Executable:
    """Parses the file header and the program headers at the start of an ELF file."""
    byte_order = _BYTE_ORDERS[head[_EI_DATA]]
    header_format, segment_format = (byte_order + layout for layout in _LAYOUTS[head[_EI_CLASS]])
    machine, start, entry_bytes, count = struct.unpack_from(header_format, head)
    segments = [struct.unpack_from(segment_format, head, start + number * entry_bytes) for number in range(count)]
    interpreter = b"".join(head[offset : offset + size] for kind, offset, size in segments if kind == _PT_INTERP)
    needed = max((offset + size for _kind, offset, size in segments), default=0)
    return Executable(interpreter.rstrip(b"\0").decode(errors="replace"), machine, needed)
