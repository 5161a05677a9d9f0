"""A store for operations_test.py, with members, backups and leases. n1 keeps the state, and the others are its proxies.

    operated_store.py ID ADDRESS PRIMARY DATA MEMBERS [--recover]

It is correct, except for what the file traits.txt beside it lists.
"""
import contextlib
import json
import os
import socket
import sys
import threading
import time

TRAITS = set(open(os.path.dirname(__file__) + "/traits.txt").read().split())
ID, ADDRESS, PRIMARY, DATA, MEMBERS = sys.argv[1:6]
PORT = 8100


def load(path):
    with open(path) as file:
        return json.load(file)


def dump(value, path):
    with open(path + ".new", "w") as file:
        json.dump(value, file)
        file.flush()
        os.fsync(file.fileno())
    os.rename(path + ".new", path)
    directory = os.open(os.path.dirname(path) or ".", os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


class Primary:
    def __init__(self):
        founders = {number: {"id": number, "address": address, "voter": True}
                    for number, address in (member.split("=") for member in MEMBERS.split(","))}
        self.values, self.members = load("state") if os.path.exists("state") else ({}, founders)
        self.earlier = dict(self.values)  # before the last write
        self.first_backup = None
        self.leases, self.keys, self.lock = [], {}, threading.Lock()
        if "restart-reverts" in TRAITS:
            self.values = {key: "1" for key in self.values}
        if os.path.exists("leases"):
            self.leases, self.keys = load("leases")
        for lease in self.leases:  # a restart begins all timers again
            if lease["end"] > 0:
                lease["end"] = time.monotonic() + (1e6 if "restart-stops-timers" in TRAITS else lease["lifetime"])
        if "--recover" in sys.argv:
            if "recovery-keeps-members" not in TRAITS:
                self.members = founders
            if "recovery-forgets" in TRAITS:
                self.values = {}
            if "recovery-panics" in TRAITS:
                sys.exit("panic: cannot recover")
        self.store()

    def store(self):
        dump([self.values, self.members], "state")
        return 200, "-"

    def write(self, key, value):
        self.earlier = dict(self.values)
        self.values[key] = value
        return self.store()

    def read(self, key):
        if key in self.keys:
            return (200, "1") if self.is_alive(self.keys[key]) else (404, "-")
        return (200, self.values[key]) if key in self.values else (404, "-")

    def txn(self, *steps):
        """A step is KEY or KEY=VALUE. The response has the key's value after each step."""
        results = []
        for key, _, value in (step.partition("=") for step in steps):
            if value:
                self.values[key] = value
            results.append(self.values.get(key))
        self.store()
        return 200, json.dumps(results)

    def list(self):
        return 200, json.dumps(list(self.members.values()))

    def add(self, number, address):
        self.members[number] = {"id": number, "address": address, "voter": False}
        return self.store()

    def promote(self, number):
        self.members[number]["voter"] = True
        return self.store()

    def remove(self, number):
        self.members.pop(number, None)
        return self.store()

    def move(self, number, address):
        self.members[number]["address"] = address
        self.members[number]["voter"] |= "move-promotes" in TRAITS
        return self.store()

    def backup(self, *path):
        values = dict(self.earlier if "backup-lags" in TRAITS else self.values)
        if "backup-is-cached" in TRAITS:
            values = self.first_backup = self.first_backup or values
        if "backup-has-hole" in TRAITS:
            del values[next(key for key in values if key.endswith("a"))]
        dump(values, "/" + "/".join(path))
        return 200, "-"

    def restore(self, *path):
        if "restore-is-refused" in TRAITS or ("restore-needs-empty-store" in TRAITS and self.values):
            return 409, "-"
        self.values = {} if "restore-does-nothing" in TRAITS else load("/" + "/".join(path))
        return self.store()

    def store_leases(self):
        forgets = "forgets-revocations" in TRAITS
        dump([[{**one, "end": 1} if forgets and "revoked" in one else one for one in self.leases], self.keys], "leases")
        return 200, "-"

    def is_alive(self, lease):
        if 0 < self.leases[lease]["end"] <= time.monotonic():
            self.leases[lease]["end"] = 0
            self.store_leases()
        return self.leases[lease]["end"] > 0

    def grant(self, ttl):
        lifetime = int(ttl) * (0.5 if "expires-early" in TRAITS else 1000 if "never-expires" in TRAITS else 1)
        self.leases.append({"lifetime": lifetime, "end": time.monotonic() + lifetime})
        self.store_leases()
        return 200, str(len(self.leases) - 1)

    def attach(self, key, _value, lease):
        self.keys[key] = int(lease)
        return self.store_leases()

    def renew(self, lease):
        if not self.is_alive(int(lease)):
            return (200 if "renews-ended" in TRAITS else 410), "-"
        self.leases[int(lease)]["end"] = time.monotonic() + self.leases[int(lease)]["lifetime"]
        return 200, "-"

    def revoke(self, lease):
        self.leases[int(lease)].update(end=0, revoked=True)
        return self.store_leases()


def respond(path):
    _, verb, *arguments = path.split("/")
    if verb == "status":
        if "panics-when-removed" in TRAITS and ID == "3" and ADDRESS not in forward("/list", 2)[1]:
            os.write(2, b"panic: failed to find the local ID\n")
            os._exit(2)
        is_cut_off = "checks-quorum" in TRAITS and time.monotonic() > last_contact + 1
        leads = primary and (not is_cut_off or "keeps-leading" in TRAITS)
        return 200, json.dumps({"role": "leader" if leads else "follower", "term": 1})
    if verb == "read-local":
        verb = "read"
        if "replica-lacks-key" in TRAITS and ID == "3" and arguments[0].endswith("3"):
            return 404, "-"
        if "replica-lacks-old-key" in TRAITS and ID == "3" and arguments[0] == "37":
            return 404, "-"
    if primary:
        with primary.lock:
            return getattr(primary, verb)(*arguments)
    if verb == "write" and "feigns-failover" in TRAITS:
        with contextlib.suppress(OSError, IndexError):
            return forward(path, 0.5)
        return 200, "-"
    return forward(path, 2)


def forward(path, timeout):
    with socket.create_connection((PRIMARY, PORT), timeout) as peer, peer.makefile() as stream:
        peer.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        lines = stream.read().splitlines()
        return int(lines[0].split()[1]), lines[-1]


def watch_second_node():
    global last_contact
    while True:
        with contextlib.suppress(OSError), socket.create_connection((primary.members["2"]["address"], PORT), 0.2):
            last_contact = time.monotonic()
        time.sleep(0.2)


def serve(peer):
    with peer, peer.makefile() as stream:
        try:
            head = list(iter(lambda: stream.readline().strip(), ""))
            status, body = respond(head[0].split()[1])
            peer.sendall(f"HTTP/1.0 {status} -\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        except (OSError, IndexError):
            pass  # the client sees the connection close


os.chdir(DATA)
primary = Primary() if ID == "1" else None
last_contact = time.monotonic()
if primary and "checks-quorum" in TRAITS:
    threading.Thread(target=watch_second_node, daemon=True).start()
listener = socket.create_server((ADDRESS, PORT))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],), daemon=True).start()
