# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the variables that hold the keys of encrypted backups.

They are not in converters.py, because every module imports that file, and a host compiles its imports for each task.
"""

from __future__ import annotations

import typing as t

from ..backup.encryption import has_private_key
from ..backup.recipients import InvalidRecipients, parse_recipients
from .converters import ConversionError, list_of, optional_text, text


def key_path(value: t.Any) -> str:
    """Converts the optional path of an age identity file. Rejects a value that contains the private key itself."""
    if has_private_key(str(value)):
        raise ConversionError("It must be the path of a file on the controller, not the key itself.")
    return optional_text(value)


def public_keys(value: t.Any) -> list[str]:
    """Returns the age public keys in a list, or in the text of a recipients file."""
    is_file_text = isinstance(value, str) and value.strip()[:1] not in ("", "[", "{")
    try:
        if is_file_text:
            # The text is not split like a list, because its comments may have commas.
            return parse_recipients([value])
        return parse_recipients(list_of(text)(value))
    except InvalidRecipients as problem:
        raise ConversionError(str(problem)) from None
