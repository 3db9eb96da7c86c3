# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates that stay on the hosts."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import controller
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing import adoption
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import files
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import cluster_checks
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls import certificates
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.host_certificates import ca_bundle

from tests.unit.plugins.module_utils._core.role.instances import cas, instance, pem
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, summarized

FILES = {
    name: f"/ssl/{name}" for name in ("ca_cert", "server_cert", "server_key", "peer_ca_cert", "peer_cert", "peer_key")
}


def run_of(entry_point="main", **options):
    run = Run(entry_point, certificates="host", **FILES, **options)
    run.shared["ca"] = certificates.NO_CA
    run.certificates.update(certificates.NO_CERTIFICATES)
    for host in HOSTS:
        run.observed(host)["trust"] = {"mark": "1a", "bundles": [pem("CA"), pem("PEER")]}
    return run


def test_the_role_writes_and_owns_none_of_the_files():
    context = run_of().context(settings_text="", unit_text="", environment={})
    written = [one["path"] for one in (*files.staged_files(context), *context.desired["directories"])]
    assert not [path for path in (*written, *context.desired["private_paths"]) if "ssl" in path or "pki" in path]
    assert context.desired["settings"]["peer-key-file"] == "/ssl/peer_key"
    assert files.preflight_options(context)["copy_tls_files"] is False
    assert files.extra_environment(context) == {"QUORUM_ETCD_TRUST": "1a"}


@pytest.mark.parametrize(
    ("options", "expected"),
    [({}, "/ssl/server_cert"), ({"client_cert": "/c"}, "/c"), ({"client_cert": "/c", "host_client_cert": "/h"}, "/h")],
)
def test_the_client_certificate_is_optional(options, expected):
    context = run_of(**options).context()
    checks = certificates.host_file_checks(context)
    assert [one["certificate"] for one in checks["certificates"]] == ["/ssl/server_cert", "/ssl/peer_cert", expected]
    assert (context.desired["credentials"]["client_cert"], len(checks["handshakes"][0]["accepted_by"])) == (expected, 3)


@pytest.mark.parametrize(("changes", "count"), [({}, 0), ({"peer_key": "peer.key"}, 1), ({"client_cert": "/c"}, 1)])
def test_the_paths_are_absolute(changes, count):
    values = {"tls": True, "certificates": "host", "client_cert": "", "client_key": "", **FILES, **changes}
    assert len(controller.problems({f"etcd_cluster_{name}": value for name, value in values.items()}, None)) == count


def test_they_are_reported_but_not_renewed():
    assert len(list(cluster_checks.check_tls_options(run_of("rotate_certificates").context()))) == 1
    run = run_of("adopt")
    run.observed("h2")["expiring"] = [{"path": "/ssl/server_cert", "days": 3, "ca": False, "common_name": ""}]
    assert "server_cert on n2" in str(summarized(run.context())["next_steps"])


@pytest.mark.parametrize(
    ("path", "text", "codes"), [("/ssl/ca_cert", "OLD", []), ("/old", "CA", []), ("/old", "OLD", ["ca_lost"])]
)
def test_a_member_keeps_its_ca_when_the_source_changes(path, text, codes):
    own = {"trusted": {"ca": {"path": path, "text": pem(text)}}}
    assert [one.code for one in adoption.check_trusted_cas(run_of(own=own).context())] == codes
    assert [one.code for one in adoption.check_trusted_cas(Run(own=own).context())] == ["ca_lost"]


@pytest.mark.parametrize(
    ("found", "explicit", "keeps"),
    [
        (instance(), {}, False),
        (instance(scheme="http"), {}, False),
        (instance(cas=cas(key="")), {}, True),
        (instance(cas=cas(key="")), {"certificates": "private_ca"}, False),
        (instance(cas=cas(certificate_days=1)), {}, True),
        (instance(flags={"peer-cert-allowed-cn": "etcd"}), {}, True),
    ],
)
def test_adoption_keeps_the_certificates_that_the_role_cannot_issue(found, explicit, keeps):
    run = Run("adopt").discover(found, **explicit)
    run.ca.update(exists=False, keys={})
    assert adoption.keeps_certificates(run.context()) is keeps


def test_a_bundle_is_empty_unless_the_inspection_has_read_it():
    run = run_of()
    assert ca_bundle(run.context(), "peer-ca") == pem("PEER")
    run.observed()["trust"] = None
    assert ca_bundle(run.context(), "peer-ca") == ""
