# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the collection's data and keys out of git. Call one of these functions before writing a plain secret.

Git itself says whether it ignores a file. If it does not, a rule is appended to the nearest file of rules that works.
"""

from __future__ import annotations

import contextlib
import os
import re
import shlex
import subprocess
import time
import typing as t
from pathlib import Path

from ..._core.refusals.file_errors import ExposedSecret
from ..._core.state.key_protection import PLAIN, VAULT, protection_of
from ..._formats.bounded import read_bytes
from .atomic import flush, replacing
from .programs import execute


class Kind(t.NamedTuple):
    """The collection's files in one kind of directory, as patterns of a .gitignore.

    patterns: all of them, including temporary ones.
    secrets: those that git must ignore unless they are encrypted, whatever exceptions the user has made.
    upcoming: for secrets whose names are not known in advance, a pattern and a typical name as a strftime format.
    """

    patterns: tuple[str, ...]
    secrets: tuple[str, ...] = ()
    upcoming: tuple[tuple[str, str], ...] = ()


_BACKUP = "????-??-??T??-??-??Z*.db"
_STAGING = (".arriving-*/*", ".arriving-0/etcd-backup.db")
BACKUPS = Kind(
    (f"{_BACKUP}*", ".arriving-*", "/last_run*.json*", "/.restored-revision*"),
    secrets=(_BACKUP, f"history/{_BACKUP}", _STAGING[0]),
    upcoming=((_BACKUP, "%Y-%m-%dT%H-%M-%SZ.0.0.0-0-0-0.h0.db"), _STAGING),
)
CAS = Kind(
    ("/ca.key*", "/ca.crt*", "/peer-ca.key*", "/peer-ca.crt*", "/new-prepared", "/new-trusted", "/new-signing"),
    secrets=("ca.key", "peer-ca.key", "new-*/ca.key", "new-*/peer-ca.key"),
)
CLIENT = Kind(("/client.key*", "/client.env*", "/etcd3.yml*"), secrets=("client.key",))
STAGING = Kind((".arriving-*",), upcoming=(_STAGING,))

_NAME = ".gitignore"
_HEADING = "# Data and keys of quorum.etcd"
# Enough for the lines that mark a key as encrypted.
_HEAD_BYTES = 1024
_GIT_TIMEOUT = 30
# The queries start none of the programs that a checkout names. The global rules are those of this user, and not of the
# one who commits.
_GIT_SETTINGS = ("core.fsmonitor=", f"core.excludesFile={os.devnull}")
_GIT_VARIABLES = {"GIT_ALLOW_PROTOCOL": "none"}


def protect(*paths: str) -> None:
    """Makes git ignore the paths, to which plain secrets are about to be written. Raises ExposedSecret and OSError."""
    require_replaceable(*paths)
    for path in paths:
        directory, name = _split(path)
        _ignore(directory, _literal(name), [name])


def require_replaceable(*paths: str) -> None:
    """Raises ExposedSecret if a plain secret at one of the paths would replace a file in Ansible Vault or in git."""
    for path in paths:
        if _protection(path) == VAULT:
            reason = "it is encrypted with ansible-vault, and a plain secret would replace it"
            raise ExposedSecret(path, reason, "Decrypt that file, or move it away")
        directory, name = _split(path)
        if _is_tracked(directory, name) and not _is_meant_for_secrets(directory, name):
            command = shlex.join(["git", "-C", str(directory), "rm", "--cached", "--", name])
            raise ExposedSecret(path, "git tracks it, and would commit the new plain secret", f"Run `{command}`")


def would_stage(path: str) -> bool:
    """Returns whether `git add -A` would stage the plain content of this file."""
    directory, name = _split(path)
    if not _is_in_checkout(directory):
        return False
    if _is_tracked(directory, name):
        return not _is_meant_for_secrets(directory, name)
    is_ignored = _is_ignored(directory, [name])
    if is_ignored is None:
        return not _has_last_word(directory / _NAME, f"/{_literal(name)}")
    return not is_ignored


def ignore_directory(directory: str, kind: Kind) -> None:
    """Creates a private directory if it is missing, and makes git ignore it. Raises ExposedSecret and OSError.

    If it has a .gitignore, or other files than those of this kind, only the files of this kind are ignored.
    """
    os.makedirs(directory, 0o700, exist_ok=True)
    # A killed run may have left the temporary file.
    if not os.path.lexists(Path(directory, _NAME)) and all(_matches(directory, (*kind.patterns, f"/{_NAME}.new*"))):
        ignore_all(directory)
    else:
        ignore_files(directory, kind)


def ignore_all(directory: str) -> None:
    """Creates a private directory if it is missing, and replaces its .gitignore with `*`. Raises OSError."""
    os.makedirs(directory, 0o700, exist_ok=True)
    # Several tasks may do this at the same time.
    with replacing(os.path.join(directory, _NAME), 0o600, f".new{os.getpid()}") as file:
        # Whatever the umask, a group that shares the directory must be able to read it.
        os.fchmod(file.fileno(), 0o644)
        file.write(b"*\n")


def ignore_files(directory: str, kind: Kind) -> None:
    """Makes git ignore the files of this kind in a directory. Raises ExposedSecret and OSError."""
    real = Path(directory).resolve()
    if not _is_in_checkout(real):
        return
    # These patterns also cover what is no secret, so the user's exceptions and a failure are acceptable.
    with contextlib.suppress(OSError):
        lines = _lines(real / _NAME)
        if "*" not in lines:
            _append(real / _NAME, [pattern for pattern in kind.patterns if pattern not in lines])
    for pattern, name in kind.upcoming:
        _ignore(real, pattern, [time.strftime(name, time.gmtime())])
    for pattern in kind.secrets:
        plain = [str(path.relative_to(real)) for path in real.glob(pattern) if _protection(str(path)) == PLAIN]
        if plain:
            _ignore(real, pattern, plain)


def ignore_existing(directory: Path, kind: Kind) -> None:
    """Makes git ignore a directory that has some of these files, unless it is read-only or another user's."""
    with contextlib.suppress(OSError):
        if any(any(directory.glob(pattern.lstrip("/"))) for pattern in (*kind.patterns, *kind.secrets)):
            ignore_directory(str(directory), kind)


def checkout_of(directory: str) -> str:
    """Returns the root of the git checkout that contains the directory; empty if there is none."""
    real = Path(directory).resolve()
    return next((str(parent) for parent in (real, *real.parents) if os.path.exists(parent / ".git")), "")


def _is_in_checkout(directory: Path) -> bool:
    return bool(checkout_of(str(directory)))


def _split(path: str) -> tuple[Path, str]:
    """Returns the nearest existing directory of a file, with links resolved, and the file's path from there."""
    file = Path(path).parent.resolve() / Path(path).name
    directory = next(parent for parent in file.parents if os.path.isdir(parent))
    return directory, str(file.relative_to(directory))


def _protection(path: str) -> str:
    """Returns how a file is encrypted, or UNREADABLE."""
    head = None
    if os.path.isfile(path):
        with contextlib.suppress(OSError), open(path, "rb") as file:
            head = file.read(_HEAD_BYTES).decode("latin-1")
    return protection_of(head)


def _matches(directory: str, patterns: t.Sequence[str]) -> t.Iterator[bool]:
    """Yields for each file in and below the directory whether it, or its own directory, matches one of the patterns."""
    for parent, _directories, names in os.walk(directory):
        for name in names:
            path = Path("/", os.path.relpath(parent, directory), name)
            yield any(path.match(pattern) or path.parent.match(pattern) for pattern in patterns)


# Rules


def _ignore(directory: Path, pattern: str, names: t.Sequence[str]) -> None:
    """Appends a rule for the pattern until git ignores the `names` in the directory. Raises ExposedSecret."""
    if not _is_in_checkout(directory) or _is_ignored(directory, names):
        return
    for file, base in _rule_files(directory):
        rule = "/".join(("", *map(_literal, directory.relative_to(base).parts), pattern))
        with contextlib.suppress(OSError):
            if not _has_last_word(file, rule):
                _append(file, [rule])
            # Without an answer from git, the nearest rule is the best that can be done.
            if _is_ignored(directory, names) is not False:
                return
    path = str(directory / names[0])
    raise ExposedSecret(path, "git would stage this plain secret", "Make git ignore it, or use a path outside git")


def _rule_files(directory: Path) -> t.Iterator[tuple[Path, Path]]:
    """Yields each file whose rules apply in the directory, and the directory to which those rules are relative."""
    root = Path(checkout_of(str(directory)))
    yield directory / _NAME, directory
    # Any .gitignore overrides this file, but it is no part of the user's commits.
    exclude = _git(root, "rev-parse", "--git-path", "info/exclude")
    if exclude:
        yield root / exclude.rstrip("\n"), root
    for parent in directory.parents:
        if root in (parent, *parent.parents):
            yield parent / _NAME, parent


def _literal(name: str) -> str:
    """Returns the pattern that matches only this name."""
    return re.sub(r"([][*?\\ ])", r"\\\1", name).replace("\n", "?")


def _lines(file: Path) -> list[str]:
    """Returns the lines of a file of rules. Git does not read a link. Raises OSError."""
    if os.path.islink(file) or not os.path.exists(file):
        return []
    return os.fsdecode(read_bytes(file)).splitlines()


def _has_last_word(file: Path, rule: str) -> bool:
    """Returns whether the file has this rule or `*`, with no exception after it. Raises OSError."""
    decisive = [line for line in _lines(file) if line in (rule, "*") or line.startswith("!")]
    return bool(decisive) and not decisive[-1].startswith("!")


def _append(file: Path, rules: t.Sequence[str]) -> None:
    """Appends rules to a file, which is created if it is missing. Raises OSError, also for a link."""
    if not rules:
        return
    heading = [] if _HEADING in _lines(file) else [_HEADING]
    with open(file, "a+b", opener=lambda path, flags: os.open(path, flags | os.O_NOFOLLOW, 0o666)) as opened:
        opened.seek(max(opened.tell() - 1, 0))
        line_end = "" if opened.read(1) in (b"", b"\n") else "\n"
        opened.write(os.fsencode(line_end + "".join(f"{line}\n" for line in (*heading, *rules))))
    flush(str(file))


# Queries


def _is_ignored(directory: Path, names: t.Sequence[str]) -> bool | None:
    """Returns whether git's rules ignore all these files, even if it tracks them; None if git gives no answer."""
    ignored = _git(directory, "check-ignore", "--no-index", "--", *(f"./{name}" for name in names))
    return None if ignored is None else ignored.count("\n") == len(names)


def _is_tracked(directory: Path, name: str) -> bool:
    """Returns whether git says that it tracks the file. No rule keeps such a file from being staged."""
    return _is_in_checkout(directory) and bool(_git(directory, "--literal-pathspecs", "ls-files", "--", name))


def _is_meant_for_secrets(directory: Path, name: str) -> bool:
    """Returns whether a tracked file is encrypted by a filter such as git-crypt, or belongs to etckeeper."""
    # etckeeper commits all of /etc by itself, including /etc/shadow, to a repository that only root can read.
    if os.path.exists(Path(checkout_of(str(directory)), ".etckeeper")):
        return True
    driver = (_git(directory, "check-attr", "filter", "--", name) or "").rpartition(": ")[2].strip()
    return "crypt" in driver and bool(_git(directory, "config", "--get", f"filter.{driver}.clean"))


def _git(directory: Path, *arguments: str) -> str | None:
    """Returns the output of a query in the directory, or None if git is missing or fails."""
    settings = [word for setting in _GIT_SETTINGS for word in ("-c", setting)]
    # In a hook, these name the hook's repository.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    command = ["git", "-C", str(directory), *settings, *arguments]
    try:
        done = execute(command, _GIT_TIMEOUT, subprocess.PIPE, {**environment, **_GIT_VARIABLES})
    except (OSError, subprocess.TimeoutExpired):
        return None
    # 1 means that nothing has matched.
    return done.stdout if done.returncode in (0, 1) else None
