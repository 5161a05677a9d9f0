"""A store for verdict_laws_test.py. n1 keeps one file per key, and the other nodes are its proxies.

    primary_store.py NODE ADDRESS PRIMARY DATA    runs a node
    primary_store.py                              runs an adapter
    primary_store.py drive|verify                 runs a test command

It is linearizable and durable, except for what the file traits.txt beside it lists. No target file names that file.
"""
import _socket as socket
import _thread
import os
import sys
import time
import zlib

HERE = os.path.dirname(__file__)
TRAITS = set(open(HERE + "/traits.txt").read().split())
PORT = 8100
X32_GETPID = 0x40000000 + 39
RACE = """WARNING: DATA RACE
Write at 0x00c0000a by goroutine 7:
  main.%s()
Previous read at 0x00c0000a by goroutine 8:
  main.status()
=================="""


def read_message(peer):
    """Returns the words of an HTTP message's first line. Values travel in that line, so the rest is not needed."""
    text = b""
    while not text.endswith((b"\r\n\r\n", b" ")):
        more = peer.recv(4096)
        if not more:
            raise OSError("closed")
        text += more
    return text.decode().split()[:3]


def call(address, path, timeout=30):
    peer = socket.socket()
    try:
        peer.settimeout(timeout)
        peer.connect((address, PORT))
        peer.sendall(f"GET {path} HTTP/1.1\r\n\r\n".encode())
        _, status, value = read_message(peer)
        return int(status), value
    finally:
        peer.close()


def sync(path):
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    except OSError:
        os._exit(1)
    os.close(descriptor)


def after(seconds, action, *arguments):
    _thread.start_new_thread(lambda: time.sleep(seconds) or action(*arguments), ())


def panic(message):
    os.write(2, f"panic: {message}\n\ngoroutine 7 [running]:\nmain.run()\n\t/src/node.go:88 +0x1d\n".encode())
    os._exit(2)


def end_with(*lines):
    os.write(2, "".join(line + "\n" for line in lines).encode())
    os._exit(1)


class Node:
    def __init__(self, name, primary):
        self.name, self.primary = name, primary
        self.lock = _thread.allocate_lock()
        self.first_write, self.cache, self.reads = None, {}, 0
        self.failpoints = {}  # the hits of those that are enabled
        self.is_dying = False
        self.started = self.leads_from = time.monotonic()
        self.has_restarted = os.path.exists("started")
        os.makedirs("started", exist_ok=True)
        sync(".")

    def reaches_peer(self):
        network, host = sys.argv[2].rsplit(".", 1)
        probe = socket.socket()
        probe.settimeout(0.1)
        return probe.connect_ex((f"{network}.{int(host) + 1}", PORT)) == 0

    def check_index(self):
        while "awaits-peer" in TRAITS and self.name == "n1" and self.has_restarted and not self.reaches_peer():
            time.sleep(0.2)
        is_damaged = "checks-index" in TRAITS and os.path.exists("index") and open("index", "rb").read() != b"complete"
        if "writes-index-once" in TRAITS and not self.has_restarted:
            with open("index", "w") as file:
                file.write("complete")
        if is_damaged and "follows-nil-at-error" in TRAITS:
            panic("runtime error: invalid memory address")
        if is_damaged and "hangs-on-index" in TRAITS:
            time.sleep(1e6)
        if is_damaged and "sleeps-on-index" in TRAITS:
            time.sleep(1.5)
        if is_damaged and not ("repairs-index" in TRAITS and self.reaches_peer()):
            panic("the index is incomplete")
        if "needs-peer" in TRAITS and self.name == "n1" and self.has_restarted and not self.reaches_peer():
            end_with("FATAL no peer responds")

    def report(self):
        self.check_index()
        if "reopens" in TRAITS:
            os.close(os.open(os.devnull, os.O_WRONLY))
        if "calls-32-bit" in TRAITS:
            __import__("ctypes").CDLL(None).syscall(X32_GETPID)
        if "maps-a-large-file" in TRAITS:
            with open("large", "w+b", buffering=0) as file:
                file.write(b"x" * (65 << 20))
                os.fsync(file.fileno())
                self.mapping = __import__("mmap").mmap(file.fileno(), 0)
        if "elects-slowly" in TRAITS and self.has_restarted:
            self.leads_from = time.monotonic() + 4
        if "elects-in-22s" in TRAITS and self.has_restarted:
            self.leads_from = time.monotonic() + 22
        if "aborts" in TRAITS and self.has_restarted:
            os.abort()
        if "panics-at-restart" in TRAITS and self.has_restarted or "panics-at-start" in TRAITS:
            panic("assignment to entry in nil map")
        if "leaderless" in TRAITS and self.has_restarted:
            self.leads_from = float("inf")
        if "warns" in TRAITS:
            for number in range(50):
                print(f"WARN slow apply loop {number}", file=sys.stderr)
        if "n3-panics-once" in TRAITS and not self.has_restarted and self.name == "n3":
            after(3.2, panic, "send on closed channel")
        if TRAITS & {"panics-at-stop", "fails-at-stop"}:
            __import__("signal").signal(15, lambda *_: panic("closed") if "panics-at-stop" in TRAITS else os._exit(1))
        if "uses-udp" in TRAITS:
            self.beacon = socket.socket(type=socket.SOCK_DGRAM)
            self.beacon.bind((sys.argv[2], PORT))
        if "crashes-once" in TRAITS and not self.has_restarted and self.name == "n1":
            after(2, os.abort)
        if "n2-panics-later" in TRAITS and not self.has_restarted and self.name == "n2":
            after(1.9, lambda: os.write(2, b"panic: index out of range\n") and time.sleep(0.2) or os._exit(2))
        for trait, *action in [("panics-late", panic, "nil pointer"), ("aborts-late", os.abort),
                               ("warns-late", os.write, 2, b"WARN slow apply loop\n"),
                               ("notices-error-late", end_with, "FATAL cannot compact: input/output error"),
                               ("gives-up-late", end_with, "too many failed votes", "FATAL exit")]:
            if trait in TRAITS and not self.has_restarted and self.name == "n1":
                after(12, *action)
        if TRAITS & {"gives-up", "exits-fatally", "gives-up-and-panics"} and self.name == "n2":
            after(1, self.give_up_when_isolated)
        if "logs-password" in TRAITS:
            print("joining with", open(HERE + "/password").read(), file=sys.stderr)
        if "races-once" in TRAITS and not os.path.exists(HERE + "/raced"):
            os.makedirs(HERE + "/raced", exist_ok=True)
            TRAITS.add("races")
        for trait, function in ("races", "apply"), ("races-elsewhere", "compact"):
            if trait in TRAITS:
                print(RACE % function, file=sys.stderr)
        if "panics" in TRAITS and self.name == "n2":
            print("panic: store_1 lost an entry", file=sys.stderr)
        if "asserts" in TRAITS and self.name == "n2":
            for holds in "false", "true":
                with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "w") as output:
                    print('{"antithesis_assert":{"assert_type":"always","hit":true,"condition":%s}}' % holds,
                          file=output)
        if "uses-stdout" in TRAITS:
            os.write(2, b"warning: cannot raise the limit of open files\n")
        if "garbles" in TRAITS:
            print('{"raft":"term","teINFO starting')
        choice = "n2" if "votes-twice" in TRAITS and self.has_restarted else "n1"
        fields = ['"raft":"vote"', '"term":1', f'"for":"server-of-{choice}"']
        print("{%s}" % ",".join(sorted(fields) if "sorts-keys" in TRAITS else fields), flush=True)

    def give_up_when_isolated(self):
        try:
            while call(self.primary, "/id", timeout=0.5):
                time.sleep(0.1)
        except OSError:
            os.write(2, b"lost the listener\n" if "exits-fatally" in TRAITS else b"too many failed votes\n")
            panic("nil pointer") if "gives-up-and-panics" in TRAITS else end_with("FATAL exit")

    def reach(self, point):
        if point not in self.failpoints:
            return
        self.failpoints[point] += 1
        if TRAITS & {"survives", "dies-slowly"} and self.failpoints[point] == 1:
            os.write(2, f"panic: failpoint {point}\n".encode())
            self.is_dying = "dies-slowly" in TRAITS
            after(2, os._exit, 1)
        if "crashes-at-failpoint" in TRAITS:
            stream = 1 if "uses-stdout" in TRAITS else 2
            os.write(stream, f"panic: failpoint {point} [recovered]\n\tpanic: job failed\n".encode())
            os.write(3 - stream, b"FATAL: checksum mismatch\n" * ("fails-elsewhere" in TRAITS))
            os.write(2, b"\ngoroutine 9 [select]:\nmain.run()\n\t/src/peer.go:120 +0x1d\n" * 5000 * ("dumps" in TRAITS))
            os.write(2, b"\tat kv.storage.segments.SegmentWriter.append(SegmentWriter.java:214)\n" * 1000
                     * ("has-deep-stack" in TRAITS))
            os.write(2, b"FATAL: the server exited with status 2\n" * ("has-launcher" in TRAITS))
            os.write(2, b"fatal error: bug\n" * ("fails-twice" in TRAITS))
            os.write(2, b"ERROR hash mismatch\n" * ("fails-later" in TRAITS))
            os._exit(2)

    def control(self, verb, point):
        if verb == "enable":
            self.failpoints[point] = 0
        if point not in self.failpoints:
            return 400, "disabled"
        return 200, str(self.failpoints.pop(point) if verb == "disable" else self.failpoints[point])

    def write(self, key, value):
        self.reach("beforeWrite")
        self.first_write = self.first_write or time.monotonic()
        age = time.monotonic() - self.first_write
        if "hangs" in TRAITS and 1 < age < 15 or "deadlocks" in TRAITS and age > 1:
            time.sleep(60)
            return 503, "-"
        if "integer-keys" in TRAITS and not key.isdigit() or time.monotonic() < self.leads_from:
            return 503, "-"
        rejects = "read-only" in TRAITS or "read-only-group" in TRAITS and zlib.crc32(key.encode()) % 2
        if rejects and self.has_restarted or "pauses-writes" in TRAITS and 1 < age < 15:
            return 503, "-"
        if "drops-writes" in TRAITS and self.has_restarted:
            return 200, "-"
        with self.lock:
            try:
                with open("next", "w") as file:
                    file.write(value)
                sync("next")
                os.rename("next", "key-" + key)
                if "rewrites-index" in TRAITS:
                    with open("index", "w") as file:
                        file.write("complete")
                    sync("index")
            except OSError as error:
                if TRAITS & {"panics-at-error", "follows-nil-at-error"}:
                    panic(error if "panics-at-error" in TRAITS else "runtime error: invalid memory address")
                if "needs-ipc" in TRAITS:
                    __import__("ctypes").CDLL(None).msgctl(-1, 0, None)
                return 200 if "ignores-errors" in TRAITS else 503, "-"
            if "forgets" not in TRAITS:
                sync(".")
            self.cache.setdefault(key, value)
        return 200, "-"

    def read(self, key):
        if time.monotonic() < self.leads_from or "blind" in TRAITS:
            return 503, "electing"
        if "returns-password" in TRAITS:
            return 200, open(HERE + "/password").read()
        with self.lock:
            self.reads += 1
            is_early = not self.has_restarted and self.reads < 40
            # With a fixed period, an audit that reads three nodes in turn would find one of them stale for good.
            is_faulty = "randomly-stale" in TRAITS and zlib.crc32(b"%d" % self.reads) % 3 == 1
            is_faulty |= ("sometimes-stale" in TRAITS or "stale-early" in TRAITS and is_early) and self.reads % 3 == 1
            if ("stale" in TRAITS or is_faulty) and key in self.cache:
                return 200, self.cache[key]
            return (200, open("key-" + key).read()) if os.path.exists("key-" + key) else (404, "-")

    def status(self, slot):
        index = 1 if "lags-in-group" in TRAITS and (self.name, slot) == ("n3", 1) else 9
        role = "leader" if self.name == "n1" and time.monotonic() >= self.leads_from else "follower"
        if "minimal-status" in TRAITS:
            return f'{{"role":"{role}","term":{0 if "term-0" in TRAITS else 1}}}'
        if TRAITS & {"term-falls", "diverges", "two-leaders"}:
            age = time.monotonic() - self.started
            term = 2 if "term-falls" in TRAITS and self.name == "n2" and 1 < age < 1.5 else 1
            state = "b" if "diverges" in TRAITS and self.name == "n3" and age > 2.5 else "a"
            role = "leader" if "two-leaders" in TRAITS and self.name == "n3" and 2.5 < age < 3 else role
            return f'{{"role":"{role}","term":{term},"commit_index":9,"applied_index":9,"state_hash":"{state}"}}'
        if TRAITS & {"advances", "n3-lags"}:
            index = int(10 * (time.monotonic() - self.started))
        if "n3-lags" in TRAITS and self.name == "n3" and index > 5:
            os.write(2, f"rejected <entry> {index}\n".encode())
            index = 5
        return (f'{{"name":"g{slot}","members":["n1","n2","n3"],"leader":"n1","slot":{slot},"slots":2,'
                f'"role":"{role}","term":1,"commit_index":{index}}}')

    def forward(self, path):
        if "stops-forwarding" in TRAITS and path.startswith("/write") and time.monotonic() - self.started > 2:
            return 503, "-"
        if "falls-back" in TRAITS:
            probe = socket.socket()
            probe.settimeout(0.3)
            is_unreachable = probe.connect_ex((self.primary, PORT))
            probe.close()
            if is_unreachable:
                return self.cache.get(path, (503, "-"))
        if "feigns-failover" in TRAITS and path.startswith("/write"):
            try:
                return call(self.primary, path, timeout=0.5)
            except OSError:
                return 200, "-"
        self.cache[path] = call(self.primary, path)
        return self.cache[path]

    def respond(self, path):
        if self.is_dying:
            time.sleep(60)
        _, verb, *arguments = path.split("/")
        if verb == "sleep":
            time.sleep(60)
        if verb in ("enable", "disable", "hits"):
            return self.control(verb, *arguments)
        if verb in ("read", "write"):
            if "rejects-clients" in TRAITS:
                os.abort()
            return getattr(self, verb)(*arguments) if self.name == "n1" else self.forward(path)
        pages = {"status": self.status(0), "groups": f"[{self.status(0)},{self.status(1)}]",
                 "id": "server-of-" + self.name, "points": "beforeWrite,unreachable,$(unsafe),"}
        return (200, pages[verb]) if verb in pages else (404, "-")

    def serve(self, descriptor):
        peer = socket.socket(fileno=descriptor)
        try:
            while True:
                status, body = self.respond(read_message(peer)[1])
                peer.sendall(f"HTTP/1.1 {status} {body}\r\nContent-Length: {len(body) + 1}\r\n\r\n{body} ".encode())
        except OSError:
            peer.close()


def run_node(name, address, primary, data):
    os.chdir(data)
    node = Node(name, primary)
    node.report()
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((address, PORT))
    listener.listen(128)
    while True:
        _thread.start_new_thread(node.serve, (listener._accept()[0],))


def run_adapter():
    import json

    def perform(request):
        path = "/{f}/{key}".format(**request) + ("/{value}".format(**request) if request["f"] == "write" else "")
        try:
            status, value = call(request["endpoint"].split(":")[0], path, request["timeout"] / 1000)
            response = {"type": "fail", "error": "busy"} if status == 503 else {"type": "ok"}
            response["value"] = None if value == "-" else value
        except OSError:
            response = {"type": "info", "error": "timeout"}
        os.write(1, json.dumps({"id": request["id"], **response}).encode() + b"\n")

    input()
    print('{"protocol":1,"operations":["read","write"],"reads":["linearizable"]}', flush=True)
    for line in sys.stdin:
        _thread.start_new_thread(perform, (json.loads(line),))


def perform_until_done(f, key, value="null"):
    """Sends an operation to the primary, appends it to the history, and returns its value."""
    def record(kind):
        with open("history.jsonl", "a") as history:
            print(f'{{"process":0,"type":"{kind}","f":"{f}","key":"{key}","value":{value},"time":{time.time_ns()}}}',
                  file=history)

    record("invoke")
    while True:
        try:
            seen = call(os.environ["ORDEAL_ENDPOINTS"].split(":")[0], f"/{f}/{key}/{value}".removesuffix("/null"))[1]
            break
        except OSError:
            time.sleep(0.1)
    value = seen.replace("-", "null") if f == "read" else value
    record("ok")
    return value


def drive():
    for value in "12":
        perform_until_done("write", "x", value)
    with open("seen", "w") as seen:
        seen.write(perform_until_done("read", "x"))
    while not os.path.exists(os.environ["ORDEAL_STOP_FILE"]):
        time.sleep(0.1)
    perform_until_done("read", "x")


def verify():
    assert open("seen").read() == perform_until_done("read", "x") == "2"


if len(sys.argv) > 2:
    run_node(*sys.argv[1:])
else:
    {"": run_adapter, "drive": drive, "verify": verify}["".join(sys.argv[1:])]()
