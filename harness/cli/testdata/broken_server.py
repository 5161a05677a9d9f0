#!/usr/bin/python3
"""A key-value store with one deliberate defect, for broken_servers_test.cc.

Usage: broken_server.py PROTOCOL DEFECT SCOPE ONSET IP FIRST-IP HISTORY

The first node holds all data and executes one call of the adapter protocol at a time. The other nodes forward to it, so
the store is strictly serializable, except for what DEFECT does to reads.

DEFECT  lost, unreadable, garbled, empty or stale; or `transient`, which is legal: only the first two reads are errors
SCOPE   key: the first key that was written; node: every key at the other nodes; all
ONSET   early: from the start; late: once the file HISTORY shows that the load has ended

Without arguments, it is the adapter for the PROTOCOL `adapter`.
"""
import functools
import json
import socket
import socketserver
import sys
import threading
from typing import Any, Callable

Json = dict[str, Any]
PEER_PORT, CLIENT_PORT = 7100, 8100
lock = threading.Lock()


class Failure(Exception):
    """The call has no effect."""


class Store:
    def __init__(self, defect: str, scope: str, onset: str, history: str) -> None:
        self.defect, self.scope, self.history = defect, scope, open(history, "rb")
        self.is_active, self.last_line, self.errors = onset == "early", b"", 0
        self.versions: dict[str, list[int]] = {}
        self.increments: dict[tuple[str, int], int] = {}

    def latest(self, key: str) -> int | None:
        return self.versions[key][-1] if key in self.versions else None

    def read(self, key: str, is_forwarded: bool) -> int | str | None:
        if not self.is_active:
            events = self.last_line + self.history.read()
            self.is_active, self.last_line = b"load-ended" in events, events.rpartition(b"\n")[2]
        in_scope = {"key": key == next(iter(self.versions), None), "node": is_forwarded, "all": True}[self.scope]
        if not (self.is_active and in_scope and key in self.versions):
            return self.latest(key)
        if self.defect == "unreadable" or self.defect == "transient" and self.errors < 2:
            self.errors += 1
            raise Failure("unreadable")
        *older, newest = self.versions[key]
        seen: dict[str, int | str | None] = {"lost": None, "garbled": f"{newest}?", "empty": "", "transient": newest,
                                             "stale": older[0] if older else None}
        return seen[self.defect]

    def apply(self, call: Json, is_forwarded: bool, writes: dict[str, int]) -> Any:
        f, key = call["f"], call["key"]
        if f == "read":
            return self.read(key, is_forwarded)
        if f == "increment":
            request = call["session"], call["serial"]
            if request not in self.increments:
                writes[key] = self.increments[request] = (self.latest(key) or 0) + call["delta"]
            return self.increments[request]
        if f == "write":
            writes[key] = call["value"]
        elif f == "txn":
            for access in call["value"]:
                kind, key, value = access
                if kind == "w":
                    writes[key] = value
                else:
                    access[2] = writes[key] if key in writes else self.read(key, is_forwarded)
        else:
            for key, expected, value in call["value"] if f == "cas-all" else [(key, call["expected"], call["value"])]:
                if self.latest(key) != expected:
                    raise Failure("mismatch")
                writes[key] = value
        return call["value"]

    def execute(self, call: Json, is_forwarded: bool = False) -> Json:
        writes: dict[str, int] = {}
        with lock:
            try:
                result = self.apply(call, is_forwarded, writes)
            except Failure as failure:
                return {"type": "fail", "error": str(failure)}
            for key, value in writes.items():
                self.versions.setdefault(key, []).append(value)
        return {"type": "ok", "value": result}


@functools.cache
def connection(host: str, port: int) -> Any:
    return socket.create_connection((host, port)).makefile("rwb")


def forward(host: str, port: int, call: Json) -> Json:
    with lock:
        try:
            stream = connection(host, port)
        except OSError:
            return {"type": "fail", "error": "refused"}
        stream.write(json.dumps(call).encode() + b"\n")
        stream.flush()
        return dict(json.loads(stream.readline()))


def command(f: str, key: str, value: str = "0", expected: str = "") -> tuple[str, str]:
    """Returns a status (ok, absent, mismatch or error) and the value."""
    reply = execute({"f": f, "key": key, "value": int(value), "expected": int(expected) if expected else None})
    if reply["type"] != "ok":
        return "mismatch" if reply["error"] == "mismatch" else "error", ""
    return ("absent", "") if reply["value"] is None else ("ok", str(reply["value"]))


# Each protocol gets the first line of a request and a function that reads further lines, and returns the response.
NextLine = Callable[[], str]


def http(line: str, next_line: NextLine) -> str:
    while next_line():
        pass
    status, value = command(*line.split()[1].split("/")[1:])
    code = {"ok": 200, "absent": 404, "mismatch": 409, "error": 500}[status]
    return f"HTTP/1.1 {code} {status}\r\nContent-Length: {len(value)}\r\n\r\n{value}"


def resp(line: str, next_line: NextLine) -> str:
    status, value = command(*[next_line() for _ in range(2 * int(line[1:]))][1::2])
    return {"ok": f"${len(value)}\r\n{value}", "absent": "$-1"}.get(status, f"-{status}") + "\r\n"


def lines(line: str, _: NextLine) -> str:
    return ":".join(command(*line.split())) + "\n"


def adapter(line: str, _: NextLine) -> str:
    return json.dumps(execute(json.loads(line))) + "\n"


def listen(port: int, respond: Callable[[str, NextLine], str]) -> None:
    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            for line in self.rfile:
                self.wfile.write(respond(line.decode(), lambda: self.rfile.readline().decode().strip()).encode())

    socketserver.ThreadingTCPServer.request_queue_size = 128
    threading.Thread(target=socketserver.ThreadingTCPServer((ip, port), Handler).serve_forever).start()


def serve_grpc() -> None:
    """Each message has one short string in field 1, which holds a line of the protocol `lines`."""
    from concurrent.futures import ThreadPoolExecutor

    import grpc

    def call(message: bytes, _: Any) -> bytes:
        text = ":".join(command(*message[2:].decode().split())).encode()
        return bytes([message[0], len(text)]) + text

    methods = {"Call": grpc.unary_unary_rpc_method_handler(call)}
    server = grpc.server(ThreadPoolExecutor(4), [grpc.method_handlers_generic_handler("Store", methods)])
    server.add_insecure_port(f"{ip}:{CLIENT_PORT}")
    server.start()
    server.wait_for_termination()


def serve_maelstrom() -> None:
    for message in map(json.loads, sys.stdin):
        body = message["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] != "init":
            fields = [str(body[name]) for name in ("type", "key", "value", "to", "from") if name in body]
            status, reply["value"] = command(*fields)
            if status != "ok":
                reply.update(type="error", code={"absent": 20, "mismatch": 22, "error": 13}[status])
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)


def run_adapter() -> None:
    operations = ["read", "write", "cas", "cas-all", "txn", "increment"]
    print(json.dumps({"protocol": 1, "operations": operations, "reads": ["linearizable"]}), flush=True)
    for call in map(json.loads, sys.stdin):
        if "id" in call:
            reply = forward(call["endpoint"].split(":")[0], CLIENT_PORT, call)
            print(json.dumps({"id": call["id"], **reply}), flush=True)


if len(sys.argv) == 1:
    run_adapter()
    sys.exit()
protocol, defect, scope, onset, ip, first_ip, history = sys.argv[1:]
execute: Callable[[Json], Json] = functools.partial(forward, first_ip, PEER_PORT)
if ip == first_ip:
    store = Store(defect, scope, onset, history)
    execute = store.execute
    listen(PEER_PORT, lambda line, _: json.dumps(store.execute(json.loads(line), is_forwarded=True)) + "\n")
if protocol == "grpc":
    serve_grpc()
elif protocol == "maelstrom":
    serve_maelstrom()
else:
    listen(CLIENT_PORT, {"http": http, "resp": resp, "lines": lines, "cli": lines, "adapter": adapter}[protocol])
    threading.Event().wait()  # Python starts no threads once the main thread has ended
