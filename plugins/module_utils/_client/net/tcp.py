# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""TCP connections with one deadline for name resolution, connecting and subsequent I/O."""

from __future__ import annotations

import errno
import socket
import threading
import time
import typing as t

# A socket timeout and the operating system's connect timeout are separate classes before Python 3.10.
TIMED_OUT = (socket.timeout, TimeoutError)


class ConnectTimeout(socket.timeout):
    """The connection attempt was neither accepted nor refused in time."""


def describe_connect_error(error: OSError, port: int) -> str:
    """Describes a failed connection attempt, with the likely cause of a timeout or an ICMP rejection.

    If only etcd is down, the host refuses with a TCP reset. A firewall drops the packets, or rejects them with ICMP
    "prohibited", which the operating system reports as "No route to host".
    """
    if isinstance(error, ConnectTimeout):
        return f"the connection timed out; most likely a firewall drops packets to port {port}, or the host is down"
    if isinstance(error, TIMED_OUT):
        return f"the connection timed out ({error})"
    message = error_text(error)
    if error.errno == errno.EHOSTUNREACH:
        return f"{message}; most likely a firewall rejects connections to port {port}, or the host is down"
    return message


def is_firewalled(error: OSError) -> bool:
    """Returns whether a firewall is the most likely cause of a failed connection attempt."""
    return isinstance(error, ConnectTimeout) or error.errno == errno.EHOSTUNREACH


def error_text(error: Exception) -> str:
    """Returns the message of an exception, without its errno."""
    if isinstance(error, OSError) and error.strerror:
        return error.strerror
    return str(error) or type(error).__name__


def seconds_until(deadline: float) -> float:
    """Returns the seconds until the time.monotonic() deadline. Raises socket.timeout if it has passed."""
    left = deadline - time.monotonic()
    if left <= 0:
        raise socket.timeout("timed out")
    return left


def open_tcp(
    host: str, port: int, deadline: float, own_listener: t.Callable[[str], str] | None = None
) -> socket.socket:
    """Connects to the first reachable IP address of `host`. Raises OSError, including socket.timeout.

    `own_listener` is for connections to this host itself. It receives each resolved address, and may return a local
    listen address. The socket is then bound to the resolved address, and connects to the listen address instead.
    Otherwise the kernel chooses the source address.
    """
    addresses = resolve(host, port, deadline)
    last_error: OSError = OSError(f"{host} has no address")
    for index, (family, kind, protocol, _name, address) in enumerate(addresses):
        sock = socket.socket(family, kind, protocol)
        try:
            # Each address that is left gets an equal share of the time.
            sock.settimeout(seconds_until(deadline) / (len(addresses) - index))
            listener = own_listener(address[0]) if own_listener else ""
            if listener:
                sock.bind((address[0], 0, *address[2:]))
                _connect(sock, (listener, *address[1:]))
            else:
                _connect(sock, address)
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return sock
        except OSError as error:
            sock.close()
            last_error = error
    raise last_error


def _connect(sock: socket.socket, address: t.Any) -> None:
    try:
        sock.connect(address)
    except TIMED_OUT as error:
        raise ConnectTimeout("timed out") from error


def resolve(host: str, port: int, deadline: float) -> list[t.Any]:
    """Returns the `getaddrinfo` results for an IP address or a host name, by the deadline. Raises OSError."""
    try:
        return _addresses(host, port, socket.AI_NUMERICHOST)
    except OSError:
        return _resolve_name(host, port, deadline)


def _addresses(host: str, port: int, flags: int = 0) -> list[t.Any]:
    try:
        return socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=flags)
    except UnicodeError as error:
        raise OSError(f"{host} is not a valid DNS name: {error}") from error


def _resolve_name(host: str, port: int, deadline: float) -> list[t.Any]:
    """Looks up a host name. Raises OSError, which is socket.timeout if the deadline passes."""
    outcome: list[t.Any] = []

    def look_up() -> None:
        try:
            outcome.append(_addresses(host, port))
        except OSError as error:
            outcome.append(error)

    # The system resolver has no timeout parameter, so it runs in a thread that is abandoned at the deadline.
    thread = threading.Thread(target=look_up, daemon=True)
    thread.start()
    thread.join(seconds_until(deadline))
    if not outcome:
        raise socket.timeout(f"timed out resolving {host}")
    if isinstance(outcome[0], OSError):
        raise outcome[0]
    return outcome[0]
