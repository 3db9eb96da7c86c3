# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""role_host: runs several modules in one process, each with its own AnsibleModule."""

from __future__ import annotations

import base64
import contextlib
import gc
import importlib
import sys
import tempfile
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.parameters import remove_values

MODULES = (
    "ca_files",
    "etcd_authentication",
    "etcd_certificate_check",
    "etcd_cluster_info",
    "etcd_cluster_plan",
    "etcd_data_dir_info",
    "etcd_gate",
    "etcd_host_files",
    "etcd_host_info",
    "etcd_host_lease",
    "etcd_restart",
    "etcd_served_certificate",
    "host_cleanup",
    "member_binaries",
    "member_change",
    "member_discovery_info",
    "member_preflight",
    "member_service",
    "open_port",
)

_CALL = {
    "module": {"type": "str", "required": True},
    "args": {"type": "dict"},
    "check_mode": {"type": "bool"},
    "required": {"type": "bool", "default": True},
}

Result = t.Dict[str, t.Any]


def main() -> None:
    # Nearly all objects come from imports and live until the exit. Collecting them takes a tenth of a short task.
    gc.set_threshold(200_000)
    host = _Host(
        argument_spec={
            "calls": {"type": "list", "elements": "dict", "required": True, "options": _CALL},
            "code": {"type": "str", "required": True},
        },
        supports_check_mode=True,
    )
    with _importable(host.code):
        results = _run_calls(host)
    gc.freeze()
    changed = any(result.get("changed") for result in results)
    host.exit_json(changed=changed, results=results, time=time.time(), invocation={})


@contextlib.contextmanager
def _importable(code: str) -> t.Iterator[None]:
    """Takes all further imports of module_utils from this archive."""
    with tempfile.NamedTemporaryFile(prefix="ansible_quorum.etcd_", suffix=".zip") as file:
        file.write(base64.b64decode(code))
        file.flush()
        for depth, directory in ((2, "module_utils"), (1, "module_utils/_module")):
            sys.modules[__name__.rsplit(".", depth)[0]].__path__ = [f"{file.name}/{directory}"]
        yield


def _run_calls(host: _Host) -> list[Result]:
    results = []
    for call in host.params["calls"]:
        params = {name: value for name, value in (call["args"] or {}).items() if value is not None}
        params.update(host.task_settings, _ansible_module_name=f"quorum.etcd.{call['module']}")
        if call["check_mode"] is not None:
            params["_ansible_check_mode"] = call["check_mode"]
        results.append(_Call(call["module"], params).run())
        if results[-1].get("failed") and call["required"]:
            break
    return results


class _Host(AnsibleModule):  # type: ignore[misc]
    """Neither logs nor returns its arguments, because only the called modules know which of them are secret."""

    def _load_params(self) -> None:
        super()._load_params()
        # Validation would copy and search the text several times.
        self.code = self.params.pop("code", None)
        if self.code:
            self.params["code"] = ""
        self.task_settings = {name: value for name, value in self.params.items() if name.startswith("_ansible_")}

    def log(self, msg: str, log_args: t.Any = None) -> None:
        """Each call logs its own invocation."""

    def fail_json(self, msg: str, **result: t.Any) -> t.Any:
        super().fail_json(msg=msg, invocation={}, **result)


class _Exit(SystemExit):
    """Ends a call. Like the exit of a module, it passes `except Exception`."""

    def __init__(self, result: Result) -> None:
        super().__init__()
        self.result = result


class _Call:
    """One run of a module, which takes its arguments from here and leaves its result here."""

    def __init__(self, name: str, params: Result) -> None:
        self.name, self.params = name, params
        self.warnings: list[str] = []
        self.module: AnsibleModule | None = None

    def run(self) -> Result:
        if self.name not in MODULES:
            return self.finish({"failed": True, "msg": f"role_host cannot call {self.name}: {_SUPPORTED}"})
        try:
            importlib.import_module(f".{self.name}", __package__).main(self.adapt)
            problem = "the module returned no result"
        except _Exit as end:
            return end.result
        except (Exception, SystemExit) as fault:  # noqa: BLE001  # pylint: disable=broad-except  # keeps earlier results
            problem = f"{type(fault).__name__}: {fault}"
        return self.finish({"failed": True, "msg": f"internal error in {self.name} ({problem}). Report this bug."})

    def adapt(self, module_class: type) -> type:
        """Puts _Called directly above AnsibleModule, so that the overrides of `module_class` still apply."""
        bases = (_Called,) if module_class is AnsibleModule else (module_class, _Called)
        return type(module_class.__name__, bases, {"call": self})

    def finish(self, result: Result) -> Result:
        """Does what AnsibleModule does to a result before it prints it."""
        result["warnings"] = list(dict.fromkeys([*self.warnings, *result.get("warnings", ())]))
        if self.module is None:
            return result
        self.module.do_cleanup_files()
        self.module.add_path_info(result)
        flags = {name: value for name, value in result.items() if value is None or isinstance(value, bool)}
        return {**remove_values(result, self.module.no_log_values), **flags}


_SUPPORTED = f"it supports {', '.join(MODULES)}"


class _Called(AnsibleModule):  # type: ignore[misc]
    call: _Call

    def _load_params(self) -> None:
        self.call.module = self
        self.params = self.call.params

    def warn(self, warning: str, **_details: t.Any) -> None:
        self.call.warnings.append(warning)

    def exit_json(self, **result: t.Any) -> t.NoReturn:
        raise _Exit(self.call.finish(result))

    def fail_json(self, msg: str, **result: t.Any) -> t.NoReturn:
        result.pop("exception", None)
        raise _Exit(self.call.finish({**result, "failed": True, "msg": str(msg)}))
