# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role holds the packages that are really installed, however etcd_cluster_packages names them.

The host is a Debian one. For dnf, it gets Debian's build of that tool, and calls itself Fedora.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from etcd_testbed import releases
from tests.support.commands import upload
from tests.support.site import Site, hosts_with_systemd
from tests.support.tested_releases import ETCD_3_6, ETCD_3_7

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]

OLD, NEW = ETCD_3_6, ETCD_3_7
DNF = r"""
set -e
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
    dnf dnf-plugins-core rpm createrepo-c file gpg gpg-agent
rm /etc/os-release /etc/debian_version
printf 'NAME=Fedora\nID=fedora\nVERSION_ID=40\n' | tee /etc/os-release > /usr/lib/os-release
echo 'Fedora release 40 (Forty)' > /etc/redhat-release
printf '[main]\nenabled = false\n' > /etc/dnf/plugins/local.conf
package() {
    cat > /tmp/spec <<END
Name: $1
Version: $2
Release: 1
Summary: etcd
License: Apache-2.0
AutoReqProv: no
Provides: $3-program
%description
%install
install -D /var/programs/$2/$3 %{buildroot}/usr/bin/$3
%files
/usr/bin/$3
END
    rpmbuild -bb --define '_rpmdir /srv/rpms' --define '_rpmfilename %%{NAME}-%%{VERSION}-1.%%{ARCH}.rpm' \
        --define '_binary_payload w0.ufdio' --define '__os_install_post %{nil}' --define '_build_id_links none' \
        --define 'debug_package %{nil}' /tmp/spec
}
for release in $(ls /var/programs); do
    package kv $release etcd
    package kv-3-client $release etcdctl
done
# Ansible's module installs no unsigned file.
gpg --batch --passphrase '' --quick-generate-key packager rsa2048 sign
gpg --armor --export packager > /srv/key
rpm --import /srv/key
rpmsign --addsign --define '_gpg_name packager' --define '__gpg /usr/bin/gpg' /srv/rpms/*.rpm
createrepo_c /srv/rpms
mkdir -p /etc/yum.repos.d
printf '[own]\nname=own\nbaseurl=file:///srv/rpms\n' > /etc/yum.repos.d/own.repo
cp /srv/rpms/kv-$1-*.rpm /srv/server.rpm
cp /srv/rpms/kv-3-client-$1-*.rpm /srv/client.rpm
"""
APT = r"""
set -e
package() {
    mkdir -p /tmp/$1/DEBIAN /tmp/$1/usr/bin /srv/mirror
    [ -z "$3" ] || cp /var/programs/$release/$3 /tmp/$1/usr/bin/
    printf 'Package: %s\nVersion: %s\n%s\n' $1 $release "$2" > /tmp/$1/DEBIAN/control
    printf 'Architecture: all\nMaintainer: nobody\nDescription: etcd\n' >> /tmp/$1/DEBIAN/control
    dpkg-deb -Znone --build /tmp/$1 /srv/mirror/$1.deb
}
release=$1
package kv 'Provides: etcd-program' etcd
package kv-3-client 'Provides: etcdctl-program' etcdctl
package kv-3-suite 'Depends: kv'
cd /srv/mirror
for file in *.deb; do
    dpkg-deb --field $file
    printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' $file $(stat --format %s $file) $(sha256sum $file | cut -c -64)
done > Packages
echo 'deb [trusted=yes] copy:/srv/mirror ./' >> /etc/apt/sources.list
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends python3-apt
"""


@pytest.fixture
def host(engine, tmp_path: Path) -> Iterator[Site]:
    with hosts_with_systemd(tmp_path, "n1", has_etcd=False) as hosts:
        site = Site(tmp_path, hosts, install_from="package", tls=False, allow_plaintext=True)
        for version in (OLD, NEW):
            for program in releases.find(version).programs:
                upload(site.containers["n1"], program, Path("/var/programs") / version / program.name)
        yield site


def locks(host: Site) -> list[str]:
    return sorted(host.shell("n1", "dnf --quiet versionlock list 2> /dev/null").split())


def locks_on(version: str) -> list[str]:
    return [f"kv-0:{version}-1.*", f"kv-3-client-0:{version}-1.*"]


def test_dnf_holds_the_packages_of_files_urls_and_versioned_names(host):
    host.shell("n1", DNF, OLD)
    host.variables["packages"] = ["/srv/server.rpm", "file:///srv/client.rpm"]
    host.play("deploy")
    assert locks(host) == locks_on(OLD)
    host.shell("n1", "dnf --assumeyes upgrade && rm /srv/server.rpm")
    assert OLD in host.shell("n1", "etcd --version")
    assert host.changes("deploy") == []

    # This lock allows an upgrade.
    host.shell("n1", "dnf versionlock add --raw 'kv-3.*' && dnf versionlock delete kv-3-client")
    host.variables["packages"] = ["etcd-program", "/usr/bin/etcdctl"]
    assert host.changes("deploy", "--check")
    host.play("deploy")
    assert locks(host) == locks_on(OLD)

    host.variables["packages"] = [f"kv-{NEW}", f"kv-3-client-{NEW}-1"]
    host.play("upgrade", upgrade_to=NEW)
    assert locks(host) == locks_on(NEW)

    host.variables["packages"] = ["etcd-program", f"/gone/kv-3-client-{NEW}-1.x86_64.rpm"]
    host.play("uninstall", forget="etcd")
    assert (locks(host), host.shell("n1", "rpm --query --all 'kv*'")) == ([], "")


def test_apt_holds_a_provider_and_the_dependency_that_has_the_binary(host):
    host.shell("n1", APT, NEW)
    host.variables["packages"] = [f"kv-3-suite={NEW}", "etcdctl-program"]
    host.play("deploy")
    assert host.shell("n1", "apt-mark showhold").split() == ["kv", "kv-3-client", "kv-3-suite"]
    assert host.changes("deploy") == []

    host.play("uninstall", forget="etcd")
    assert host.shell("n1", "apt-mark showhold; find /usr/bin -name etcdctl") == ""
