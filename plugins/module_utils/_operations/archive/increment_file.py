# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes an increment: a zip file with a JSON header, archived WAL entries and key versions."""

from __future__ import annotations

import contextlib
import hashlib
import typing as t
import zipfile
import zlib

from ..._core.archive.increments import Base, Header
from ..._core.backup.checkpoints import VERSION, Checkpoint
from ..._formats.bbolt.archives import open_zip
from ..._formats.bounded import read_chunks, read_stream
from ..._formats.raft.write_ahead_log import Torn, encode_frame, read_frames
from ..._formats.wire_format import Fields, Malformed, decode, encode
from ..host.stored_format import StoredFormat, field

_HEADER = "increment.json"
_ENTRIES = "entries"
_VERSIONS = "versions"
_VERSIONS_PER_PIECE = 4096
# zipfile raises all of these for a damaged directory or stream.
_DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, KeyError, RuntimeError, ValueError, Torn, Malformed)
_FORMAT = StoredFormat("increment", version=1, if_newer="Upgrade the collection.", if_unreadable="Copy it again.")


class DamagedIncrement(Exception):
    """An increment's file cannot be read. The message says what is wrong with it."""


class IncrementWriter:
    """A writer of an increment's zip file, which is valid only after `finish`. Methods raise OSError."""

    def __init__(self, file: t.IO[bytes]) -> None:
        self._zip = zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1)
        self._entries = self._zip.open(_ENTRIES, "w", force_zip64=True)
        self._checksum = hashlib.sha256()

    def add(self, entry: Fields) -> None:
        """Appends a Raft entry to the file, and updates the checksum."""
        frame = encode_frame(encode("Entry", entry))
        self._checksum.update(frame)
        self._entries.write(frame)

    def finish(self, header: Header, versions: t.Iterable[bytes]) -> None:
        """Completes the file with the header, the checksum of the entries, and the checkpoint's key versions."""
        self._entries.close()
        fields = {**header._asdict(), "base": header.base._asdict(), "sha256": self._checksum.hexdigest()}
        if header.checkpoint:
            fields["checkpoint"] = header.checkpoint._asdict()
            with self._zip.open(zipfile.ZipInfo(_VERSIONS), "w", force_zip64=True) as member:
                member.writelines(versions)
        self._zip.writestr(zipfile.ZipInfo(_HEADER), _FORMAT.encode(fields))
        self._zip.close()

    def close(self) -> None:
        with self._zip:
            self._entries.close()


class Increment:
    """An open increment: a file of archived WAL entries.

    Methods raise DamagedIncrement and OSError. The constructor also raises Refused for an unusable header.
    """

    def __init__(self, file: t.IO[bytes], shown_name: str) -> None:
        with _as_damage():
            self._zip = open_zip(file)
            with self._zip.open(_HEADER) as header:
                content = read_stream(header, f"the header of {shown_name}")
        self.header, self._checksum = _FORMAT.decode(shown_name, content, _parse_header)

    def verify(self) -> None:
        """Raises DamagedIncrement unless the entries and the key versions match their checksums."""
        for _piece in self.versions():
            # zipfile compares the checksum at the end.
            pass
        checksum = hashlib.sha256()
        with _as_damage():
            for chunk in self._chunks():
                checksum.update(chunk)
        if checksum.hexdigest() != self._checksum:
            raise DamagedIncrement("its entries do not match their checksum")

    def entries(self) -> t.Iterator[Fields]:
        """Yields the decoded Raft entries in the file. Raises DamagedIncrement."""
        with _as_damage():
            for _position, record in read_frames(self._chunks()):
                yield decode("Entry", record)

    def versions(self) -> t.Iterator[bytes]:
        """Yields the packed key versions up to the checkpoint, if there is one. Raises DamagedIncrement."""
        if self.header.checkpoint:
            with _as_damage(), self._zip.open(_VERSIONS) as member:
                yield from iter(lambda: member.read(_VERSIONS_PER_PIECE * VERSION.size), b"")

    def _chunks(self) -> t.Iterator[bytes]:
        with self._zip.open(_ENTRIES) as entries:
            yield from read_chunks(entries, _ENTRIES)


def parse_base(fields: t.Mapping[str, t.Any]) -> Base:
    """Parses the stored description of the backup that a series of increments continues."""
    return Base(
        name=field(fields, "name", str),
        raft_index=field(fields, "raft_index", int),
        fingerprint=field(fields, "fingerprint", str),
        finished_at=float(fields["finished_at"]),
        origin=str(fields.get("origin", "")),
    )


def _parse_header(fields: t.Mapping[str, t.Any]) -> tuple[Header, str]:
    """Returns an increment's header, and the SHA-256 of its entries."""
    header = Header(
        base=parse_base(field(fields, "base", dict)),
        cluster_id=field(fields, "cluster_id", str),
        member_id=field(fields, "member_id", str),
        first=field(fields, "first", int),
        last=field(fields, "last", int),
        previous_digest=field(fields, "previous_digest", str),
        last_digest=field(fields, "last_digest", str),
        not_before=float(fields["not_before"]),
        not_after=float(fields["not_after"]),
        clock_stepped_back=field(fields, "clock_stepped_back", bool),
        term=int(fields.get("term", 0)),
        etcd_version=str(fields.get("etcd_version", "")),
    )
    if fields.get("checkpoint"):
        header = header._replace(checkpoint=_parse_checkpoint(fields["checkpoint"]), since=field(fields, "since", int))
    return header, field(fields, "sha256", str)


def _parse_checkpoint(fields: t.Mapping[str, t.Any]) -> Checkpoint:
    return Checkpoint(
        index=field(fields, "index", int),
        term=field(fields, "term", int),
        revision=field(fields, "revision", int),
        compacted=field(fields, "compacted", int),
        leases=field(fields, "leases", str),
        auth=field(fields, "auth", str),
    )


@contextlib.contextmanager
def _as_damage() -> t.Iterator[None]:
    """Converts the errors of reading a damaged zip file or entry to DamagedIncrement."""
    try:
        yield
    except _DAMAGE as error:
        raise DamagedIncrement(f"it is truncated or damaged ({error})") from error
