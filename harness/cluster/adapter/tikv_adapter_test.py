#!/usr/bin/python3
"""Tests the TiKV adapter against two scripted stores and a scripted PD. Debian's Python is the one that finds grpcio.

The expected messages are written out in the wire format of TiKV's kvrpcpb.proto and errorpb.proto.
"""
import http.server
import json
import os
import subprocess
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
from shipped_adapters_test import ADAPTERS, CAS, READ, WRITE, summary  # noqa: E402

try:
    import grpc
except ImportError:
    print("skipped: python3-grpcio is not installed")
    sys.exit(77)

# The ports are fixed, so each test process has its own loopback addresses.
HOSTS = {f"n{number}": f"127.{64 + os.getpid() // 256 % 128}.{os.getpid() % 256}.{number}" for number in (1, 2)}
CONTEXT = b"\x08\x05\x12\x04\x08\x03\x10%c\x1a\x04\x08\x0b\x10\x01"  # region 5, an epoch, peer 11 on store 1


def field(number, content):
    tag = bytes([number << 3 | 2]) if number < 16 else bytes([number << 3 & 127 | 130, 1])
    return tag + bytes([len(content)]) + content


def region_error(number, content=b""):
    return field(1, field(1, b"message") + field(number, content))


class Servers:
    """Both stores have region 5 with the keys from "2" on. n2 leads it, and also region 6 with the other keys."""

    def __init__(self):
        self.version, self.response, self.requests, self.operators, self.status = 1, b"", [], [], "SUCCESS"
        self.stores, self.pages = [], []
        for number, host in enumerate(HOSTS.values(), 1):
            store = grpc.server(ThreadPoolExecutor(2), handlers=[self.store(number)])
            store.add_insecure_port(f"{host}:20160")
            store.start()
            self.stores.append(store)
            for port in (20180, 2379):
                self.pages.append(http.server.HTTPServer((host, port), self.page(number)))
                threading.Thread(target=self.pages[-1].serve_forever, args=(0.01,), daemon=True).start()

    def close(self):
        for store in self.stores:
            store.stop(0).wait()
        for page in self.pages:
            page.shutdown()
            page.server_close()

    def store(self, number):
        def respond(method, request, context):
            if method.endswith("GetStoreInfo"):
                return b"\x08%c" % number
            if method.endswith("GetAllRegionsInStore"):
                return field(1, b"\x05\x06") if number == 1 else b"\x08\x05\x08\x06"  # packed, and as TiKV sends it
            self.requests.append((method.split("/")[-1], request))
            if self.response is None:
                context.abort(grpc.StatusCode.UNAVAILABLE, "closing")
            return self.response

        class Handler(grpc.GenericRpcHandler):
            def service(self, details):
                return grpc.unary_unary_rpc_method_handler(lambda *call: respond(details.method, *call))

        return Handler()

    def replica(self, store, region):
        if region == 6 and store == 1:
            return None
        peers = [{"id": 10 + one, "store_id": one, "role": "Voter"} for one in (1, 2) if region == 5 or one == 2]
        return {"region_state": {"id": region, "start_key": list(b"z2" if region == 5 else b"z"),
                                 "end_key": list(b"" if region == 5 else b"z2"),
                                 "epoch": {"conf_ver": 3, "version": self.version}, "peers": peers},
                "raft_status": {"id": 10 + store, "hard_state": {"term": 7, "commit": 20}, "last_index": 21,
                                "soft_state": {"raft_state": "Leader" if store == 2 else "Follower"}},
                "raft_apply": {"applied_index": 19, "truncated_state": {"index": 5}}}

    def page(self, store):
        servers = self

        class Page(http.server.BaseHTTPRequestHandler):
            def respond(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                if self.path.startswith("/region/"):
                    result = servers.replica(store, int(self.path[8:]))
                elif self.path.endswith("/region/key/z"):
                    result = {"id": 5}
                elif self.command == "GET":
                    result = f"status: {servers.status}, operator: ..."
                else:
                    servers.operators.append(json.loads(body) if body else self.command)
                    result = "The operator is created."
                self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + (json.dumps(result) if result else "not found").encode())

            do_GET = do_POST = do_DELETE = respond

        return Page


class Tikv(unittest.TestCase):
    def setUp(self):
        self.servers = Servers()
        self.addCleanup(self.servers.close)
        self.adapter = self.enterContext(subprocess.Popen([sys.executable, ADAPTERS / "tikv.py"], text=True,
                                                          stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.adapter.stdout.readline()  # the handshake
        self.probe("create", HOSTS["n1"], ",".join(f"{node}={host}" for node, host in HOSTS.items()))
        self.servers.operators.clear()

    def ask(self, call, response=b""):
        self.servers.response = response
        line = {"id": 1, "node": "n1", "endpoint": HOSTS["n1"] + ":20160", "key": "7", "timeout": 20000, **call}
        print(json.dumps(line), file=self.adapter.stdin, flush=True)
        return json.loads(self.adapter.stdout.readline())

    def probe(self, *arguments, timeout=20000):
        return self.ask({"f": "probe", "value": arguments, "timeout": timeout})

    def test_each_operation_is_one_atomic_call_with_the_epoch(self):
        context = CONTEXT % 1
        for call, method, own_context, rest in [
                ({**READ, "read": "lease"}, "RawGet", b"\x60\x00", b""),
                ({**READ, "read": "follower"}, "RawGet", b"\x60\x01", b""),
                (WRITE, "RawPut", b"", b"\x1a\x012\x30\x01"),
                ({"f": "delete"}, "RawDelete", b"", b"\x20\x01"),
                (CAS, "RawCompareAndSwap", b"", b"\x1a\x012\x2a\x011"),
                ({**CAS, "expected": None}, "RawCompareAndSwap", b"", b"\x1a\x012\x20\x01")]:
            self.servers.requests.clear()
            self.ask(call, region_error(7))
            self.assertEqual(self.servers.requests, [(method, field(1, context + own_context) + b"\x12\x02z7" + rest)])

    def test_only_errors_before_a_proposal_are_definite(self):
        for call, response, expected in [(READ, field(3, b"0041"), "ok 41"),
                                         (READ, b"\x20\x01", "ok None"),
                                         (WRITE, b"", "ok None"),
                                         (CAS, b"\x18\x01", "ok None"),
                                         (CAS, field(5, b"3"), "fail mismatch"),
                                         (CAS, b"\x20\x01", "fail mismatch"),
                                         (CAS, field(5, b"001"), "fail other-padding"),
                                         (WRITE, region_error(2), "fail not-leader"),
                                         (WRITE, region_error(4), "fail key-not-in-region"),
                                         (WRITE, region_error(5), "fail epoch-not-match"),
                                         (WRITE, region_error(6), "fail server-is-busy"),
                                         (WRITE, region_error(12), "fail proposal-in-merging-mode"),
                                         (WRITE, region_error(20), "fail mismatch-peer-id"),
                                         (WRITE, region_error(3), "info region-not-found"),
                                         (CAS, region_error(7), "info stale-command"),
                                         (WRITE, field(1, field(1, b"TiKV is Closing")), "info region-error"),
                                         (CAS, field(2, b"Undetermined"), "info storage-error"),
                                         (WRITE, None, "info grpc-error")]:
            self.assertEqual(summary(self.ask(call, response)), expected, (call, response))

    def test_the_next_request_after_a_split_has_the_new_epoch(self):
        self.servers.version = 2
        self.assertEqual(summary(self.ask(WRITE, region_error(5))), "fail epoch-not-match")
        self.ask(WRITE)
        self.assertEqual([CONTEXT % version in request
                          for version, (_, request) in enumerate(self.servers.requests, 1)], [True, True])

    def test_a_store_that_does_not_lead_or_lacks_the_region_names_another(self):
        self.assertEqual(self.ask(WRITE, region_error(2, b"\x08\x05" + field(2, b"\x08\x0c\x10\x02")))["leader"], "n2")
        self.assertEqual(self.ask({**WRITE, "key": "1"})["leader"], "n2")
        self.assertEqual(len(self.servers.requests), 1)

    def test_large_values_exceed_a_frame_and_together_the_window(self):
        for _ in range(10):
            self.assertEqual(summary(self.ask({**CAS, "bytes": 16000}, b"\x18\x01")), "ok None")
            self.assertGreater(len(self.servers.requests[-1][1]), 32000)

    def test_a_write_to_a_stopped_store_is_definite(self):
        self.servers.stores[0].stop(0).wait()
        self.assertEqual(self.ask(WRITE)["type"], "fail")

    def test_a_store_lists_its_own_replicas(self):
        self.assertEqual(self.probe("regions")["value"], [
            {"name": "main", "members": ["n1", "n2"], "from": "2", "to": "", "leader": None, "replica": 11, "term": 7,
             "commit_index": 20, "applied_index": 19, "last_log_index": 21, "log_base": 5}])

    def test_an_operator_that_does_not_finish_is_canceled_and_indeterminate(self):
        self.assertEqual(summary(self.probe("add-learner", "r6", "n1")), "ok done")
        self.servers.status = "RUNNING"
        self.assertEqual(self.probe("merge", "main", timeout=1500)["type"], "info")
        self.assertEqual(self.servers.operators, [
            {"name": "add-learner", "region_id": 6, "store_id": 1},
            {"name": "merge-region", "source_region_id": 6, "target_region_id": 5}, "DELETE"])


if __name__ == "__main__":
    unittest.main()
