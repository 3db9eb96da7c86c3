# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Environment setup reports missing prerequisites and is idempotent."""

from __future__ import annotations

import shlex
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

from tools import environment


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    """An empty checkout: requirements that name nothing, no virtual environment, and an index of one package with
    collections.
    """
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests" / "requirements.txt").write_text("")
    (tmp_path / "tests" / "collections.txt").write_text("bundle==1")
    cache = tmp_path / ".cache"
    places = {
        "ROOT": tmp_path,
        "VENV": tmp_path / ".venv",
        "REQUIREMENTS": tmp_path / "tests" / "requirements.txt",
        "BUNDLE": tmp_path / "tests" / "collections.txt",
        "CACHE": cache,
    }
    places |= {
        "LOG": cache / "install.log",
        "COLLECTIONS_LOG": cache / "install-collections.log",
        "TREE": cache / "collections" / "ansible_collections" / "quorum" / "etcd",
    }
    for name, path in places.items():
        monkeypatch.setattr(environment, name, path)
    monkeypatch.setenv("PYTHON", sys.executable)
    monkeypatch.setenv("PIP_NO_INDEX", "1")
    monkeypatch.setenv("PIP_FIND_LINKS", str(tmp_path))
    monkeypatch.setattr(environment, "COLLECTIONS", ("community.docker",))
    with zipfile.ZipFile(tmp_path / "bundle-1-py3-none-any.whl", "w") as wheel:
        wheel.writestr("bundle-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: bundle\nVersion: 1\n")
        wheel.writestr("bundle-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.writestr("bundle-1.dist-info/RECORD", "")
        for collection in ("community/docker", "cisco/aci"):
            wheel.writestr(f"ansible_collections/{collection}/MANIFEST.json", "{}")
    return tmp_path


def interpreter(directory, script):
    path = directory / "python3"
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)
    return str(path)


def test_old_python_is_reported(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHON", interpreter(tmp_path, "echo 3 9"))
    with pytest.raises(environment.Missing, match=r"Python 3\.15 or newer is needed .*python3 is 3\.9.*make PYTHON="):
        environment.find_interpreter()


def test_inactive_shim_is_skipped(tmp_path, monkeypatch):
    shims, real = tmp_path / "shims", tmp_path / "real"
    for directory, script in ((shims, "exit 127"), (real, "echo 3 15")):
        directory.mkdir()
        interpreter(directory, script)
    (real / "python3").rename(real / "python3.15")
    monkeypatch.delenv("PYTHON", raising=False)
    monkeypatch.setenv("PATH", f"{shims}:{real}")
    assert environment.find_interpreter() == str(real / "python3.15")


def test_missing_python_is_reported(tmp_path, monkeypatch):
    monkeypatch.delenv("PYTHON", raising=False)
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(environment.Missing, match="none found"):
        environment.find_interpreter()


def test_missing_venv_package_is_reported(tmp_path):
    with pytest.raises(environment.Missing, match="apt-get install python3-venv"):
        environment.require_venv(interpreter(tmp_path, "exit 1"))


def test_a_failed_install_shows_the_reasons_that_pip_gave(checkout):
    environment.CACHE.mkdir()
    command = ["sh", "-c", "echo Collecting x; echo 'ERROR: No matching distribution found for x'; exit 1"]
    with pytest.raises(
        environment.Missing, match=r"installing failed \(full log: \.cache/install\.log\):\n  ERROR: No matching"
    ) as refused:
        environment.run_logged(command, "installing failed")
    assert "Collecting" not in str(refused.value)


@pytest.mark.slow
def test_environment_is_updated_only_when_requirements_change(checkout, capsys):
    environment.prepare()
    assert "Installing" in capsys.readouterr().out
    assert environment.version_of(str(checkout / ".venv" / "bin" / "python")) == sys.version_info[:2]
    environment.prepare()
    assert capsys.readouterr().out == ""
    assert environment.has_collections()
    environment.REQUIREMENTS.write_text("# something else\n")
    environment.prepare()
    assert "Installed" in capsys.readouterr().out


@pytest.mark.slow
def test_environment_follows_a_changed_python(checkout, monkeypatch):
    programs = checkout / ".venv" / "bin"
    programs.mkdir(parents=True)
    (programs / "python").symlink_to(interpreter(programs, "echo 3 15"))
    (checkout / ".venv" / ".requirements").write_text(environment.wanted_stamp())
    monkeypatch.delenv("PYTHON")
    assert environment.is_ready()

    interpreter(checkout, f'exec {shlex.quote(sys.executable)} "$@"')
    monkeypatch.setenv("PATH", f"{programs}:{checkout}", prepend=":")
    monkeypatch.setenv("PYTHON", "python3")
    environment.prepare()
    assert (programs / "python").samefile(sys.executable)
    assert environment.is_ready()


def test_only_required_collections_are_extracted(checkout):
    packages = checkout / ".venv" / "lib" / "python3.15" / "site-packages"
    packages.mkdir(parents=True)
    environment.unpack_collections(checkout)
    assert [path.relative_to(packages).as_posix() for path in packages.rglob("*.json")] == [
        "ansible_collections/community/docker/MANIFEST.json"
    ]
    assert environment.has_collections()


def test_progress_lines_fit_the_terminal(checkout, monkeypatch, capsys):
    environment.CACHE.mkdir()
    monkeypatch.setattr(environment, "PROGRESS_INTERVAL", 1)
    environment.run_logged(["sh", "-c", f"echo Collecting {'x' * 100}; sleep 1.5"], "")
    said = capsys.readouterr().out.splitlines()
    assert said
    assert all(line.startswith("  in progress: Collecting xxx") and len(line) == environment.COLUMNS for line in said)


def test_collection_link_follows_a_moved_checkout(checkout):
    environment.TREE.parent.mkdir(parents=True)
    environment.TREE.symlink_to("/nowhere")
    environment.link_tree()
    environment.link_tree()
    assert environment.TREE.resolve() == checkout
    assert [path.name for path in environment.TREE.parent.iterdir()] == ["etcd"]


def test_the_script_runs_on_a_python_that_is_too_old_for_everything_else():
    """It must run on Python 3.6 to report that the version is too old."""
    done = subprocess.run(
        [Path(sys.executable).with_name("vermin"), "--no-tips", "--target=3.6-", environment.__file__],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout
