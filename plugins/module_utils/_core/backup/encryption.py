# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Key files, and refusals for backups that cannot be encrypted or decrypted. No refusal repeats a private key."""

from __future__ import annotations

import re
import typing as t

from ..records.snapshots import ListedBackup, SnapshotData
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..refusals.refusal import Refusal
from ..state.peer_urls import addresses
from ..state.text import decode_keys

# The last alternative is the start of an OpenSSH key without its header.
_PRIVATE_KEY = re.compile(
    r"AGE-SECRET-KEY-|AGE-PLUGIN-\S+-1\w|PRIVATE KEY ?---|PuTTY-User-Key-File|b3BlbnNzaC1rZXkt", re.IGNORECASE
)
_IDENTITY = re.compile(r"-----BEGIN .*?-----END [A-Z ]+-----|AGE-[\w.+-]+", re.DOTALL)
_KEY_DATA = re.compile(r"(age1\w{12})?[A-Za-z0-9+/=]{32,}")
_LONG_KEY = re.compile(r"(\S{68})\S+")
_POST_QUANTUM = ("age1pq1", "age1tagpq1", "AGE-SECRET-KEY-PQ-")
_POST_QUANTUM_SINCE = (1, 3)
_UPGRADE = "Replace age on {} with version 1.3 or newer from https://age-encryption.org"
# A module cannot tell a literal [] from the result of a template.
_NO_KEYS = Advice("set allow_plaintext: true", "to a literal []")
_CLASSIC_KEY = "age-keygen makes a classic key; from version 1.4, add -pq=false."


def has_private_key(text: str) -> bool:
    """Returns whether the text has a private key, even in UTF-16 that was read as UTF-8, or in such text's `repr`."""
    return bool(_PRIVATE_KEY.search(text.replace("\0", "").replace(r"\x00", "")))


def key_file_lines(text: str) -> list[str]:
    """Returns the lines of a key file, without indentation."""
    # Ansible's lookup `file` reads any file as UTF-8, and keeps the other bytes as surrogates.
    decoded = decode_keys(text.encode("utf-8", "surrogateescape"))
    return [line.strip() for line in re.split(r"\r\n?|\n", decoded)]


def split_identities(text: str) -> list[str]:
    """Returns the private keys in an age identity file. Plugin keys come last, because they may wait for a device."""
    lines = [line.partition("#")[0] for line in key_file_lines(text)]
    return sorted(_IDENTITY.findall("\n".join(lines)), key=lambda key: key.startswith("AGE-PLUGIN-"))


def without_keys(text: str) -> str:
    """Returns the text with anything that may be key data replaced by `...`. Keeps the start of an age public key."""
    return _KEY_DATA.sub(r"\1...", text)


def is_post_quantum(key: str) -> bool:
    return key.startswith(_POST_QUANTUM)


def supports_post_quantum(version: str) -> bool:
    """Returns whether age supports post-quantum keys, given the output of `age --version`."""
    return tuple(map(int, re.findall("[0-9]+", version))) >= _POST_QUANTUM_SINCE


def age_missing(machine: str, cause: str) -> Refusal:
    return Refusal(
        codes.BINARY_UNAVAILABLE,
        f"encrypted backups need the program age, which cannot be started on {machine}: {cause}",
        "Install it there, for example with apt install age.",
    )


def encryption_failed(machine: str, cause: str) -> Refusal:
    """Returns the refusal for a backup that age has failed to encrypt."""
    return Refusal(
        codes.ENCRYPTION_FAILED,
        f"age cannot encrypt the backup on {machine}: {cause}",
        advise("Check that age works there, and accepts the keys in {}.", terms.option("recipients")),
    )


def plain_upload(subject: str) -> Refusal:
    """Returns the refusal of an off-site command without recipients. `subject` names the command."""
    return Refusal(
        codes.RECIPIENTS_MISSING,
        f"the recipients are blank or not set, so {subject} would upload all of the cluster's data in plaintext",
        advise("Set {} to public keys from age-keygen, or {} for plaintext.", terms.option("recipients"), _NO_KEYS),
    )


def check_plain_backup(backups: t.Sequence[ListedBackup], snapshot: SnapshotData | None) -> Refusal | None:
    """Refuses a plain snapshot if the newest backup of its cluster is encrypted. `backups` has the newest first.

    Check mode has no `snapshot` that identifies the cluster, so it refuses only a directory without plain backups.
    """
    relevant = [backup for backup in backups if not backup["replay"]]
    if snapshot:
        relevant = [backup for backup in relevant if _is_same_cluster(backup, snapshot)][:1]
    if not relevant or not all(backup["is_encrypted"] for backup in relevant):
        return None
    return Refusal(
        codes.RECIPIENTS_MISSING,
        f"the recipients are blank or not set, but the newest backup, {relevant[0]['path']}, is encrypted",
        advise("Set {} to the public keys, or {} for a plain backup.", terms.option("recipients"), _NO_KEYS),
    )


def _is_same_cluster(backup: ListedBackup, snapshot: SnapshotData) -> bool:
    """Returns whether an earlier backup shares its cluster ID or a peer address with a new snapshot."""
    earlier = addresses([url for member in backup["members"] for url in member["peer_urls"]])
    current = addresses([url for member in snapshot["members"] or () for url in member["peer_urls"]])
    # A restore changes the ID and keeps the addresses.
    return backup["cluster_id"] == snapshot["cluster_id"] or not earlier.isdisjoint(current)


def rejected_recipient(machine: str, position: int, cause: str) -> Refusal:
    return Refusal(
        codes.ENCRYPTION_FAILED,
        f"age on {machine} cannot encrypt for recipient {position}: {cause}",
        advise(
            "Correct or remove it in {}. A recipient is what age-keygen -y prints, or an ssh-ed25519 or ssh-rsa "
            "public key. For a file of keys, use lookup('file', PATH) instead of its path.",
            terms.option("recipients"),
        ),
    )


def mixed_recipients() -> Refusal:
    return Refusal(
        codes.ENCRYPTION_FAILED,
        "age cannot encrypt one file for both post-quantum keys (age1pq1...) and classic or SSH keys",
        advise("Use only one kind in {}. {}", terms.option("recipients"), _CLASSIC_KEY),
    )


def too_old_to_encrypt(machine: str, version: str) -> Refusal:
    return Refusal(
        codes.ENCRYPTION_FAILED,
        f"age {version} on {machine} cannot encrypt for a post-quantum key",
        advise(
            "{}, or use only classic keys in {}. {}", _UPGRADE.format(machine), terms.option("recipients"), _CLASSIC_KEY
        ),
    )


def too_old_to_decrypt(path: str, machine: str, version: str) -> Refusal:
    return Refusal(
        codes.IDENTITY_UNUSABLE,
        f"cannot decrypt {path}: age {version} on {machine} cannot use a post-quantum key",
        f"{_UPGRADE.format(machine)}.",
    )


def needs_identity(path: str) -> Refusal:
    """Returns the refusal for an encrypted file that was given to a module that cannot decrypt."""
    step = Advice("Decrypt it with age --decrypt.", "Run this with the encrypted file on the controller.")
    return Refusal(codes.NOT_A_SNAPSHOT, f"{path} is encrypted with age", step)


def unusable_identity(path: str, problem: str, recipients: tuple[str, ...] = ()) -> Refusal:
    """Returns the refusal for a backup that cannot be decrypted with the given private keys.

    `recipients` are the public keys in the backup's record.
    """
    owner = _LONG_KEY.sub(r"\1...", " or ".join(recipients)) or "one of its recipients"
    return Refusal(
        codes.IDENTITY_UNUSABLE,
        f"cannot decrypt {path}: {problem}",
        advise("Set {} to a file on the controller with the private key of {}.", terms.option("identity"), owner),
    )
