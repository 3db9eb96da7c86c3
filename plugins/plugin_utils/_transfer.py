# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The transfer of large files without SSH compression, where that is faster.

Ansible's default `ssh_args` have `-C`, which limits a transfer to the speed of zlib on one core. A shared connection
keeps the compression with which it was opened, so such a transfer opens a second one. Ansible's own plugin still moves
the file, with all other settings of the user.
"""

from __future__ import annotations

import contextlib
import re
import secrets
import time
import typing as t
import zlib

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ._compat import Data, has_default_value, temporary_options

_MIB = 1024 * 1024
# A smaller file would gain less than the second login, or the login and the probe, can cost.
MIN_COMPRESSED_BYTES = 8 * _MIB
MIN_PROBED_BYTES = 64 * _MIB
_PROBE_BYTES = 2 * _MIB
# 134 Mbit/s. A slower link keeps the compression, however busy the controller is.
_MAX_FAST_SECONDS = 0.125
# A busy controller delays a probe, mostly while it uploads to several hosts. That cannot explain a very slow one.
_UPLOAD_PROBES = 4
_BYTES_PER_EXTRA_PROBE = 256 * _MIB
_FETCH_PROBES = 2
_MAX_DELAYED_SECONDS = 1.0
_IDLE_PROBES = 2
_SAMPLES_PER_PROBE = 4

_SSH_PLUGINS = ("ssh", "ansible.builtin.ssh", "ansible.legacy.ssh")
_OTHER_ARGUMENTS = ("ssh_common_args", "ssh_extra_args", "sftp_extra_args", "scp_extra_args")
# On a terminal, a probe would wait forever for the end of its input.
_NO_TERMINAL = "-o RequestTTY=no"
# The options and flags for compression, shared connections and terminals.
_OWN_CHOICE = re.compile(r"(?i:compression|control(master|path|persist)|requesttty)|(^|\s)-[46AaKkqTvXxY]*[CMSt]")


class Transfer(t.NamedTuple):
    """The size in bytes and the direction of a file transfer between the controller and a host."""

    size: int
    is_upload: bool
    # SSH cannot shrink such a file, so the speed of the link does not matter.
    is_compressed: bool = False


@contextlib.contextmanager
def at_link_speed(action: t.Any, variables: Data, transfer: Transfer) -> t.Iterator[None]:
    """Turns off the compression of the action's connection within the block, if the transfer gains from that."""
    connection = action._connection
    minimum = MIN_COMPRESSED_BYTES if transfer.is_compressed else MIN_PROBED_BYTES
    if transfer.size >= minimum and _compresses_by_default(connection, _connection_variables(action._task, variables)):
        with _uncompressed(connection):
            if _is_faster(connection, transfer):
                Display().vvv("quorum.etcd transfers the file without SSH compression")
                yield
                return
    yield


def _connection_variables(task: t.Any, variables: Data) -> Data:
    """Returns the variables of the connected host. A user's own task may have `delegate_to`."""
    return t.cast(Data, variables.get("ansible_delegated_vars", {}).get(task.delegate_to, variables))


def _compresses_by_default(connection: t.Any, variables: Data) -> bool:
    """Returns whether this is SSH, and the user has left its compression and its shared connections to Ansible."""
    if getattr(connection, "ansible_name", "") not in _SSH_PLUGINS:
        return False
    if connection.get_option("control_path") or "-C" not in (connection.get_option("ssh_args") or "").split():
        return False
    if any(_OWN_CHOICE.search(connection.get_option(name) or "") for name in _OTHER_ARGUMENTS):
        return False
    return has_default_value(connection, "ssh_args", variables)


@contextlib.contextmanager
def _uncompressed(connection: t.Any) -> t.Iterator[None]:
    """Gives the connection its own SSH master without `-C` in the block. `Compression` in ssh_config still applies."""
    arguments = [word for word in connection.get_option("ssh_args").split() if word != "-C"]
    # The length of a socket's path is limited. This name is as long as those of Ansible.
    socket = f"%(directory)s/{secrets.token_hex(5)}"
    with temporary_options(connection, ssh_args=" ".join([*arguments, _NO_TERMINAL]), control_path=socket):
        try:
            yield
        finally:
            # A master that cannot be stopped expires like any other.
            with contextlib.suppress(AnsibleError, OSError):
                connection.reset()


def _is_faster(connection: t.Any, transfer: Transfer) -> bool:
    """Logs in over the uncompressed connection, and returns whether the transfer should use it."""
    try:
        _probe(connection, 1, transfer.is_upload)
        return transfer.is_compressed or _is_fast_link(connection, transfer)
    except AnsibleError:
        # A host may refuse a second connection.
        return False


def _is_fast_link(connection: t.Any, transfer: Transfer) -> bool:
    """Returns whether the link is faster than zlib, in the direction of the transfer. Raises AnsibleError."""
    is_upload = transfer.is_upload
    overhead = min(_probe(connection, 1, is_upload) for _attempt in range(_IDLE_PROBES))
    attempts = _FETCH_PROBES
    if is_upload:
        attempts = _UPLOAD_PROBES + transfer.size // _BYTES_PER_EXTRA_PROBE
    for _attempt in range(attempts):
        seconds = _probe(connection, _PROBE_BYTES, is_upload) - overhead
        if seconds > _MAX_DELAYED_SECONDS:
            return False
        if seconds < _MAX_FAST_SECONDS and seconds < _compression_seconds():
            return True
    return False


def _compression_seconds() -> float:
    """Returns how long the controller now takes to compress as much data as a probe has."""
    sample = secrets.token_bytes(_PROBE_BYTES // _SAMPLES_PER_PROBE)
    start = time.monotonic()
    zlib.compress(sample)
    return (time.monotonic() - start) * _SAMPLES_PER_PROBE


def _probe(connection: t.Any, size: int, is_upload: bool) -> float:
    """Returns the seconds that a command takes to move `size` bytes. It writes no file. Raises AnsibleError."""
    start = time.monotonic()
    if is_upload:
        code, _stdout, _stderr = connection.exec_command("cat >/dev/null", in_data=bytes(size), sudoable=False)
    else:
        # Ansible would take long to escape unprintable output.
        code, _stdout, _stderr = connection.exec_command(f"head -c {size} /dev/zero | tr -c x x", sudoable=False)
    if code:
        raise AnsibleError(f"The probe of the link has exited with {code}.")
    return time.monotonic() - start
