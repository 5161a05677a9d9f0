#!/usr/bin/env python3
"""A node of a register that only its leader serves, as in most examples of Raft libraries. There is no Raft in it.

leader_only.py NODE IP DATA SHARED_FOLDER FOLLOWER   (FOLLOWER: redirects, hints or refuses)

What is stored lies in files that all nodes share. Who holds a lock there leads, in the next term; when it is killed
or paused, another one takes over. A node keeps its term in DATA, where the leader also writes a journal; when that
fails it stops itself, and says so.

GET /KEY, PUT /KEY        the value as plain text; followers send clients to the leader, or only say no
GET /status               "Leading in term 3"
GET, POST, DELETE /members...  who belongs to the cluster
"""

import fcntl
import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import TextIO

NODE, IP, FOLLOWER = sys.argv[1], sys.argv[2], sys.argv[5]
DATA, SHARED = Path(sys.argv[3]), Path(sys.argv[4])
TERM, LEADER, MEMBERS = DATA / "term", SHARED / "leader", SHARED / "members"
leads = threading.Event()
changing = threading.Lock()


def number_in(file: Path) -> int:
    try:
        return int(file.read_text(encoding="ascii").split()[0])
    except FileNotFoundError:
        return 0


def put(file: Path, text: str) -> None:
    new = file.with_name(f".{file.name}-{NODE}-{threading.get_ident()}")
    new.write_text(text, encoding="ascii")
    os.replace(new, file)


def members() -> list[str]:
    return MEMBERS.read_text(encoding="ascii").split() if MEMBERS.exists() else []


def try_lock(term: int) -> TextIO | None:
    lock = open(SHARED / f"lock-{term}", "w", encoding="ascii")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return None
    return lock


def follow_and_lead() -> None:
    """Learns the leader's term now and then, and leads when the leader is dead or has been silent for 3 s."""
    while True:
        time.sleep(0.3)
        term = number_in(LEADER)
        put(TERM, str(max(number_in(TERM), term)))
        if not try_lock(term) and time.time() - (SHARED / "beat").stat().st_mtime < 3:
            continue
        lock = try_lock(term + 1)
        if lock and number_in(LEADER) == term:
            (SHARED / "beat").touch()
            put(TERM, str(term + 1))
            put(LEADER, f"{term + 1} {IP}")
            leads.set()
            while number_in(LEADER) == term + 1:
                (SHARED / "beat").touch()
                time.sleep(0.1)
            leads.clear()
        del lock


def journal(entry: str) -> None:
    try:
        with open(DATA / "journal", "a", encoding="ascii") as file:
            file.write(entry + "\n")
            file.flush()
            os.fsync(file.fileno())
    except OSError as error:
        print(f"panic: the journal cannot be written: {error}", file=sys.stderr, flush=True)
        os._exit(2)


class Register(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self, status: int, text: str, location: str = "") -> None:
        self.send_response(status)
        if location:
            self.send_header("Location", location)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def is_served_elsewhere(self) -> bool:
        if leads.is_set():
            return False
        leader = LEADER.read_text(encoding="ascii").split()[1] if LEADER.exists() else ""
        if FOLLOWER == "redirects" and leader:
            self.answer(307, "", f"http://{leader}:8100{self.path}")
        else:
            self.answer(503, "not the leader" + (f", which is {leader}" if FOLLOWER == "hints" else ""))
        return True

    def do_GET(self) -> None:
        if self.path == "/status":
            return self.answer(200, f"{'Leading' if leads.is_set() else 'Following'} in term {number_in(TERM)}\n")
        if self.path == "/members":
            return self.answer(200, json.dumps({"members": [{"name": name} for name in members()]}))
        if self.is_served_elsewhere():
            return None
        try:
            return self.answer(200, (SHARED / self.path[1:]).read_text(encoding="ascii") + "\n")
        except FileNotFoundError:
            return self.answer(404, "no such key")

    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers.get("Content-Length", "0"))).decode()
        if self.is_served_elsewhere():
            return
        with changing:
            journal(f"{self.path} {value}")
            put(SHARED / self.path[1:], value)
        self.answer(200, "done")

    def do_POST(self) -> None:
        self.change_members(set(members()) | {self.path.rsplit("/", 1)[1]})

    def do_DELETE(self) -> None:
        self.change_members(set(members()) - {self.path.rsplit("/", 1)[1]})

    def change_members(self, names: set[str]) -> None:
        with changing:
            put(MEMBERS, " ".join(sorted(names)))
        self.answer(200, "done")

    def log_message(self, format: str, *args: object) -> None:
        """Says nothing."""


SHARED.mkdir(exist_ok=True)
(SHARED / "beat").touch()
if not MEMBERS.exists():
    put(MEMBERS, "n1 n2 n3")
threading.Thread(target=follow_and_lead, daemon=True).start()
ThreadingHTTPServer((IP, 8100), Register).serve_forever()
