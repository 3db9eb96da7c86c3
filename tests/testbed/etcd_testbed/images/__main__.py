# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`etcd-testbed images build|list|remove`."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Sequence

import docker
import docker.errors
import requests.exceptions

from ..backend import BackendAbsent, BackendUnavailable
from ..cache import CacheUnusable
from ..docker.engine import connect
from ..programs import COMMAND
from . import build as builder
from .recipe import KINDS, OVERRIDE, Image

# Read timeout of a pull or build, in seconds.
READ_TIMEOUT = 120


def parsed(arguments: Sequence[str] | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=f"{COMMAND} images", description="Container images for the tests.")
    commands = parser.add_subparsers(dest="command", required=True)
    build = commands.add_parser("build", help="build missing or outdated images")
    build.add_argument("--kind", action="append", choices=KINDS, help="may be repeated (default: all)")
    build.add_argument("--refresh", action="store_true", help="rebuild even if the recipe is unchanged")
    build.add_argument(
        "--if-engine",
        action="store_true",
        help="succeed with a notice if Docker or an image source is missing, unless CI is set",
    )
    commands.add_parser("list", help="list the test images and whether they are built")
    commands.add_parser("remove", help="remove the images of this project")
    return parser.parse_args(arguments)


def build(client: docker.DockerClient, wanted: argparse.Namespace) -> None:
    if os.environ.get(OVERRIDE):
        tell(f"{OVERRIDE}={os.environ[OVERRIDE]} is used for everything; nothing is built")
        return
    builder.build(client, wanted.kind or KINDS, tell, wanted.refresh)


def show(client: docker.DockerClient) -> None:
    for kind in KINDS:
        name = Image(kind).name
        tell(f"{name}  {'present' if builder.image_id(client, name) else 'missing'}")


def tell(line: str) -> None:
    print(f"images: {line}", flush=True)


def main(arguments: Sequence[str] | None = None) -> int:
    args = parsed(arguments)
    try:
        client = connect()
        client.api.timeout = READ_TIMEOUT
        if args.command == "build":
            build(client, args)
        elif args.command == "list":
            show(client)
        else:
            builder.remove(client, tell)
    except BackendAbsent as absent:
        print(f"images: {absent}", file=sys.stderr)
        return 0 if getattr(args, "if_engine", False) and not os.environ.get("CI") else 1
    except (
        BackendUnavailable,
        CacheUnusable,
        docker.errors.DockerException,
        requests.exceptions.RequestException,
    ) as error:
        print(f"images: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
