# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""host_cleanup: removes units and files that the role has installed."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from .._client.errors import EtcdError
from .._operations.host.cleanup import clean_up
from .._operations.host.programs import run_in_task


def main() -> None:
    strings = {"type": "list", "elements": "str", "default": []}
    options = {"units": strings, "if_empty": strings, "kept": strings, "paths": {**strings, "elements": "path"}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    try:
        deleted, remaining = clean_up(run_in_task, **module.params, check=module.check_mode)
    except EtcdError as error:
        module.fail_json(msg=f"{error.message}. {error.next_step}")
    except OSError as error:
        module.fail_json(msg=f"Cannot delete {error.filename}: {error.strerror}. Correct that, then run this again.")
    diff = {"before": "".join(f"{path}\n" for path in deleted), "after": ""}
    module.exit_json(changed=bool(deleted), deleted=deleted, remaining=remaining, diff=diff)
