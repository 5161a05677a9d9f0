"""A store for failover_test.py: standby_store.py NODE ADDRESS SHARED FORMS_IN AFTER_PAUSE AFTER_KILL

All nodes keep one file per key in the directory SHARED, so the store is linearizable. They serve only while n1
responds, or once it has been silent or dead for that many seconds. No node serves during the first FORMS_IN seconds.
"""
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

node, address, shared = sys.argv[1], sys.argv[2], Path(sys.argv[3])
forms_in, after_pause, after_kill = map(float, sys.argv[4:])
started = last_seen = time.monotonic()
has_taken_over = node == "n1"


def reaches_primary():
    global last_seen, has_taken_over
    try:
        with socket.create_connection((address.rsplit(".", 1)[0] + ".1", 8100), timeout=0.5) as peer:
            peer.sendall(b"GET /status HTTP/1.0\r\n\r\n")
            peer.recv(4096)
        last_seen, has_taken_over = time.monotonic(), False
        return True
    except OSError as error:
        has_taken_over = time.monotonic() - last_seen > (after_pause if isinstance(error, TimeoutError) else after_kill)
        return False


def watch_primary():
    while True:
        reaches_primary()
        time.sleep(0.2)


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def respond(self, verb, key="", value=""):
        if verb == "status":
            return 200, '{"role": "%s", "term": 1}' % ("leader" if node == "n1" else "follower")
        if not (has_taken_over or reaches_primary()) or time.monotonic() - started < forms_in:
            return 503, "no leader"
        if verb == "read":
            return (200, (shared / key).read_text()) if (shared / key).exists() else (404, "")
        draft = shared / f"draft-{node}-{threading.get_ident()}"
        draft.write_text(value)
        os.rename(draft, shared / key)
        return 200, ""

    def do_GET(self):
        status, body = self.respond(*self.path.split("/")[1:])
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


shared.mkdir(exist_ok=True)
if node != "n1":
    threading.Thread(target=watch_primary, daemon=True).start()
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer.handle_error = lambda *_: None  # clients give up on a paused node
ThreadingHTTPServer((address, 8100), Handler).serve_forever()
