# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    # Connection options for modules and the inventory plugin.
    DOCUMENTATION = r"""
options:
  endpoints:
    description:
      - Client URLs of cluster members. They must be reachable from the host that runs the module, or from the
        controller for the inventory plugin.
      - One responding endpoint is enough to discover the other members. Endpoints are queried in parallel, so any
        number of unresponsive endpoints delays a query by one O(request_timeout).
      - Requests to an V(https) URL never fall back to plain text. As in C(etcdctl), an endpoint without a scheme uses
        TLS if O(ca_cert) or O(client_cert) is set, E(ETCDCTL_INSECURE_TRANSPORT) is V(false), or
        E(ETCDCTL_INSECURE_SKIP_TLS_VERIFY) is V(true). Unix sockets are not supported.
      - If not specified, the comma-separated URLs in the environment variable E(ETCDCTL_ENDPOINTS) are used. Without
        that, the default endpoint uses TLS if C(ETCDCTL_*) variables enable it.
      - E(ETCDCTL_DISCOVERY_SRV) and E(ETCDCTL_DISCOVERY_SRV_NAME) are not honored. The former is an error unless
        this option is set.
    type: list
    elements: str
    default:
      - http://127.0.0.1:2379
  transport:
    description:
      - The protocol used to connect to etcd.
      - V(gateway) uses etcd's JSON gateway over HTTP. It requires no additional Python packages and has the lowest
        overhead.
      - V(grpc) uses gRPC through the Python package C(etcd3), which must be installed on the host that runs the module.
      - V(auto) tries the gateway and falls back to a built-in gRPC client, so it requires no additional Python
        packages. The fallback covers gRPC-only ports and proxies, a disabled gateway, and authentication with a client
        certificate that has a common name.
      - A gRPC-only port does not serve C(/version) or C(/metrics). The cluster version, the feature gates and, before
        etcd 3.6, the quota are then unknown.
    type: str
    choices:
      - auto
      - gateway
      - grpc
    default: auto
  ca_cert:
    description:
      - Path to the CA bundle in PEM format used to verify the members' certificates, on the host that runs the module.
      - If not specified, the environment variable E(ETCDCTL_CACERT) is used. If neither is set, the system's CA
        certificates are used.
    type: path
  client_cert:
    description:
      - Path to the client certificate in PEM format, on the host that runs the module.
      - If not specified, the environment variable E(ETCDCTL_CERT) is used.
    type: path
  client_key:
    description:
      - Path to the private key for O(client_cert) in PEM format, on the host that runs the module.
      - If not specified, the environment variable E(ETCDCTL_KEY) is used.
    type: path
  validate_certs:
    description:
      - Whether to verify the members' certificates.
      - Only set this to V(false) for testing, because it allows anyone on the network to impersonate the cluster.
      - E(ETCDCTL_INSECURE_SKIP_TLS_VERIFY) deliberately does not disable verification, and causes a warning.
    type: bool
    default: true
  username:
    description:
      - The etcd user, if authentication is enabled. Membership changes require the V(root) role.
      - If not specified, the environment variable E(ETCDCTL_USER) is used, which may have the form V(user:password).
        If E(ETCDCTL_PASSWORD) is set, the whole value is the name, as in C(etcdctl). Such a name is not logged.
      - Without a user, etcd takes the common name of O(client_cert) as the user if it runs with C(--client-cert-auth).
      - E(ETCDCTL_AUTH_JWT_TOKEN) is not honored, and causes a warning.
    type: str
  password:
    description:
      - The password for O(username). It is never logged.
      - Ansible masks every occurrence of the password in task results, so it should not be a substring of a member name
        or address.
      - If not specified, the environment variable E(ETCDCTL_PASSWORD) is used, or else the password in E(ETCDCTL_USER).
      - Unlike in C(etcdctl), a user without a password or a password without a user is an error.
    type: str
  previous_password:
    description:
      - A password to try if etcd rejects the first one, so that a task works before and after a password change.
      - It is masked like O(password).
    type: str
    version_added: 0.3.0
  root_password_file:
    description:
      - A file whose first line is the password of the user V(root), on the host that runs the module.
      - It is used only without O(username).
    type: path
    version_added: 0.2.0
  request_timeout:
    description:
      - Timeout in seconds for a single request to an endpoint, including the time to connect.
      - If not specified, the environment variable E(ETCDCTL_COMMAND_TIMEOUT) replaces the default, and
        E(ETCDCTL_DIAL_TIMEOUT) is added if it is set. Both are Go durations, such as V(1m30s).
      - The keepalive and message size variables of C(etcdctl) have no effect.
    type: float
    default: 5
"""

    # Configuration sources for controller plugins. The password is deliberately not read from ansible.cfg.
    PLUGINS = r"""
options:
  endpoints:
    env:
      - name: ETCDCTL_ENDPOINTS
    ini:
      - section: quorum_etcd
        key: endpoints
  transport:
    ini:
      - section: quorum_etcd
        key: transport
  ca_cert:
    env:
      - name: ETCDCTL_CACERT
    ini:
      - section: quorum_etcd
        key: ca_cert
  client_cert:
    env:
      - name: ETCDCTL_CERT
    ini:
      - section: quorum_etcd
        key: client_cert
  client_key:
    env:
      - name: ETCDCTL_KEY
    ini:
      - section: quorum_etcd
        key: client_key
  validate_certs:
    ini:
      - section: quorum_etcd
        key: validate_certs
  username:
    env:
      - name: ETCDCTL_USER
    ini:
      - section: quorum_etcd
        key: username
  password:
    env:
      - name: ETCDCTL_PASSWORD
  root_password_file:
    ini:
      - section: quorum_etcd
        key: root_password_file
  request_timeout:
    ini:
      - section: quorum_etcd
        key: request_timeout
"""
