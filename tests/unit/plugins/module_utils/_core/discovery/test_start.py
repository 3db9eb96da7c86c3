# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The etcd that a unit's command starts. A real shell is the reference for the scripts."""

from __future__ import annotations

import json
import shlex
import subprocess
import sys

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.files import NotUnderstood
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.launch import effective_settings
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.start import start_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.units import Unit

from tests.unit.plugins.module_utils._core.discovery.files import FakeFiles

KUBESPRAY = """#!/bin/bash
/usr/bin/docker run \\
  --restart=on-failure:5 --rm \\
  --env-file=/etc/etcd.env -e ETCD_NAME --env ETCD_MAX_WALS=3 \\
  --net host \\
  -v /disk:/var/lib/etcd:rw --mount type=bind,src=/ssl,dst=/pki \\
  --name=etcd1 \\
  example.org/etcd:v3.6 \\
  /usr/local/bin/etcd \\
  "$@"
"""


def start(command, files=None, **fields):
    return start_of(Unit("etcd", command=command, **fields), FakeFiles(files or {}))


@pytest.mark.parametrize(
    "body",
    [
        'exec etcd --name "$GIVEN" "$@"',
        "A=1; export ETCD_NAME=n$A ETCD_CORS='*'\netcd --name=${A}x $UNSET # comment",
        'set -euo pipefail\nARGS="--name a --max-wals 3"\nETCD_HIDDEN=1\nmkdir -p . && etcd $ARGS',
        "set -a\n. DIR/vars\nset +a\nETCD_LATE=1\nexec etcd",
        'source DIR/vars\nexport ETCD_NAME\nETCD_CORS="${UNSET:-a b}" etcd --name "" --cors a\\ b\\\nc',
        'cd DIR\nETCD_NAME="\\$x \\"y\\"" env ETCD_CORS=$GIVEN etcd --data-dir "$GIVEN/d"',
    ],
)
def test_a_simple_script_is_read_as_a_shell_runs_it(body, tmp_path):
    report = "[sys.argv[1:], {k: v for k, v in os.environ.items() if k.startswith('ETCD_')}]"
    program = shlex.join([sys.executable, "-c", f"import json, os, sys; print(json.dumps({report}))"])
    (tmp_path / "etcd").write_text(f'#!/bin/sh\nexec {program} "$@"\n')
    (tmp_path / "etcd").chmod(0o755)
    files = {f"{tmp_path}/vars": "ETCD_NAME='from file'\nETCD_MAX_WALS=2\n", "/run.sh": f"#!/bin/bash\n{body}\n"}
    files["/run.sh"] = files["/run.sh"].replace("DIR", str(tmp_path))
    (tmp_path / "vars").write_text(files[f"{tmp_path}/vars"])
    environment = {"GIVEN": "g", "PATH": f"{tmp_path}:/usr/bin:/bin"}
    real = subprocess.check_output(["bash", "-c", files["/run.sh"], "run", "--debug"], env=environment, timeout=60)
    launch = start("/run.sh --debug", files, environment=environment).launch
    variables = {name: value for name, value in launch.environment.items() if name.startswith("ETCD_")}
    assert [list(launch.arguments), variables] == json.loads(real)


@pytest.mark.parametrize(
    ("command", "helpers"),
    [
        ("/usr/bin/etcd --name ${NAME}", ()),
        ("/bin/bash -c GOMAXPROCS=$(nproc) /usr/bin/etcd --name $${NAME}", ()),
        ("/usr/bin/env ETCD_NAME=n1 etcd", ()),
        ("/bin/sh run.sh n1", ("ulimit",)),
        ("/usr/bin/runuser -u etcd -- /usr/bin/etcd --name n1", ("/usr/bin/runuser",)),
    ],
)
def test_a_command_is_followed_through_wrappers(command, helpers):
    found = start(command, {"/run.sh": "ulimit -n 9\netcd --name $@"}, environment={"NAME": "n1"})
    assert (found.binary, effective_settings(found.launch, dict)["name"], found.helpers) == (
        "/usr/bin/etcd",
        "n1",
        helpers,
    )


@pytest.mark.parametrize(
    "script",
    [
        "#!/usr/bin/python3\nrun('etcd')",
        "#!/bin/sh\n",
        "#!/bin/sh\netcd | logger",
        "#!/bin/sh\nenvsubst\netcd",
        "#!/bin/sh\netcd --name $(hostname)",
        '#!/bin/sh\nETCD_NAME="$HOSTNAME" etcd',
        "#!/bin/sh\n. /missing\netcd",
        "#!/bin/sh\n/run.sh",
        "#!/bin/sh\n`which etcd`",
        "#!/bin/sh\nbash -l -c etcd",
        "#!/bin/sh\nnice etcd",
        "#!/bin/sh\netcd --name=a b",
        "#!/bin/sh\ndocker run --rm example.org/etcd",
    ],
)
def test_anything_else_is_not_understood(script):
    with pytest.raises(NotUnderstood):
        start("/run.sh", {"/run.sh": script})


def test_a_unit_in_another_root_directory_is_not_understood():
    with pytest.raises(NotUnderstood):
        start("/usr/bin/etcd", root="/jail")


def test_a_container_has_the_paths_of_the_host():
    files = {
        "/usr/local/bin/etcd": KUBESPRAY,
        "/etc/etcd.env": "# x\nETCD_DATA_DIR=/var/lib/etcd\nETCD_CERT_FILE=/pki/c",
    }
    found = start("/usr/local/bin/etcd", files, environment={"ETCD_NAME": "n1", "ETCD_CORS": "outside"})
    assert (found.binary, found.image) == ("", "example.org/etcd:v3.6")
    expected = {"data-dir": "/disk", "cert-file": "/ssl/c", "name": "n1", "max-wals": "3"}
    assert effective_settings(found.launch, dict) == expected


def test_a_program_that_is_not_in_the_search_path_keeps_its_name():
    assert start("/usr/bin/env PATH=/opt:/usr/bin etcd").binary == "/usr/bin/etcd"
    assert start("/usr/bin/env PATH=/opt etcd").binary == "etcd"
