# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds secrets in Ansible's output, also where they are encoded."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterator, Mapping

PEM_LABEL = "PRIVATE KEY-----"
_PRIVATE_KEY = re.compile(rf"{PEM_LABEL}\n([A-Za-z0-9+/=\n]+)-----END")
_PEM_LINE_LENGTH = 64
_CONTEXT = 150


def encoded_forms(secret: str) -> Iterator[str]:
    """Yields the secret as plain text, as in a JSON string, and at each of the three alignments in Base64 text."""
    yield secret
    yield json.dumps(secret)[1:-1]
    data = secret.encode()
    for start in range(3):
        whole_groups = (len(data) - start) // 3 * 3
        yield base64.b64encode(data[start : start + whole_groups]).decode()


def key_lines(text: str) -> list[str]:
    """Returns one line of each private key in PEM text. A single line is found however line breaks are escaped.

    The last full line is used, because the first is mostly a header that all keys share.
    """
    bodies = (body.split() for body in _PRIVATE_KEY.findall(text))
    return [[line for line in lines if len(line) == _PEM_LINE_LENGTH][-1] for lines in bodies]


def leaks(output: str, secrets: Mapping[str, str]) -> dict[str, str]:
    """Returns the output around each leaked secret, by description. `secrets` maps each secret to its description."""
    excerpts = {}
    for secret, description in secrets.items():
        for position in (output.find(form) for form in encoded_forms(secret)):
            if position >= 0:
                excerpts.setdefault(description, output[max(position - _CONTEXT, 0) : position + _CONTEXT])
    return excerpts
