"""Small programs for the simulator's tests: programs.py NAME

Those that assert describe what the real kernel does, which is the reference for the simulator.
"""
# mypy: ignore-errors

import ctypes
import errno
import fcntl
import os
import random
import select
import signal
import socket
import stat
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


def signals_can_be_read_from_a_descriptor():
    numbers = [signal.SIGUSR1, signal.SIGCHLD]
    signal.pthread_sigmask(signal.SIG_BLOCK, numbers)
    os.kill(os.getpid(), signal.SIGUSR1)
    descriptor = libc.signalfd(-1, sum(1 << number - 1 for number in numbers).to_bytes(128, "little"), 0)
    assert os.read(descriptor, 128)[0] == signal.SIGUSR1
    later(os.kill, os.getpid(), signal.SIGUSR1)
    poller = select.epoll()
    poller.register(descriptor, select.EPOLLIN)
    assert poller.poll() and os.read(descriptor, 128)[0] == signal.SIGUSR1
    assert not poller.poll(0) and not signal.sigpending()
    subprocess.Popen(["sleep", "0.01"])
    assert os.read(descriptor, 128)[0] == signal.SIGCHLD


def timers_send_signals_and_start_threads():
    assert subprocess.call(["timeout", "0.02", "sleep", "1000"]) == 124
    reader, writer = os.pipe()
    timer, in_thread = ctypes.c_void_p(), 2
    event = struct.pack("liiP40x", writer, 0, in_thread, ctypes.cast(libc.close, ctypes.c_void_p).value)
    assert libc.timer_create(time.CLOCK_MONOTONIC, event, ctypes.byref(timer)) == 0
    assert libc.timer_settime(timer, 0, struct.pack("4l", 0, 0, 0, 1000), None) == 0
    assert os.read(reader, 1) == b"" and libc.timer_delete(timer) == 0
    state = ctypes.create_string_buffer(208)
    assert libc.adjtimex(state) >= 0 and abs(struct.unpack_from("l", state, 72)[0] - time.time()) < 60


def a_pid_namespace_has_its_own_ids_and_ends_with_its_first_process():
    shell = ["unshare", "--fork", "--kill-child", "--pid", "sh", "-c"]
    assert subprocess.check_output([*shell, "sleep 1000 & timeout 0.02 sleep 1000; echo $$"]) == b"1\n"
    child = subprocess.Popen([*shell, "sleep 1000 & echo; wait"], stdout=subprocess.PIPE)
    child.stdout.readline()
    child.kill()
    assert child.stdout.read() == b""


def the_first_process_of_a_namespace_can_crash():
    for threads in "", "threading.Thread(target=time.sleep, args=[99]).start()":
        crash = f"import ctypes, threading, time; {threads or 'pass'}; ctypes.string_at(0)"
        assert subprocess.call(["unshare", "--fork", "--pid", sys.executable, "-ISc", crash]) == -signal.SIGSEGV


def use_calls_that_have_a_fallback():
    assert len(socket.getaddrinfo("localhost", 7100)) > 1  # sorts them by connecting a UDP socket to each
    assert libc.syscall(9999) == -1 and ctypes.get_errno() == errno.ENOSYS
    assert error_of(os.splice, os.pipe()[0], os.pipe()[1], 1) == errno.EINVAL
    own_directory = os.open("/proc/self", os.O_RDONLY)
    assert error_of(lambda: os.open("schedstat", os.O_RDONLY, dir_fd=own_directory)) == errno.ENOENT


def a_file_lock_is_awaited():
    for lock in "flock", "lockf":
        file, (reader, writer) = open(lock, "w"), os.pipe()
        if os.fork() == 0:
            own = open(lock, "w")
            getattr(fcntl, lock)(own, fcntl.LOCK_EX)
            os.write(writer, b"a")
            time.sleep(0.02)
            os._exit(os.write(writer, b"b"))
        os.read(reader, 1)
        getattr(fcntl, lock)(file, fcntl.LOCK_EX)
        assert select.select([reader], [], [], 0)[0]


def asynchronous_writes_complete():
    io_setup, io_getevents, io_submit = 206, 208, 209
    context, data, event = ctypes.c_ulong(), ctypes.create_string_buffer(b"abc"), ctypes.create_string_buffer(32)
    assert libc.syscall(io_setup, 8, ctypes.byref(context)) == 0
    assert libc.syscall(io_getevents, context, 1, 1, event, struct.pack("ll", 0, 1000)) == 0
    file = os.open("file", os.O_CREAT | os.O_RDWR | os.O_DSYNC)
    request = ctypes.c_char_p(struct.pack("16xHhIQQ24x", 1, 0, file, ctypes.addressof(data), 3))
    later(libc.syscall, io_submit, context, 1, ctypes.byref(request))
    assert libc.syscall(io_getevents, context, 1, 1, event, None) == 1 and os.read(file, 9) == b"abc"


def a_loop_around_a_poll_lets_others_run():
    for poller in select.poll(), select.epoll():
        reader, writer = os.pipe()
        poller.register(reader, select.POLLIN)
        later(os.write, writer, b"x")
        while not poller.poll(0):
            pass


def only_a_full_socket_wakes_its_writer():
    listener = socket.create_server(("", 7000))
    writer, poller = socket.create_connection(("127.0.0.1", 7000)), select.epoll()
    reader = listener.accept()[0]
    writer.setblocking(False)
    poller.register(writer, select.EPOLLOUT | select.EPOLLET)
    assert poller.poll(1)
    later(writer.send, b"x")
    began = time.monotonic()
    poller.poll(0.5)
    assert time.monotonic() - began > 0.4
    later(lambda: all(iter(lambda: reader.recv(1 << 20), b"")))
    for _ in range(30_000):
        while error_of(writer.send, b"x") == errno.EAGAIN:
            began = time.monotonic()
            assert poller.poll(9) and time.monotonic() - began < 8
    writer.close()


def listeners_share_a_port():
    listeners = [socket.create_server(("", 7000), reuse_port=True) for _ in range(2)]
    for _ in range(40):
        socket.create_connection(("127.0.0.1", 7000))
    for listener in listeners:
        assert select.select([listener], [listener], [])[:2] == ([listener], [])
    listeners[0].close()
    time.sleep(0.01)
    socket.create_connection(("127.0.0.1", 7000))


def a_duplicated_socket_is_reset():
    client, server = connected_pair()
    client = client.dup()
    server.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    server.close()
    assert error_of(client.recv, 1) == errno.ECONNRESET


def the_machine_has_its_usual_files():
    assert stat.S_ISCHR(os.fstat(os.open("/dev/urandom", os.O_RDONLY)).st_mode)
    assert " /run tmpfs " in open("/proc/mounts").read() and os.statvfs(".").f_bavail > 0


def random_file_operations():
    """Prints the results, and the order of the modification times at irregular moments."""
    choice = random.Random(1).choice
    names = ["a", "b", "c", "d"]

    def write(name, flags):
        with open(os.open(name, os.O_WRONLY | flags), "w") as file:
            file.write("x")

    operations = [os.mkdir, os.rmdir, os.unlink, lambda name: os.truncate(name, os.stat(name).st_size + 1), os.utime,
                  lambda name: os.rename(name, choice(names)), lambda name: os.utime(name, (0, choice(range(1000)))),
                  lambda name: write(name + "/file", os.O_CREAT), lambda name: os.unlink(name + "/file")]
    operations += [lambda name, flags=flags: write(name, flags) for flags in (0, os.O_CREAT, os.O_CREAT | os.O_DSYNC)]
    for step in range(400):
        error = error_of(choice(operations), choice(names))
        if error is None:
            time.sleep(0.025)  # longer than a tick of the kernel's clock
        print(step, error, choice(range(4)) or sorted(filter(os.path.exists, names), key=os.path.getmtime))


def random_socket_operations():
    """Prints which sockets can bind and listen on a port, and from which address they see a client."""
    choice = random.Random(1).choice
    addresses = ["0.0.0.0", "127.0.0.1", "127.0.0.2"]
    if os.path.exists("/proc/sys/net/ipv6/conf/lo") and open("/proc/sys/net/ipv6/conf/lo/disable_ipv6").read() == "0\n":
        addresses += ["::", "::1", "::ffff:127.0.0.1"]
    for port in range(7000, 7200):
        sockets = []
        for address in choice(addresses), choice(addresses):
            one = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
            options = [(socket.SOL_SOCKET, name, choice([0, 1])) for name in (socket.SO_REUSEADDR, socket.SO_REUSEPORT)]
            if address == "::":
                options.append((socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, choice([0, 1])))
            for option in options:
                one.setsockopt(*option)
            error = error_of(one.bind, (address, port)) or choice([0, 1]) and error_of(one.listen)
            print(port, address, options, error)
            sockets.append((one, error is None))
        listeners = [one for one, listens in sockets if listens]
        client = socket.socket()
        if client.connect_ex((choice(addresses[1:3]), port)) == 0 and len(listeners) == 1:
            accepted, peer = listeners[0].accept()
            print(accepted.getsockname(), peer[0])


def synchronous_writes_take_time():
    for flags in 0, os.O_DSYNC, 0, os.O_SYNC:
        file, start = os.open("file", os.O_CREAT | os.O_WRONLY | flags), time.monotonic()
        os.write(file, b"x")
        assert (time.monotonic() - start > 100e-6) == (flags != 0)


def observe():
    """Prints what differs between real runs."""
    order = []
    start = threading.Barrier(8)
    for number in range(8):
        threading.Thread(target=lambda number=number: (start.wait(), order.append(number))).start()
    time.sleep(3600)
    print(order, time.time_ns(), time.process_time(), os.times(), os.getpid(), id(order), hash("a"), os.urandom(8))
    print(open("/dev/urandom", "rb").read(1 << 20)[-8:], os.getloadavg(), os.cpu_count(), connected_pair())
    print(os.fstat(os.open("/run/new", os.O_CREAT)), os.fstat(os.pipe()[0]), os.statvfs("/"))
    print(os.stat("/run").st_mtime_ns, os.stat("/proc/self").st_mtime_ns)
    for name in "self/stat", "self/status", "meminfo", "uptime", "stat", "sys/kernel/random/uuid":
        print(open("/proc/" + name).read())
    cxx, device = ctypes.CDLL("libstdc++.so.6"), ctypes.create_string_buffer(5000)
    cxx._ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE(
        device, (ctypes.c_char_p * 4)(b"default", 7))
    print(cxx._ZNSt13random_device9_M_getvalEv(device))


def spin():
    while True:
        pass


def create_a_semaphore():
    libc.semget(0, 1, 0)


def wait_to_open_a_fifo():
    os.mkfifo("fifo")
    open("fifo", "w")


def need_a_hidden_file():
    sys.exit(error_of(open, "/proc/vmstat"))


globals()[sys.argv[1]]()
