# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Separates the public keys in a user's text. Only age decides whether a key is valid.

age reads one key from each `--recipient`, and ignores whatever follows an SSH key. From a recipients file, it skips
unsupported SSH keys. So each key must become an argument of its own.
"""

from __future__ import annotations

import re
import typing as t

from .encryption import has_private_key, key_file_lines

_SSH_TYPE = r"(?:ssh-(?:ed25519|rsa|dss)|ecdsa-sha2-|sk-ssh-|sk-ecdsa-)[^\s,]*"
# After a comma, these end the comment of an SSH key: a key, or a file or URL that is meant to provide one.
_NEXT_ITEM = rf"age1\w*(?:[\s,]|$)|{_SSH_TYPE}\s+AA|[~.]*/|github:|[^\s,]+\.(?:pub|txt|keys)\s*(?:,|$)"
_ITEM = re.compile(
    rf"(?P<ssh_key>{_SSH_TYPE}\s+[^\s,]+)(?P<ssh_comment>[^#]*?(?=,\s*(?:{_NEXT_ITEM}))|.*)"
    r"|(?P<comment>#.*)"
    r"|(?P<word>[^\s,]+)"
)
# Also matches a truncated key, and one whose prefix is mistyped.
_KEY_DATA = re.compile(r"age1[a-z0-9]{20}|[ac-hj-np-z02-9]{58}|AAAA[A-Za-z0-9+/]{20}")
_KEYGEN_LABEL = re.compile(r"^public key:\s*(?=\S)", re.IGNORECASE)
_KEYGEN_COMMENT = re.compile(r"#\s*public key:\s*(age1\w{20,})$", re.IGNORECASE)


class InvalidRecipients(ValueError):
    """An unusable list of age recipients. The message has the cause and the next step, and no part of the input."""


def parse_recipients(entries: t.Sequence[str]) -> list[str]:
    """Returns each recipient once. An entry is a key, several keys, or the content of a recipients file.

    The result is empty only if there are no entries. Raises InvalidRecipients.
    """
    lines = [line for entry in entries for line in _lines_of(entry)]
    recipients = [recipient for line in lines for recipient in _recipients_in(line)]
    for line in lines:
        commented_key = _KEYGEN_COMMENT.match(line)
        if commented_key and commented_key[1] not in recipients:
            raise InvalidRecipients(
                'It has a key only after "# public key:", where age ignores it. '
                "Put that key on a line of its own, or delete the comment."
            )
    if entries and not recipients:
        raise InvalidRecipients("It has no key. Put each public key on a line of its own, outside the comments.")
    return list(dict.fromkeys(recipients))


def _lines_of(entry: str) -> list[str]:
    """Returns the lines of one item of `recipients`. Raises InvalidRecipients if it is empty or has a private key."""
    if has_private_key(entry):
        raise InvalidRecipients("It has a private key. Use the public one, which age-keygen -y prints.")
    lines = key_file_lines(entry)
    # An empty item is a failed lookup rather than a wish for plaintext.
    if not any(lines):
        raise InvalidRecipients("It has an empty item. Remove it, or check the lookup that it comes from.")
    return lines


def _recipients_in(line: str) -> t.Iterator[str]:
    """Yields the recipients in a line. An SSH key keeps its comment, which names its owner in the backup's record."""
    if line.startswith("#"):
        return
    for match in _ITEM.finditer(_KEYGEN_LABEL.sub("", line)):
        comment = match["ssh_comment"] or match["comment"] or ""
        if _KEY_DATA.search(comment):
            raise InvalidRecipients(
                "It has a key in the comment of another key, where age ignores it. "
                "Put each key on a line or in a list item of its own."
            )
        if match["word"]:
            yield match["word"]
        elif match["ssh_key"] and comment.startswith(","):
            # A comment starts with a space, so these are further items.
            yield match["ssh_key"]
            yield from _recipients_in(comment)
        elif match["ssh_key"]:
            yield match[0].rstrip(", \t")
