# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks for a single value or list item of a role variable. Each returns an error message, or "" if it passes."""

from __future__ import annotations

import ipaddress
import re
import typing as t

from ..archive.limits import MAX_INTERVAL_SECONDS, MIN_INTERVAL_SECONDS
from ..config.environment import is_one_line
from ..config.spelling import closest_match
from ..discovery.launch import is_within
from ..refusals.refusal import ACCEPTABLE, CODES
from ..state import peer_urls
from ..state.cluster_name import composed_name
from ..state.versions import EXAMPLE_VERSION

Check = t.Callable[[t.Any], str]
"""A function that returns an error message for a value, or "" if the value is valid."""


def names(text: str) -> frozenset[str]:
    """Returns the set of the words in a text."""
    return frozenset(text.split())


_VERSION = r"[0-9]+[.][0-9]+[.][0-9]+"
_MAX_PORT = 65535
# A calendar expression has at most four fields, and only a timestamp follows its @.
_CRON = re.compile(r"\s*(@[A-Za-z]|[0-9*][0-9*,/-]*(\s+\S+){4})")
# A common name is limited to 64 characters, and a CA's name is the cluster name plus a suffix.
_MAX_NAME_LENGTH = 56
# Certificate timestamps have a four-digit year.
MAX_DAYS = 36500
_DIGEST_LENGTHS = {"md5": 32, "sha1": 40, "sha224": 56, "sha256": 64, "sha384": 96, "sha512": 128}
_REBOOT_SECONDS = names("connect_timeout post_reboot_delay pre_reboot_delay reboot_timeout")
_REBOOT_OPTIONS = names("boot_time_command msg reboot_command search_paths test_command")

# Unsuitable for data, or unsafe for the role to chown to the etcd user.
_SYSTEM_DIRECTORIES = names(
    """
    / /bin /boot /dev /etc /home /lib /lib32 /lib64 /media /mnt /opt /proc /root /run /sbin /srv /sys /tmp /usr /usr/bin
    /usr/lib /usr/local /usr/local/bin /usr/local/lib /usr/local/sbin /usr/sbin /usr/share /var /var/cache /var/lib
    /var/log /var/run /var/spool /var/tmp /etc/systemd /etc/systemd/system
    """
)
# The unit's /tmp is deleted when it stops (PrivateTmp). The others do not survive a reboot.
_VOLATILE_DIRECTORIES = ("/tmp", "/var/tmp", "/run", "/var/run", "/dev", "/proc", "/sys")  # noqa: S108


def matching(pattern: str, expected: str) -> Check:
    """Returns a check that the whole value matches a pattern. `expected` completes the message "It must be ..."."""
    regex = re.compile(pattern)

    def check_pattern(value: t.Any) -> str:
        if regex.fullmatch(str(value)):
            return ""
        return f"It must be {expected}."

    return check_pattern


plain_name = matching(r"[^\s,=\"'\\%$]+", "a name without spaces, commas, quotes and the characters =, \\, % and $")


def between(minimum: int, maximum: int, expected: str) -> Check:
    """Returns a check that a number is in an inclusive range. `expected` is its error message."""
    return lambda value: "" if minimum <= value <= maximum else expected


def wal_interval(seconds: int) -> str:
    """Returns an error message unless the value is a valid interval for archiving the WAL, or 0."""
    if seconds == 0 or MIN_INTERVAL_SECONDS <= seconds <= MAX_INTERVAL_SECONDS:
        return ""
    return f"It must be from {MIN_INTERVAL_SECONDS} to {MAX_INTERVAL_SECONDS} seconds, or 0 to turn the archive off."


def _as_sentence(problem: str) -> str:
    if not problem:
        return ""
    return f"{problem[0].upper()}{problem[1:]}."


def member_url(value: t.Any) -> str:
    """Returns an error message unless the value is a URL that a member can advertise."""
    return _as_sentence(peer_urls.url_error(str(value)))


def listen_url(value: t.Any) -> str:
    """Returns an error message unless the value is a URL on which etcd can listen."""
    return _as_sentence(peer_urls.url_error(str(value), to_listen=True))


def endpoint(value: t.Any) -> str:
    """Returns an error message unless the value is a member's URL, with or without its scheme."""
    url = str(value)
    if "://" not in url:
        url = f"https://{url}"
    return member_url(url)


def _is_ip(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def address(value: t.Any) -> str:
    """Returns an error message unless the value is an IP address or a host name that a member can advertise."""
    text = str(value)
    host = f"[{text}]" if ":" in text and _is_ip(text) else text
    if not text:
        return (
            "Ansible connects through a host name or an address that other members cannot use, and the host has no "
            "IPv4 or IPv6 default route. Set it to the address at which the other members reach the host."
        )
    if not peer_urls.url_error(f"https://{host}:1"):
        return ""
    return (
        "It must be an IP address or a host name, without scheme and port, at which the other members reach the host."
    )


def network(value: str) -> str:
    """Returns an error message unless the value is a subnet in CIDR notation, or may be the name of an interface."""
    try:
        ipaddress.ip_network(value, strict=False)
    except ValueError:
        is_valid = bool(re.fullmatch(r"(?![0-9.]+$)[^\s/,]{1,15}", value))
    else:
        is_valid = "/" in value
    if is_valid:
        return ""
    return "It must be a subnet, such as 10.0.0.0/24, or the name of an interface, such as eth1."


def certificate_name(value: t.Any) -> str:
    """Returns an error message unless the value is an IP address or a host name, which may start with `*.`."""
    text = str(value)
    host = text[len("*.") :] if text.startswith("*.") else text
    resembles_address = re.fullmatch(r"[0-9.]+|.*:.*", host)
    is_host_name = host and not resembles_address and not peer_urls.url_error(f"https://{host}:1")
    if is_host_name or _is_ip(text):
        return ""
    return "It must be a host name or an IP address, without scheme and port."


def directory(value: t.Any) -> str:
    """Returns an error message unless the value is a normalized absolute path without special characters."""
    text = str(value)
    parts = text.rstrip("/").split("/")[1:]
    if not text.startswith("/"):
        return "It must be an absolute path."
    if any(part in ("", ".", "..") for part in parts):
        return "It must be a path without empty, . and .. parts."
    if re.search(r"[\s\"'\\%$]", text):
        return "It must be a path without spaces, quotes and the characters \\, % and $."
    return ""


def dedicated_directory(value: t.Any) -> str:
    """Returns an error message unless the value is a valid path, and not a system directory such as /var/lib."""
    text = str(value)
    if text and (text.rstrip("/") or "/") in _SYSTEM_DIRECTORIES:
        return "This is a system directory. Use a directory dedicated to etcd."
    return directory(value)


def persistent_directory(value: t.Any) -> str:
    """Returns an error message unless the value is a directory for etcd alone, whose contents survive a restart."""
    problem = dedicated_directory(value)
    if not problem and any(is_within(str(value), volatile) for volatile in _VOLATILE_DIRECTORIES):
        return "This directory does not survive a restart. Use a directory on persistent storage."
    return problem


def optional(check: Check) -> Check:
    """Returns a check that accepts an empty string and None, and passes any other value to `check`."""
    return lambda value: "" if value in ("", None) else check(value)


def refusal_code(value: t.Any) -> str:
    """Returns an error message unless the value is the code of a refusal that the user may override."""
    code = str(value)
    if code in ACCEPTABLE:
        return ""
    if code in CODES:
        return "This refusal cannot be overridden, see docs/reference/refusals.md."
    suggestion = closest_match(code, ACCEPTABLE)
    if suggestion:
        return f"Did you mean {suggestion}?"
    return f"It must be one of {', '.join(ACCEPTABLE)}."


def checksum(value: t.Any) -> str:
    """Returns an error message unless the value is `ALGORITHM:DIGEST`, or `ALGORITHM:URL` of a checksum file."""
    algorithm, _colon, rest = str(value).partition(":")
    if re.match(r"(https?|ftp|file)://", rest) and algorithm in _DIGEST_LENGTHS:
        return ""
    if algorithm in _DIGEST_LENGTHS and re.fullmatch(r"[0-9a-fA-F]+", rest) and len(rest) == _DIGEST_LENGTHS[algorithm]:
        return ""
    return "It must be the algorithm and the checksum, for example sha256: and 64 hexadecimal digits."


def fits_unit_line(value: t.Any) -> bool:
    """Returns whether a value stays on its line of a unit file. An unescaped trailing backslash continues the line."""
    return is_one_line(value) and not str(value).rstrip().replace("\\\\", "").endswith("\\")


def calendar(value: str) -> str:
    """Returns an error message for a value that is clearly no systemd calendar expression, such as one for cron.

    The full syntax is checked on the host, by systemd-analyze.
    """
    if value.isdigit():
        return "It must be a systemd calendar expression. Quote a time: YAML reads 12:30 as the number 750."
    if _CRON.match(value):
        return "It must be a systemd calendar expression, not a cron expression: '0 3 * * *' is '*-*-* 03:00:00'."
    if not fits_unit_line(value):
        return "It must be a systemd calendar expression on one line."
    return ""


def cluster_name(value: str) -> str:
    """Returns an error message unless the value, in composed Unicode form, is a valid cluster name."""
    return _composed_name(composed_name(value))


def reboot_options(value: t.Mapping[t.Any, t.Any]) -> str:
    """Returns an error message unless the dictionary has valid options for ansible.builtin.reboot."""
    # That module would reject them only after the first hook has run.
    if not set(value) <= _REBOOT_SECONDS | _REBOOT_OPTIONS:
        return f"Its keys must be among {', '.join(sorted(_REBOOT_SECONDS | _REBOOT_OPTIONS))}."
    for name in value:
        if name in _REBOOT_SECONDS and not re.fullmatch("[0-9]+", str(value[name])):
            return f"{name} must be a whole number of seconds."
    return ""


def count(unit: str, minimum: int, maximum: int = 10**6) -> Check:
    """Returns a range check for a number of `unit`, such as "days". Its message names only the minimum."""
    return between(minimum, maximum, f"It must be a whole number of {unit}, {minimum} or more.")


port = between(1, _MAX_PORT, f"It must be a port, from 1 to {_MAX_PORT}.")
days = between(1, MAX_DAYS, f"It must be a whole number of days, from 1 to {MAX_DAYS}.")
size = between(1, 10**15, "It must be a size of 1 byte or more, such as 32GiB.")
version = matching(_VERSION, f"a full version, such as {EXAMPLE_VERSION}")
target_version = matching(_VERSION, f"a full version, such as {EXAMPLE_VERSION}. Its default is etcd_cluster_version")
_composed_name = matching(
    rf"(?=.{{1,{_MAX_NAME_LENGTH}}}$)\w([\w .+@-]*\w)?",
    f"a name of letters, digits, spaces and . _ + @ -, with at most {_MAX_NAME_LENGTH} characters",
)
member = matching(r"\S+", "the name of a member")
account = matching(
    r"[A-Za-z_][A-Za-z0-9_.-]{0,30}\$?", "a name of letters, digits, _, . and -, which begins with a letter"
)
service = matching(
    r"(?!.*([.](service|socket|target|mount|timer|slice)|@)$)[A-Za-z0-9:_.@-]{1,200}",
    "the name of a systemd unit, without spaces and without .service",
)
mirror = matching(r"(https?|ftp|file)://\S+|(?!\w+://)\S.*", "a URL or a directory on the controller")
absolute_path = matching(r"[/~].*[^/].*", "an absolute path")
host_file = matching(r"/.*[^/]", "the absolute path of a file on the host")
backup_file = matching(r"[/~].*[^/]", "the path of a file on the controller")
snapshot_file = matching(r"[/~].*[^/]", "an absolute path on the controller")
