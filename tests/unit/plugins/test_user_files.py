# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every reader of a user's text file gives the same result, however an editor has saved that file."""

from types import SimpleNamespace

import pytest
import trustme
from ansible.parsing.dataloader import DataLoader
from ansible_collections.quorum.etcd.plugins.module_utils._client.auth.password_file import root_login
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import AUTH_FAILED, EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.encryption import split_identities
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.recipients import (
    parse_recipients,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki import pem, tls_files
from ansible_collections.quorum.etcd.plugins.module_utils._functions.release_archive import Release
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls.ca_directory import observe_ca_directory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls.issuing import Signer
from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext, _sibling_inventories

CA = trustme.CA()
CERTIFICATE = CA.cert_pem.bytes().decode()
KEY = CA.private_key_pem.bytes().decode()
OTHER_CERTIFICATE = trustme.CA().cert_pem.bytes().decode()
RECIPIENT = "age1" + "q" * 58
IDENTITY = "AGE-SECRET-KEY-1TESTONLY"
BOM = "\N{ZERO WIDTH NO-BREAK SPACE}"

SAVED = {
    "clean": lambda text: text.encode(),
    "no final newline": lambda text: text.rstrip().encode(),
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
    "UTF-8 with a BOM": lambda text: text.encode("utf-8-sig"),
    "PowerShell": lambda text: (BOM + text.replace("\n", "\r\n")).encode("utf-16-le"),
    "UTF-16BE": lambda text: (BOM + text).encode("utf-16-be"),
    "UTF-16LE without a BOM": lambda text: text.encode("utf-16-le"),
    "UTF-16BE without a BOM": lambda text: text.encode("utf-16-be"),
    "UTF-32": lambda text: text.encode("utf-32"),
}


def installed(kind):
    """Returns a reader that gives the blocks that etcd finds in the file that the role installs."""
    return lambda path: pem.strict_blocks(tls_files.normalize(path.read_bytes(), kind).encode())


def ca_key_problem(path):
    (path.parent / "ca.crt").write_text(CERTIFICATE)
    Signer(str(path.parent / "ca.crt"), str(path), None, "")
    return observe_ca_directory(str(path.parent), {"ca": CERTIFICATE}, "", {}).keys["ca"].problem


def identities(path):
    return split_identities(_plaintext.identity(str(path), SimpleNamespace(_loader=DataLoader())).read(str(path)))


def recipients(path):
    # Ansible's lookup `file` decodes the file like this.
    return parse_recipients([path.read_bytes().decode("utf-8", "surrogateescape").rstrip()])


def checksum(path):
    return Release(str(path.parent), "3.6.9", "amd64").checksum("")


# The name of each file, with its text, its reader and the result.
READERS = {
    "member.crt": (CERTIFICATE, installed(tls_files.CERTIFICATE), pem.strict_blocks(CERTIFICATE.encode())),
    "member.key": (KEY, installed(tls_files.KEY), pem.strict_blocks(KEY.encode())),
    "bundle.crt": (f"# Zürich\n{CERTIFICATE}", installed(tls_files.BUNDLE), pem.strict_blocks(CERTIFICATE.encode())),
    "ca.key": (KEY, ca_key_problem, ""),
    "identity.txt": (f"# Zoë\n{IDENTITY}\n{KEY}", identities, [IDENTITY, KEY.strip()]),
    "recipients.txt": (f"# Zoë\n{RECIPIENT}\n", recipients, [RECIPIENT]),
    "password": (" pä\fss \nignored\n", lambda path: root_login(str(path))["password"], " pä\fss "),
    "SHA256SUMS": ("0a1b  etcd-v3.6.9-linux-amd64.tar.gz\n", checksum, "sha256:0a1b"),
    "hosts.ini": ("[etcd]\nn1\n", lambda path: _sibling_inventories.text_of(path).strip(), "[etcd]\nn1"),
}


@pytest.mark.parametrize("form", SAVED)
@pytest.mark.parametrize("name", READERS)
def test_the_result_does_not_depend_on_how_the_file_was_saved(tmp_path, name, form):
    text, read, expected = READERS[name]
    (tmp_path / name).write_bytes(SAVED[form](text))
    assert read(tmp_path / name) == expected


@pytest.mark.parametrize("form", SAVED)
def test_a_file_that_etcd_reads_itself_is_refused_unless_it_is_plain_text(form):
    problem = tls_files.format_problem(SAVED[form](CERTIFICATE), tls_files.CERTIFICATE)
    assert bool(problem) == (form not in ("clean", "no final newline", "CRLF"))


@pytest.mark.parametrize("second", ["clean", "UTF-8 with a BOM", "PowerShell"])
@pytest.mark.parametrize("first", ["clean", "UTF-8 with a BOM", "PowerShell"])
@pytest.mark.parametrize("name", ["bundle.crt", "identity.txt", "recipients.txt"])
def test_the_parts_of_a_file_of_keys_may_differ_in_their_encoding(tmp_path, name, first, second):
    text, read, expected = READERS[name]
    commented_out = "# " + OTHER_CERTIFICATE.replace("\n", " ") + "\n"
    (tmp_path / name).write_bytes(SAVED[first](commented_out) + SAVED[second](text) + SAVED[first](commented_out))
    assert read(tmp_path / name) == expected


def test_a_password_in_an_unknown_encoding_is_refused(tmp_path):
    (tmp_path / "password").write_bytes("päss\n".encode("cp1252"))
    with pytest.raises(EtcdError) as raised:
        root_login(str(tmp_path / "password"))
    assert raised.value.code == AUTH_FAILED
