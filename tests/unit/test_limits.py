# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every file is read within a limit, and docs/reference/limits.md has the limits of the code."""

import ast
import gzip
import io
import os
import re
import tarfile
import tracemalloc
import zipfile
from pathlib import Path
from unittest import mock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.quorum.etcd.plugins.module_utils._client import responses, transport
from ansible_collections.quorum.etcd.plugins.module_utils._client.auth.password_file import root_login
from ansible_collections.quorum.etcd.plugins.module_utils._client.net import tls
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy import authentication
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery import start
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.kubernetes import objects
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import checks
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refused import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._formats import bounded
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt import (
    archives,
    database,
    database_changes,
    database_pages,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki import pem
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft import write_ahead_log
from ansible_collections.quorum.etcd.plugins.module_utils._functions import probes
from ansible_collections.quorum.etcd.plugins.module_utils._functions.release_archive import Release
from ansible_collections.quorum.etcd.plugins.module_utils._functions.runner import run_function
from ansible_collections.quorum.etcd.plugins.module_utils._module.job import read_settings
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bucket_files import BucketFiles
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.increment_file import Increment
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import past_revisions, snapshot_input
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data import checkpoints, raft_files
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery import host_files
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import file_facts, release_archive
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.stored_format import StoredFormat
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys import history
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import lease_file
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls import ca_directory
from ansible_collections.quorum.etcd.plugins.plugin_utils import (
    _compat,
    _host_discovery,
    _inventory_variables,
    _plaintext,
)

ROOT = Path(__file__).resolve().parents[2]
MIB = 2**20
ARCHIVE = "etcd-v3.6.0-linux-amd64.tar.gz"
RECORD = StoredFormat("record", 1, "Upgrade.", "Delete it.")

READERS = {
    "ca_cert": lambda path: tls.read_file(path, "ca_cert"),
    "password": root_login,
    "certificate": lambda path: file_facts.is_usable_key_pair(path, path, now=0),
    "optional file": file_facts.read_text_if_exists,
    "checksum": file_facts.checksum,
    "CA key": ca_directory._read_key,
    "fetched file": probes.read_file,
    "job settings": read_settings,
    "revision": past_revisions.restored_revision,
    "Raft snapshot": raft_files._read_snapshot_file,
    "list of checksums": lambda path: Release("/", "3.6.0", "amd64").checksum(f"sha256:{path}"),
    "mirror": lambda path: Release(os.path.dirname(path), "3.6.0", "amd64").provide("sha256:0", "", check=True),
    "release": lambda path: release_archive.unpack(mock.Mock(), path, os.path.dirname(path)),
    "controller's file": lambda path: _compat.file_content(DataLoader(), path),
    "identity": lambda path: _plaintext.identity(path, mock.Mock(_loader=DataLoader())).read(path),
    "variables": lambda path: _inventory_variables._yaml_to_append(Path(path), {"a": 1}),
}


def sparse(path, size=2**30, start=b""):
    path.write_bytes(start)
    os.truncate(path, size)
    return str(path)


@pytest.fixture(params=["sparse", "FIFO", "device"])
def unreadable(request, tmp_path):
    path = tmp_path / ARCHIVE
    {"sparse": sparse, "FIFO": os.mkfifo, "device": lambda link: link.symlink_to("/dev/zero")}[request.param](path)
    return str(path)


def raised_within(memory, function, *arguments, kind=Refused):
    """Returns the exception of a call that may allocate `memory` bytes."""
    tracemalloc.start()
    try:
        with pytest.raises(kind) as raised:
            function(*arguments)
        assert tracemalloc.get_traced_memory()[1] < memory
    finally:
        tracemalloc.stop()
    return raised.value


@pytest.mark.parametrize("reader", READERS)
def test_file_is_refused_unread_and_is_not_absent(reader, unreadable):
    refusal = raised_within(MIB, READERS[reader], unreadable).refusal
    assert (refusal.code, unreadable in refusal.message) == ("limit_exceeded", True)


def test_stored_file_is_unreadable(unreadable):
    assert raised_within(MIB, RECORD.read, unreadable, dict).refusal.code == "record_unreadable"


def test_lease_is_unreadable(unreadable, tmp_path):
    os.rename(unreadable, tmp_path / "etcd.lease")
    directory = os.open(tmp_path, os.O_RDONLY)
    try:
        error = raised_within(MIB, lease_file._read_lease, directory, str(tmp_path), "etcd", kind=(Refused, OSError))
    finally:
        os.close(directory)
    assert (tmp_path / "etcd.lease").is_symlink() or error.refusal.code == "record_unreadable"


def test_file_at_the_limit_is_read_and_one_more_byte_is_not(tmp_path):
    assert len(bounded.read_bytes(sparse(tmp_path / "file", bounded.MAX_FILE_BYTES))) == bounded.MAX_FILE_BYTES
    raised_within(MIB, bounded.read_bytes, sparse(tmp_path / "file", bounded.MAX_FILE_BYTES + 1))


def test_endless_stream_is_refused():
    with open("/dev/zero", "rb") as stream:
        raised_within(bounded.MAX_FILE_BYTES + 3 * MIB, bounded.read_stream, stream, "download")


def test_masked_unit_is_empty(tmp_path):
    (tmp_path / "etcd.service").symlink_to(os.devnull)
    assert bounded.read_bytes(tmp_path / "etcd.service") == b""


@pytest.mark.parametrize("start", [b"", b"\x30\x00"])
def test_zeros_within_the_limit_are_not_parsed_as_der(start):
    raised_within(4 * MIB, pem.certificates, start + bytes(MIB), kind=pem.PemError)


def test_discovery_searches_any_file_but_uses_no_part_of_an_oversized_one(tmp_path):
    path = sparse(tmp_path / "etcd.conf", start=b"ETCD_NAME=a\n")
    assert host_files.searched_text(path).startswith("ETCD_NAME")
    files = host_files.HostFiles({})
    for read in (host_files.read_text, files.read, files.load):
        assert raised_within(MIB, read, path).refusal.code == "limit_exceeded"


@pytest.mark.parametrize(
    "text",
    [
        "[" * 1200 + "]" * 1200,
        "#" * (bounded.MAX_YAML_BYTES + 1),
        f"a0: &a0 {'x' * 1000}\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}]\n" for n in range(40)),
    ],
    ids=["deep", "large", "aliases"],
)
def test_yaml_is_refused(text):
    assert raised_within(16 * MIB, _host_discovery._parse_yaml, "etcd.yaml", text).refusal.code == "limit_exceeded"


def test_directory_is_listed_down_to_the_limit(tmp_path):
    deepest = tmp_path.joinpath(*"d" * bounded.MAX_DEPTH)
    deepest.mkdir(parents=True)
    (deepest / "etcd.db").touch()
    assert BucketFiles().add_tree(str(tmp_path)).unknown == [str(deepest / "etcd.db")]
    (deepest / "d").mkdir()
    assert raised_within(MIB, BucketFiles().add_tree, str(tmp_path)).refusal.code == "limit_exceeded"


def test_any_other_nesting_is_a_refusal():
    def descend():
        return descend()

    assert run_function(descend, {}, check_mode=False, context=MODULE)["refusal"]["code"] == "limit_exceeded"


def list_databases(file):
    return list(archives.databases(file, 2**40))


@pytest.mark.parametrize("kind", [tarfile.XHDTYPE, tarfile.GNUTYPE_LONGNAME])
def test_large_tar_header_is_refused(kind, tmp_path):
    header = tarfile.TarInfo("header")
    header.type, header.size = kind, 2**29
    with open(sparse(tmp_path / "tar", start=header.tobuf()), "rb") as file:
        raised_within(MIB, list_databases, file)
    (tmp_path / ARCHIVE).write_bytes(gzip.compress(header.tobuf()))
    raised_within(MIB, READERS["release"], str(tmp_path / ARCHIVE))


def test_entries_of_a_tar_file_are_not_kept():
    file = io.BytesIO(tarfile.TarInfo("file").tobuf() * 100)
    with tarfile.open(fileobj=file, mode="r|", tarinfo=archives.TarHeader) as archive:
        assert (len(list(archive)), len(archive.members)) == (100, 1)


def test_large_zip_directory_is_refused(tmp_path):
    path = sparse(tmp_path / "zip", start=b"PK\x03\x04")
    with open(path, "ab") as file:
        file.write(b"PK\x05\x06" + bytes(8) + (2**30).to_bytes(4, "little") + bytes(6))
    with open(path, "rb") as file:
        raised_within(MIB, list_databases, file)


@pytest.mark.parametrize("method", [zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA])
def test_large_zip_entry_that_cannot_be_streamed_is_refused(method):
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w", method) as archive:
        archive.writestr("db", b"")
        archive.getinfo("db").file_size = 2**30
    raised_within(MIB, list_databases, io.BytesIO(file.getvalue()))


def test_large_header_of_an_increment_is_refused():
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("increment.json", bytes(64 * MIB))
    raised_within(bounded.MAX_FILE_BYTES + 8 * MIB, Increment, file, "increment")


# Calls that read a file whole. The reason for each exception is beside it.
WHOLE_READS = {
    "module_utils/_client/net/tls.py": {"outgoing.read"},  # A buffer in memory.
    "module_utils/_operations/host/user_command.py": {"output.read"},  # After a seek to the tail.
    "modules/host_functions.py": {"zlib.decompress"},  # The collection's own sources.
    "plugin_utils/_bundle.py": {"Path(path).read_text"},  # The same.
    "plugin_utils/_target.py": {"path.read_text"},  # The same.
    "plugin_utils/_leases.py": {"_file(host).read_text"},  # Written by this run, in its private directory.
    "plugin_utils/_plaintext.py": {"note.read_text"},  # The same.
    "plugin_utils/_compat.py": {"loader._get_file_contents"},  # After `require_small`.
    "plugin_utils/_role_variables.py": {"self._loader.load_from_file", "loader.load_from_file"},  # Already loaded.
}
_ALWAYS_WHOLE = re.compile(
    r".*\.(read_text|read_bytes|readlines|readall|decompress|_get_file_contents|load_from_file)|(json|yaml)\.load"
    r"|.*zip\.read|zipfile\.ZipFile"
)


def whole_reads(source):
    """Returns the functions and methods with which a source reads without a limit."""
    found = set()
    for call in (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Call)):
        name = ast.unparse(call.func)
        # `version.read` returns one record of a database.
        lacks_size = name.endswith((".read", ".readline")) and not call.args and name != "version.read"
        writes_zip = name == "zipfile.ZipFile" and (len(call.args) > 1 or "_ZipSource" in ast.unparse(call))
        if lacks_size or (_ALWAYS_WHOLE.fullmatch(name) and not writes_zip):
            found.add(name)
    return found


@pytest.mark.parametrize("source", ["f.read()", "f.readline()", "p.read_text()", "json.load(f)", "zipfile.ZipFile(f)"])
def test_whole_read_is_found(source):
    assert whole_reads(source)


def test_only_the_bounded_reader_reads_files_whole():
    plugins = ROOT / "plugins"
    found = {str(path.relative_to(plugins)): whole_reads(path.read_text()) for path in plugins.rglob("*.py")}
    new = {path: names - WHOLE_READS.get(path, set()) for path, names in found.items()}
    assert {path: names for path, names in new.items() if names} == {}


# The limits in the code, by the start of their row.
ROWS = {
    "Certificate, key": {bounded.MAX_FILE_BYTES},
    "YAML": {bounded.MAX_YAML_BYTES},
    "Nesting": {bounded.MAX_DEPTH},
    "Release": {bounded.MAX_DATA_BYTES},
    "WAL record": {write_ahead_log._MAX_RECORD_BYTES, database.MAX_PAGE_BYTES},
    "Unpacked snapshot": {snapshot_input.DEFAULT_MAX_SIZE},
    "Database bucket": {database_pages._MAX_BUCKET_BYTES},
    "Users": {database_changes._MAX_ELEMENTS},
    "Response": {transport.MAX_RESPONSE_BYTES},
    "Members": {responses._MAX_MEMBERS_AND_URLS},
    "Commands": {start._MAX_STEPS},
    "Cluster name": {checks._MAX_NAME_LENGTH},
    "New root password": {authentication.MAX_PASSWORD_BYTES},
    "Certificate validity": {checks.MAX_DAYS},
    "Leases": {checkpoints._MAX_ITEMS},
    "Expired keys": {history._MAX_EXPIRING_KEYS},
    "Kubernetes objects": {objects._MAX_OBJECTS},
}


def test_page_has_the_limits_of_the_code():
    page = (ROOT / "docs/reference/limits.md").read_text()
    rows = re.findall(r"(?m)^\| (.+) \| ([\d,]+) ?(\w*) \|$", page)
    for (subject, number, unit), (first_words, limits) in zip(rows, ROWS.items(), strict=True):
        assert subject.startswith(first_words)
        assert {int(number.replace(",", "")) * {"MiB": MIB, "GiB": 2**30}.get(unit, 1)} == limits, subject
    assert f"the first {bounded.SEARCHED_BYTES // MIB} MiB" in page
