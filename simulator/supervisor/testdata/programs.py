"""Small programs for the simulator's tests: programs.py NAME

Those that assert describe what the real kernel does, which is the reference for the simulator.
"""
# mypy: ignore-errors

import ctypes
import errno
import fcntl
import os
import select
import signal
import socket
import struct
import subprocess
import sys
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)


def error_of(call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        return error.errno


def later(call, *arguments):
    threading.Timer(0.02, call, arguments).start()


def connected_pair():
    with socket.create_server(("127.0.0.1", 0)) as server:
        client = socket.create_connection(server.getsockname())
        accepted, peer = server.accept()
        assert peer == client.getsockname() and client.getpeername() == accepted.getsockname()
        return client, accepted


def blocking_transfers_are_complete():
    client, server = connected_pair()
    data = os.urandom(9 << 20)
    later(client.send, data)
    assert server.recv(len(data), socket.MSG_WAITALL) == data
    assert subprocess.run(["cat"], input=data, capture_output=True).stdout == data


def a_stream_can_be_half_closed():
    client, server = connected_pair()
    client.send(b"request")
    client.shutdown(socket.SHUT_WR)
    assert server.makefile().read() == "request"
    server.send(b"response")
    server.close()
    assert client.makefile().read() == "response"


def a_shutdown_ends_a_blocked_accept():
    server = socket.create_server(("", 0))
    later(server.shutdown, socket.SHUT_RD)
    assert error_of(server.accept) == errno.EINVAL


def a_blocked_read_keeps_its_file():
    (old, old_writer), (new, new_writer) = os.pipe(), os.pipe()
    os.write(new_writer, b"new")
    later(lambda: (os.dup2(new, old), os.write(old_writer, b"old")))
    assert os.read(old, 9) == b"old"


def closing_with_unread_data_resets():
    client, server = connected_pair()
    client.send(b"unread")
    client.shutdown(socket.SHUT_WR)
    select.select([server], [], [])
    server.close()
    assert error_of(client.recv, 1) == errno.ECONNRESET


def a_closed_port_refuses():
    blocking, other = socket.socket(), socket.socket()
    assert blocking.connect_ex(("127.0.0.1", 7000)) == errno.ECONNREFUSED
    other.setblocking(False)
    assert other.connect_ex(("127.0.0.1", 7000)) == errno.EINPROGRESS
    select.select([], [other], [])
    assert other.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == errno.ECONNREFUSED
    with socket.create_server(("", 7000)):
        assert error_of(socket.socket().bind, ("127.0.0.1", 7000)) == errno.EADDRINUSE
        assert blocking.connect_ex(("127.0.0.1", 7000)) == 0
    socket.create_server(("", 7000))


def waits_end_at_their_timeouts():
    client, server = connected_pair()
    client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 20_000))
    start = time.monotonic()
    assert error_of(client.recv, 1) == errno.EAGAIN
    assert select.select([client], [], [], 0.02) == ([], [], [])
    assert select.poll().poll(20) == select.epoll().poll(0.02) == []
    assert not threading.Event().wait(0.02)
    assert signal.sigtimedwait([signal.SIGUSR1], 0.02) is None
    timer = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
    libc.timerfd_settime(timer, 0, struct.pack("4l", 0, 0, 0, 20_000_000), None)
    assert struct.unpack("l", os.read(timer, 8)) == (1,)
    old = ctypes.create_string_buffer(32)
    libc.timerfd_settime(timer, 0, struct.pack("4l", 0, 0, 0, 1000), None)
    select.select([timer], [], [])
    libc.timerfd_settime(timer, 0, struct.pack("4l", 0, 0, 1000, 0), old)
    assert old.raw == bytes(32) and select.select([timer], [], [], 0.001)[0] == []
    libc.timerfd_settime(timer, 0, bytes(32), old)
    assert 900 < struct.unpack("4l", old)[2] < 1000
    assert time.monotonic() - start > 0.13


def a_signal_interrupts_or_restarts_a_call():
    reader, writer = os.pipe()
    byte = ctypes.create_string_buffer(1)
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.005, 0.005)
    assert libc.read(reader, byte, 1) == -1 and ctypes.get_errno() == errno.EINTR
    assert libc.sleep(1000) > 900
    signal.siginterrupt(signal.SIGALRM, False)
    later(os.write, writer, b"x")
    assert libc.read(reader, byte, 1) == 1
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    assert libc.ppoll(None, 0, None, bytes(128)) == -1 and ctypes.get_errno() == errno.EINTR
    assert signal.sigwait([signal.SIGALRM]) == signal.SIGALRM
    signal.setitimer(signal.ITIMER_REAL, 0)


def children_are_stopped_killed_and_awaited():
    assert subprocess.getoutput("(sleep 0.01; echo a) | tr a b & wait; echo c") == "b\nc"
    for number in signal.SIGKILL, signal.SIGTERM, signal.SIGABRT:
        child = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        child.send_signal(signal.SIGSTOP)
        child.stdin.write(b"x")
        assert select.select([child.stdout], [], [], 0.02)[0] == []
        child.send_signal(signal.SIGCONT)
        assert child.stdout.read(1) == b"x"
        child.send_signal(number)
        assert child.wait() == -number


def exec_ends_the_other_threads():
    threading.Thread(target=time.sleep, args=[1000]).start()
    os.execvp("true", ["true"])


def a_loop_around_the_clock_lets_others_run():
    done = []
    later(done.append, True)
    while not done:
        time.time()


def observe():
    """Prints what differs between real runs."""
    order = []
    start = threading.Barrier(8)
    for number in range(8):
        threading.Thread(target=lambda number=number: (start.wait(), order.append(number))).start()
    time.sleep(3600)
    print(order, time.time_ns(), time.process_time(), os.times(), os.getpid(), id(order), hash("a"), os.urandom(8))
    print(open("/dev/urandom", "rb").read(1 << 20)[-8:], os.getloadavg(), os.cpu_count(), connected_pair())
    print(os.fstat(os.open("/run/new", os.O_CREAT)), os.fstat(os.pipe()[0]))
    for name in "self/stat", "self/status", "meminfo", "uptime", "stat", "sys/kernel/random/uuid":
        print(open("/proc/" + name).read())
    cxx, device = ctypes.CDLL("libstdc++.so.6"), ctypes.create_string_buffer(5000)
    cxx._ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE(
        device, (ctypes.c_char_p * 4)(b"default", 7))
    print(cxx._ZNSt13random_device9_M_getvalEv(device))


def spin():
    while True:
        pass


def call_signalfd():
    libc.signalfd(-1, bytes(128), 0)


def wait_for_a_file_lock():
    for _ in range(2):
        fcntl.flock(os.open("/run/lock", os.O_CREAT), fcntl.LOCK_EX)


globals()[sys.argv[1]]()
