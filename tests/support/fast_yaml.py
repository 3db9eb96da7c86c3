# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses YAML with libyaml. `yaml.safe_load` takes seconds for the role's files and the modules' documentation."""

import yaml


def load_yaml(text):
    return yaml.load(text, yaml.CSafeLoader)
