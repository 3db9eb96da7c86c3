# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: pem
short_description: "Internal: Read and normalize certificates, keys and CA bundles for etcd"
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Reads PEM or DER files on the controller, which may be encrypted with ansible-vault, and returns PEM for etcd.
  - Corrects byte order marks, UTF-16, indentation, line breaks and the order of a chain. Removes CRLs and keys from
    certificates and bundles. PEM that etcd already reads is not reformatted.
  - Fails for damaged files, PKCS#7, PKCS#12 and keys with a passphrase.
extends_documentation_fragment:
  - quorum.etcd._building_block
options:
  _terms:
    description:
      - Paths of the files. A relative path is searched as by the P(ansible.builtin.file#lookup) lookup.
    type: list
    elements: str
    required: true
  kind:
    description:
      - The type of content to read.
      - V(certificate) is a certificate with its chain, and V(bundle) is a CA bundle.
      - V(key) is a private key. Only use the result in tasks with C(no_log).
    type: str
    choices: [certificate, key, bundle]
    default: certificate
seealso:
  - module: quorum.etcd.given_certificate_check
"""

EXAMPLES = r"""
- name: Install a CA bundle
  ansible.builtin.copy:
    content: "{{ lookup('quorum.etcd.pem', 'company-ca.cer', kind='bundle') }}"
    dest: /etc/etcd/pki/ca.crt
    mode: "0644"
"""

RETURN = r"""
_raw:
  description: The PEM text of each file.
  type: list
  elements: str
"""

import typing as t

from ansible.errors import AnsibleError, AnsibleLookupError
from ansible.parsing.vault import AnsibleVaultError
from ansible.plugins.lookup import LookupBase
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki.pem import TEXT_FOR_PATH, PemError, is_text
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki.tls_files import normalize
from ansible_collections.quorum.etcd.plugins.plugin_utils._compat import file_content


class LookupModule(LookupBase):  # type: ignore[misc]
    def run(self, terms: list[t.Any], variables: t.Any = None, **options: t.Any) -> list[str]:
        self.set_options(var_options=variables, direct=options)
        texts = []
        for path in map(str, terms):
            if is_text(path):
                raise AnsibleLookupError(TEXT_FOR_PATH)
            try:
                texts.append(self.read(path, self.get_option("kind"), variables))
            except PemError as error:
                raise AnsibleLookupError(f"{path} {error}") from None
        return texts

    def read(self, path: str, kind: str, variables: t.Any) -> str:
        """Returns the normalized PEM text of a file in Ansible's search path, decrypted if needed. Raises PemError."""
        resolved_path = self.find_file_in_search_path(variables, "files", path.strip(), ignore_missing=True)
        if not resolved_path:
            raise PemError("was not found on the controller: correct the path, or make it absolute")
        try:
            data = file_content(self._loader, resolved_path)
        except AnsibleVaultError:
            raise PemError("is encrypted with ansible-vault and cannot be decrypted: give its vault password") from None
        except AnsibleError as error:
            raise PemError(f"cannot be read: {error}") from None
        return normalize(data, kind)
