"""A key-value server of one node for tests: sealed_node.py IP CA CERT KEY [IGNORED...]

It requires a client certificate, must be unsealed after every start, and then issues a token for this start. It logs
its arguments and all requests, including the secrets.
"""

import json
import os
import secrets
import socketserver
import ssl
import sys
from http.server import BaseHTTPRequestHandler
from pathlib import Path

TOKEN = "s3cr3t-token-" + secrets.token_hex(4)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self, body: str) -> tuple[int, str]:
        if self.path == "/init":
            return 200, json.dumps({"keys": ["s3cr3t-key-" + secrets.token_hex(4)]})
        if self.path == "/unseal":
            return (200, f"token={TOKEN}") if body.startswith("s3cr3t-key-") else (400, "wrong key")
        if self.path == "/echo":
            return 200, body or str(self.headers)
        if self.headers["Authorization"] != f"Bearer {TOKEN}":
            return 403, f"denied: {self.headers['Authorization']}"
        if self.path == "/status":
            return 200, json.dumps({"role": "leader", "term": 1})
        file = Path("data", self.path.encode().hex())
        if self.command == "GET":
            return (200, file.read_text()) if file.exists() else (404, "")
        temporary = Path("data", secrets.token_hex(8))
        temporary.write_text(body)
        temporary.rename(file)
        return 200, ""

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        # One write, so that the lines of two threads do not mix.
        os.write(1, f"{self.path} {self.headers['Authorization']} {body[:100]}\n".encode())
        status, text = self.respond(body)
        self.wfile.write(f"HTTP/1.1 {status} -\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())

    do_POST = do_GET


def main(ip: str, ca: str, cert: str, key: str) -> None:
    print(sys.argv, flush=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_verify_locations(ca)
    context.load_cert_chain(cert, key)
    context.verify_mode = ssl.CERT_REQUIRED
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    socketserver.TCPServer.allow_reuse_address = True
    server = socketserver.ThreadingTCPServer((ip, 8200), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.serve_forever()


main(*sys.argv[1:5])
