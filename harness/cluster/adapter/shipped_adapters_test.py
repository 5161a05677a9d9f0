#!/usr/bin/python3
"""Tests what the shipped adapters conclude from replies that a real server rarely gives, with a scripted server.

shipped_adapters_test.py [Redis | ZooKeeper | Ovsdb | PostgreSql | MongoDb | Maelstrom | Nats].
Debian's Python is the one that finds bson.
"""
import contextlib
import json
import math
import os
import random
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import unittest
from operator import itemgetter
from pathlib import Path
from typing import Any, Callable, Iterator

ADAPTERS = Path(__file__).resolve().parents[3] / "configs/targets/adapters"
READ: dict[str, Any] = {"f": "read", "read": "linearizable"}
WRITE: dict[str, Any] = {"f": "write", "value": 2}
CAS: dict[str, Any] = {"f": "cas", "expected": 1, "value": 2}


def outcome(adapter: str, call: dict[str, Any], replies: list[bytes], *of_later_connections: list[bytes]) -> str:
    """Does one call, with one reply for each request: "ok 1", "fail mismatch", "info foreign-reply impossible".

    In a reply, PORT_ stands for the server's port, which has as many digits.
    """
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]

        def serve(own: list[bytes], *later: list[bytes]) -> None:
            with contextlib.suppress(OSError), listener.accept()[0] as connection:
                if later:
                    threading.Thread(target=serve, args=later, daemon=True).start()
                for reply in own:
                    connection.recv(65536)
                    connection.sendall(reply.replace(b"PORT_", b"%05d" % port))
                connection.recv(65536)

        threading.Thread(target=serve, args=(replies, *of_later_connections), daemon=True).start()
        with subprocess.Popen([sys.executable, ADAPTERS / adapter], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as process:
            assert process.stdin and process.stdout
            line = {"id": 1, "node": "n1", "endpoint": f"127.0.0.1:{port}", "key": "7", "timeout": 20000, **call}
            print(json.dumps(line), file=process.stdin, flush=True)
            process.stdout.readline()  # the handshake
            return summary(json.loads(process.stdout.readline()))


def summary(answer: dict[str, Any]) -> str:
    detail = answer.get("error", answer.get("value", ""))
    return f"{answer['type']} {detail}{' impossible' if answer.get('impossible') else ''}".strip()


class Redis(unittest.TestCase):
    def test_a_reply_of_another_command_is_impossible(self) -> None:
        master = b"*2\r\n$9\r\n127.0.0.1\r\n$5\r\nPORT_\r\n"
        for call, reply, expected in [(READ, b"$1\r\n1\r\n", "ok 1"),
                                      (READ, b"$1\r\nx\r\n", "ok x"),
                                      (READ, b"$9000\r\n%09000d\r\n" % -10, "ok -10"),
                                      (READ, b"$3\r\n000\r\n", "ok 0"),
                                      ({"f": "delete"}, b":0\r\n", "ok"),
                                      (READ, b"+OK\r\n", "info foreign-reply impossible"),
                                      (READ, b":1\r\n", "info foreign-reply impossible"),
                                      (WRITE, b"+OK\r\n", "ok"),
                                      (WRITE, b"$2\r\nOK\r\n", "info foreign-reply impossible"),
                                      (WRITE, b"-BUSY\r\n", "info BUSY"),
                                      (CAS, b":0\r\n", "fail mismatch"),
                                      (CAS, b"$-1\r\n", "info foreign-reply impossible")]:
            self.assertEqual(outcome("redis.py", call, [master, reply]), expected, (call, reply))

    def test_pipelined_requests_share_a_connection_and_are_indeterminate_if_it_ends(self) -> None:
        def serve(sentinel: socket.socket, port: int) -> None:
            with sentinel.accept()[0] as connection:
                while connection.recv(65536):
                    connection.sendall(b"*2\r\n$9\r\n127.0.0.1\r\n$5\r\n%05d\r\n" % port)

        with socket.create_server(("127.0.0.1", 0)) as sentinel, socket.create_server(("127.0.0.1", 0)) as master, \
                subprocess.Popen([sys.executable, ADAPTERS / "redis.py"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                 text=True) as process:
            assert process.stdout
            threading.Thread(target=serve, args=(sentinel, master.getsockname()[1]), daemon=True).start()
            process.stdout.readline()  # the handshake
            shared = {"endpoint": f"127.0.0.1:{sentinel.getsockname()[1]}", "key": "7", "timeout": 20000, "pipeline": 1}
            for _ in range(2):  # the second round needs a new connection
                for number, call in enumerate([READ, WRITE, READ, WRITE, WRITE]):
                    print(json.dumps({"id": number, **shared, **call}), file=process.stdin, flush=True)
                    if number == 0:
                        connection = master.accept()[0]
                    connection.recv(65536)
                with connection:
                    connection.sendall(b"$1\r\n1\r\n-READONLY\r\n$1\r\n3\r\n")
                answers = sorted((json.loads(process.stdout.readline()) for _ in range(5)), key=itemgetter("id"))
                self.assertEqual([summary(one) for one in answers],
                                 ["ok 1", "fail READONLY", "ok 3", "info closed", "info closed"])
                self.assertTrue(answers[2]["trace"].endswith(r": $1\r\n3\r\n"), answers[2])


class Nats(unittest.TestCase):
    def test_a_queue_is_empty_only_if_the_log_confirms_it(self) -> None:
        def dequeue(version: bytes, bodies: list[dict[str, Any]]) -> str:
            def serve() -> None:
                with listener.accept()[0] as connection, connection.makefile("rb") as lines:
                    connection.sendall(b'INFO {"version":"%s"}\r\nPONG\r\n' % version)
                    requests = (line.split() for line in lines if line.startswith(b"HPUB"))
                    for body, request in zip([{"config": {}}, *bodies], requests):  # the first creates the stream
                        data = json.dumps(body).encode()
                        connection.sendall(b"MSG %s 1 %d\r\n%s\r\n" % (request[2], len(data), data))

            with socket.create_server(("127.0.0.1", 0)) as listener:
                threading.Thread(target=serve, daemon=True).start()
                endpoint = f"127.0.0.1:{listener.getsockname()[1]}"
                return outcome("nats_queue.py", {"f": "dequeue", "endpoint": endpoint}, [])

        empty, unavailable, stored = {"error": {"err_code": 10037}}, {"error": {"err_code": 10008}}, {"seq": 9}
        message = {"message": {"subject": "$KV.ordeal.7", "seq": 8, "data": "NQ=="}}
        table: list[tuple[bytes, list[dict[str, Any]], str]] = [
            (b"2.9.10", [empty, stored, empty], "ok None"),
            (b"2.9.10", [empty, unavailable], "fail error 10008"),
            (b"2.9.10", [empty, stored, message, message, {}], "ok 5"),
            (b"2.12.1", [empty, empty, stored], "ok None"),
            (b"2.12.1", [empty, empty, unavailable], "fail error 10008")]
        for version, bodies, expected in table:
            self.assertEqual(dequeue(version, bodies), expected, (version, bodies))

    def test_a_restore_repeats_a_chunk_that_found_no_subscriber_until_its_deadline(self) -> None:
        def restore(misses: float, timeout: int) -> tuple[str, bytes]:
            received = bytearray()

            def serve(misses: float) -> None:
                with contextlib.suppress(OSError), listener.accept()[0] as connection, \
                        connection.makefile("rb") as lines:
                    connection.sendall(b'INFO {"version":"2.12.1"}\r\nPONG\r\n')
                    for request in (line.split() for line in lines if line.startswith((b"PUB", b"HPUB"))):
                        data = lines.read(int(request[-1]) + 2)[:-2]
                        if request[1] == b"chunks" and (misses := misses - 1) >= 0:
                            connection.sendall(b"HMSG %s 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n" % request[2])
                            continue
                        received.extend(data if request[1] == b"chunks" else b"")
                        reply = b'{"config":{"num_replicas":3},"deliver_subject":"chunks"}'
                        connection.sendall(b"MSG %s 1 %d\r\n%s\r\n" % (request[2], len(reply), reply))

            with socket.create_server(("127.0.0.1", 0)) as listener, tempfile.NamedTemporaryFile() as backup:
                Path(backup.name).write_bytes(b'{"config":{}}\n' + archive)
                threading.Thread(target=serve, args=(misses,), daemon=True).start()
                call = {"f": "probe", "value": ["restore", backup.name], "timeout": timeout,
                        "endpoint": f"127.0.0.1:{listener.getsockname()[1]}"}
                return outcome("nats.py", call, []).split()[0], bytes(received)

        archive = random.Random(1).randbytes(300_000)
        for misses in (0, 3):
            self.assertEqual(restore(misses, timeout=20000), ("ok", archive), misses)
        result, received = restore(math.inf, timeout=300)
        self.assertIn(result, ("fail", "info"))
        self.assertEqual(received, b"")

    def test_a_backup_keeps_the_chunks_that_overtake_the_response(self) -> None:
        def serve(early: int) -> None:
            with contextlib.suppress(OSError), listener.accept()[0] as connection, connection.makefile("rb") as lines:
                connection.sendall(b'INFO {"version":"2.12.1"}\r\nPONG\r\n')
                for request in (line.split() for line in lines if line.startswith(b"HPUB")):
                    body = lines.read(int(request[-1]) + 2).partition(b"\r\n\r\n")[2]
                    chunks = [b"one", b"two", b""] if b"SNAPSHOT" in request[1] else []
                    messages = [(json.loads(body)["deliver_subject"].encode(), chunk) for chunk in chunks]
                    messages.insert(early, (request[2], b'{"config":{},"state":{}}'))
                    for subject, data in messages:
                        connection.sendall(b"MSG %s 1 %d\r\n%s\r\n" % (subject, len(data), data))

        for early in range(4):
            with socket.create_server(("127.0.0.1", 0)) as listener, tempfile.NamedTemporaryFile() as backup:
                threading.Thread(target=serve, args=(early,), daemon=True).start()
                call = {"f": "probe", "value": ["save", backup.name], "timeout": 5000,
                        "endpoint": f"127.0.0.1:{listener.getsockname()[1]}"}
                self.assertEqual(outcome("nats.py", call, []).split()[0], "ok", early)
                self.assertEqual(Path(backup.name).read_bytes().partition(b"\n")[2], b"onetwo", early)


class ZooKeeper(unittest.TestCase):
    @staticmethod
    def session(timeout: int = 6000) -> bytes:
        return struct.pack(">iiiqi16s", 36, 0, timeout, 9, 16, bytes(16))

    def test_a_grant_states_the_timeout_that_the_server_has_chosen(self) -> None:
        granted = outcome("zookeeper.py", {"f": "grant", "value": {"ttl": 10}}, [self.session(timeout=7500)])
        self.assertRegex(granted, r"^ok \['7500:\w+', 7.5\]$")

    def test_a_renewal_succeeds_only_if_the_session_can_commit(self) -> None:
        renew = {"f": "renew", "value": {"lease": "2000:" + "00" * 24}}
        committed, expired = (struct.pack(">iiqi", 16, 1, 5, error) for error in (-103, -112))
        for replies, expected in [([self.session(), committed], "ok"), ([self.session(), expired], "info error -112")]:
            self.assertEqual(outcome("zookeeper.py", renew, replies), expected)

    def test_a_session_has_expired_only_if_the_server_repeats_that_after_a_commit(self) -> None:
        renew = {"f": "renew", "value": {"lease": "2000:" + "00" * 24}}
        unknown, commits = [self.session(timeout=0)], [self.session(), struct.pack(">iiqi", 16, 1, 5, -103)]
        for again, expected in (unknown, "fail lease-expired"), (commits, "ok"):
            self.assertEqual(outcome("zookeeper.py", renew, unknown, commits, again), expected)

    def test_a_reply_with_another_xid_is_impossible(self) -> None:
        session = self.session()
        for xid, expected in [(1, "ok"), (2, "info foreign-reply impossible"), (-1, "info error 0")]:
            self.assertEqual(outcome("zookeeper.py", WRITE, [session, struct.pack(">iiqi", 16, xid, 5, 0)]), expected)

    def test_a_linearizable_read_waits_for_a_committed_transaction(self) -> None:
        session, no_node = self.session(), struct.pack(">iiqi", 16, 2, 5, -101)
        for error, expected in [(-103, "ok None"), (-4, "info error -4")]:
            barrier = struct.pack(">iiqi", 16, 1, 5, error)
            self.assertEqual(outcome("zookeeper.py", READ, [session, barrier, no_node]), expected)


class Ovsdb(unittest.TestCase):
    def test_the_results_of_half_a_transaction_are_impossible(self) -> None:
        cases: list[tuple[list[Any], str]] = [([{}, {}], "ok"), ([{}], "info partial-transaction impossible"),
                                              ([{"error": "aborted"}], "info aborted")]
        for results, expected in cases:
            reply = json.dumps({"id": 1, "error": None, "result": results}).encode()
            self.assertEqual(outcome("ovsdb.py", WRITE, [reply]), expected)


class PostgreSql(unittest.TestCase):
    def test_a_missing_result_set_is_impossible_and_no_mismatch(self) -> None:
        ready, no_rows = b"Z\0\0\0\5T", b"T\0\0\0\4"
        for reply, expected in [(no_rows + ready, "fail mismatch"), (ready, "info partial-transaction impossible")]:
            self.assertEqual(outcome("postgresql.py", CAS, [ready, no_rows + ready, reply, ready]), expected)


class MongoDb(unittest.TestCase):
    def outcome(self, call: dict[str, Any], documents: list[dict[str, Any]], first_request: int = 1) -> str:
        encode: Callable[[dict[str, Any]], bytes] = bson.encode
        replies = [struct.pack("<iiiiiB", 21 + len(body), 0, request, 2013, 0, 0) + body
                   for request, body in enumerate(map(encode, documents), first_request)]
        return outcome("mongodb.py", call, replies)

    @staticmethod
    def found(value: int, key: str = "7") -> dict[str, Any]:
        return {"ok": 1, "cursor": {"firstBatch": [{"_id": key, "value": value}]}}

    def test_a_failed_comparison_is_a_mismatch_only_if_a_linearizable_read_confirms_it(self) -> None:
        deposed = {"ok": 0, "code": 189, "codeName": "PrimarySteppedDown"}
        cas_all = {"f": "cas-all", "value": [["7", 1, 2]]}
        cases: list[tuple[dict[str, Any], list[dict[str, Any]]]] = [
            (CAS, [{"ok": 1, "lastErrorObject": {"n": 0}}]), (cas_all, [self.found(0), {"ok": 1}])]
        for call, failed in cases:
            self.assertEqual(self.outcome(call, [*failed, self.found(0)]), "fail mismatch")
            self.assertEqual(self.outcome(call, [*failed, self.found(1)]), "fail unconfirmed-mismatch")
            self.assertEqual(self.outcome(call, [*failed, deposed]), "fail unconfirmed-mismatch")

    def test_the_reply_to_another_request_is_impossible(self) -> None:
        self.assertEqual(self.outcome(READ, [self.found(1)]), "ok 1")
        self.assertEqual(self.outcome(READ, [self.found(1, key="8")]), "info foreign-reply impossible")
        self.assertEqual(self.outcome(READ, [self.found(1)], first_request=2), "info foreign-reply impossible")


@contextlib.contextmanager
def maelstrom(behavior: str) -> Iterator[Callable[[dict[str, Any]], str]]:
    """Starts the tests' node behind its bridge, and yields a function that does one call."""
    address = f"127.77.{os.getpid() // 256 % 256}.{os.getpid() % 256}"
    program = Path(__file__).resolve().parents[2] / "cli/testdata/maelstrom_node.py"
    with (subprocess.Popen([sys.executable, ADAPTERS / "maelstrom_bridge.py", "n0", f"n0={address}", program],
                           env={"BEHAVIOR": behavior}, stdout=subprocess.PIPE) as node,
          subprocess.Popen([sys.executable, ADAPTERS / "maelstrom.py", "lin-kv"], stdin=subprocess.PIPE,
                           stdout=subprocess.PIPE, text=True) as adapter):
        def perform(call: dict[str, Any]) -> str:
            assert adapter.stdout
            line = {"id": 1, "node": "n1", "endpoint": f"{address}:8400", "key": "7", "timeout": 60000, **call}
            print(json.dumps(line), file=adapter.stdin, flush=True)
            return summary(json.loads(adapter.stdout.readline()))

        try:
            assert adapter.stdout and adapter.stdout.readline()  # the handshake
            yield perform
        finally:
            node.kill()
            node.communicate()  # until the bridge has exited too


class Maelstrom(unittest.TestCase):
    def test_only_definite_errors_are_failures(self) -> None:
        with maelstrom("errors") as perform:
            for call, code, expected in [(WRITE, 0, "info timeout"),
                                         (WRITE, 11, "fail not-leader"),
                                         (WRITE, 13, "info crash"),
                                         (WRITE, 14, "fail abort"),
                                         (WRITE, 1001, "info error-1001"),
                                         (WRITE, 999, "info wrong-reply-type impossible"),
                                         (READ, 20, "ok None"),
                                         (CAS, 20, "fail key-does-not-exist"),
                                         (CAS, 22, "fail precondition-failed")]:
                self.assertEqual(perform({**call, "key": str(code)}), expected)

    def test_a_node_can_use_services_even_during_init(self) -> None:
        with maelstrom("service") as perform:
            for call, expected in [(READ, "ok None"),
                                   (CAS, "fail key-does-not-exist"),
                                   ({**WRITE, "value": 1}, "ok"),
                                   (CAS, "ok"),
                                   (CAS, "fail precondition-failed"),
                                   (READ, "ok 2"),
                                   ({**READ, "key": "07"}, "ok None")]:
                self.assertEqual(perform(call), expected)


if __name__ == "__main__":
    if sys.argv[1:] in ([], ["MongoDb"]):
        try:
            import bson
        except ImportError:
            print("skipped: python3-bson is not installed")
            sys.exit(77)
    unittest.main()
