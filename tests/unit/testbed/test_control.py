# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that holds a cluster stops on a signal."""

from __future__ import annotations

import signal
import threading

import pytest

from etcd_testbed import control


def test_a_signal_in_another_thread_ends_an_idle_server(tmp_path):
    previous = signal.signal(signal.SIGUSR1, signal.default_int_handler)
    sender = threading.Timer(0.2, lambda: signal.pthread_kill(threading.get_ident(), signal.SIGUSR1))
    try:
        with control.listening(tmp_path / "socket") as listener, pytest.raises(KeyboardInterrupt):  # noqa: PT012
            sender.start()
            control.serve(listener, None, None)
    finally:
        sender.join()
        signal.signal(signal.SIGUSR1, previous)
