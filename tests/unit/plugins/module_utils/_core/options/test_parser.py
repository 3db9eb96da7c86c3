# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each form of a role variable gives the value of the clean form, or an error that names the variable."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.environment import environment_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import converters, misspellings, parser

URL = "https://10.0.0.1:2380"


def parse(name, raw):
    return parser.parse([f"etcd_cluster_{name}"], lambda *_: raw)


def value(name, raw):
    (parsed,) = parse(name, raw).values.values()
    return parsed


@pytest.mark.parametrize(
    ("name", "clean", "forms"),
    [
        ("keep_old_ca", True, ["y", "T", " Yes ", "ON", 1, 1.0]),
        ("backup_before_change", False, ["n", "F", "False ", "off", 0, "0"]),
        ("peer_port", 2380, ["2380", " 2380 ", 2380.0, "2_380"]),
        ("defrag_min_size", 8 * 2**30, ["8GiB", "8 gib", "8Gi", "8589934592B", "8589934592"]),
        ("defrag_min_size", 1_500_000, ["1.5MB", "1500 kB"]),
        ("certificates", "private_ca", ["Private-CA", " PRIVATE_CA"]),
        ("upgrade_to", "3.6.16", ["v3.6.16", " V3.6.16\n"]),
        ("members", ["a", "b"], ["a,b", " a, b, ", '["a", "b"]', "['a','b']", "[a,b]", ("a ", "b")]),
        ("members", ["a", "b"], ["a\nb\n", "[ a, b ]", "['a', \"b\",]"]),
        ("certificate_names", ["::1", "::2"], ["[::1],[::2]", "[[::1],[::2]]"]),
        ("members", ["1"], ["1", ["1"]]),
        ("members", ["010", "1.10"], ["010,1.10"]),
        ("members", [], [None, "", "[]"]),
        ("recover_from", "", [None, False, " "]),
        ("members", [","], [","]),
        ("accept", ["version_bug"], ["VERSION_BUG"]),
        ("listen_peer_urls", [URL], [URL, f" {URL}/", [f"{URL}//"]]),
        ("endpoints", ["[::1]:2379"], ["[::1]:2379"]),
        ("address", "fd00::1", ["[fd00::1] "]),
        ("wal_dir", "", [None, False, " "]),
        ("data_dir", "/srv/etcd/", [" /srv/etcd/ "]),
        ("archive_checksum", "sha256:aB", ["SHA256: aB\n"]),
        ("restore_again", "", [False, "false", "No", " off ", 0, None, "null"]),
        ("restore_again", "True", [True]),
        ("restore_keys", ["/a/*", "/b"], ['["/a/*", "/b"]', " [ '/a/*','/b' ] ", ("/a/*", "/b")]),
        *(("restore_keys", [text], [text]) for text in (" /a, b ", "[a]*", "{a}", "010", "false", "null", r"\*")),
        ("unit_settings", {"A": "1", "B": "x,y"}, ['{"A": "1", "B": "x,y"}', "A=1,B=x,y", "A=1 B=x,y"]),
        ("settings", {}, [None, "", "{}"]),
    ],
)
def test_all_forms_give_the_clean_value(name, clean, forms):
    assert {repr(value(name, form)) for form in [clean, *forms]} == {repr(clean)}


@pytest.mark.parametrize(
    ("name", "forms"),
    [
        ("tls", ["maybe", "", None, 2]),
        ("members", ['["a", b]', '{"a": 1}']),
        ("peer_port", [True, 1.5, "", None]),
        ("defrag_min_size", ["8G", "many"]),
        ("preset", ["sdd", "smal", None]),
        ("name", [["a"], {"a": 1}]),
        ("restore_keys", [1, True, {"a": 1}, [["/a"]], '["/a", b]', '["/a"']),
        ("member", [1.1, False]),
        ("members", [{"a": 1}, '{"a": 1}', [["a"]], 8, [8]]),
        ("settings", ["a", "{a", ["a"], "a=1,a=2", "feature-gates=A=true,B=true"]),
    ],
)
def test_an_invalid_or_ambiguous_form_is_an_error(name, forms):
    for form in forms:
        parsed = parse(name, form)
        assert (parsed.values, list(parsed.errors)) == ({}, [f"etcd_cluster_{name}"]), form


@pytest.mark.parametrize(
    ("flag", "raw", "written"),
    [
        ("auto-compaction-mode", " Periodic", "periodic"),
        ("auto-compaction-retention", "1 H", "1h"),
        ("auto-compaction-retention", "1M", "1M"),
        ("log-format", "JSON", "json"),
        ("tls-min-version", "tls1.3", "TLS1.3"),
        ("quota-backend-bytes", "8GiB", "8589934592"),
        ("quota-backend-bytes", 8e9, "8000000000"),
        ("quota-backend-bytes", "8G", "8G"),
        ("snapshot-count", " 5 ", "5"),
        ("pre-vote", "Yes", "true"),
        ("pre-vote", "off", "false"),
        ("feature-gates", "compacthashcheck=yes", "CompactHashCheck=true"),
        ("feature-gates", {"CompactHashCheck": False}, "CompactHashCheck=false"),
        ("cipher-suites", "A, B\n", "A,B"),
        ("cipher-suites", ["A ", "B, C"], "A,B,C"),
        ("log-outputs", "[stderr, /var/log/etcd.log]", "stderr,/var/log/etcd.log"),
        ("cors", ["*", 1], "*,1"),
        ("peer-cert-allowed-cn", "Acme, Inc.", "Acme, Inc."),
        # etcd accepts these, so another spelling would restart the members for nothing.
        ("pre-vote", "True", "True"),
        ("pre-vote", 1, "1"),
        ("log-level", "WARN", "WARN"),
        ("peer-cert-allowed-cn", "Yes ", "Yes "),
        ("feature-gates", "CompactHashCheck=True", "CompactHashCheck=True"),
    ],
)
def test_a_setting_is_written_as_etcd_reads_it(flag, raw, written):
    variable = "ETCD_" + flag.upper().replace("-", "_")
    for key in (flag, variable):
        assert environment_of(value("settings", {key: raw}), "3.6.16") == {variable: written}


def test_a_variable_is_read_with_the_values_parsed_before_it():
    def read(name, values):
        if name == "etcd_cluster_name":
            raise parser.EvaluationError("undefined")
        return " 80" if name == "etcd_cluster_peer_port" else f"http://a:{values['etcd_cluster_peer_port']}"

    parsed = parser.parse(("etcd_cluster_peer_urls", "etcd_cluster_name", "etcd_cluster_peer_port"), read)
    assert parsed.values["etcd_cluster_peer_urls"] == ["http://a:80"]
    assert list(parsed.errors) == ["etcd_cluster_name"]


@pytest.mark.parametrize("name", ["etcd_cluster_datadir", "ETCD_CLUSTER_DATA_DIR", "etcd_cluster_data-dir"])
def test_a_near_miss_names_the_variable(name):
    (warning,) = misspellings.unknown_variables([name])
    assert "etcd_cluster_data_dir" in warning


@pytest.mark.parametrize("name", ["etcd_cluster_password", "etcd_cluster_backup_cron"])
def test_every_unknown_variable_with_the_prefix_gets_a_warning(name):
    assert [one.split()[0] for one in misspellings.unknown_variables([name])] == [name]


def test_unrelated_variables_get_no_warning_but_stray_extra_vars_do():
    assert (
        misspellings.unknown_variables(
            [*parser.TYPES, "etcd_cluster__names", "etcd_cluster_setup", "etcd_cluster_diagnosis", "a"]
        )
        == []
    )
    assert len(misspellings.unknown_variables(["_raw_params"])) == 1


def test_numbered_restores_are_distinct():
    assert set(converters.equivalent_restore_labels("1")) == {"1"}


@pytest.mark.parametrize(
    ("name", "raw", "value"),
    [
        ("check_hashes", "Auto", None),
        ("check_hashes", "no", False),
        ("backup_keep", None, None),
        ("backup_keep", "", None),
        ("backup_keep", "7", 7),
    ],
)
def test_a_variable_can_leave_the_choice_to_the_role(name, raw, value):
    assert parser.TYPES[f"etcd_cluster_{name}"](raw) == value


def test_a_boolean_or_auto_is_nothing_else():
    assert list(parse("check_hashes", "maybe").errors) == ["etcd_cluster_check_hashes"]
