#!/usr/bin/env python3
"""toykv: a small Raft key-value server for the ordeal tutorial. It contains one deliberate bug.

    toykv.py --ip 127.0.0.1 --cluster 127.0.0.1,127.0.0.2,127.0.0.3 --data DIRECTORY

Clients use HTTP on port 8000: GET /status, GET /kv/KEY and PUT /kv/KEY. Nodes exchange JSON datagrams on UDP port 7000.
The algorithm is figure 2 of the Raft paper, without snapshots or membership changes.
"""

import argparse
import json
import logging
import os
import random
import select
import socket
import socketserver
import threading
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any, NamedTuple

CLIENT_PORT, PEER_PORT = 8000, 7000
HEARTBEAT, ELECTION_TIMEOUT, COMMIT_TIMEOUT = 0.1, 0.5, 0.3  # seconds
MAX_BATCH, MAX_REQUEST_BYTES = 32, 256  # so that a batch fits into one datagram

Message = dict[str, Any]
Response = tuple[int, str]  # HTTP status and body
NOT_LEADER = 503, "not the leader"
TIMED_OUT = 504, "not committed in time"


class Entry(NamedTuple):
    term: int
    key: str | None = None  # None for a no-op
    value: str = ""


class Node:
    """One Raft node. Every method except run() requires `lock`."""

    def __init__(self, ip: str, cluster: list[str], directory: Path) -> None:
        self.ip, self.peers = ip, [peer for peer in cluster if peer != ip]
        self.majority = len(cluster) // 2 + 1
        self.lock = threading.Condition()
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((ip, PEER_PORT))
        self.file = directory / "state.json"
        self.term, self.vote, log = json.loads(self.file.read_text() if self.file.exists() else "[0, null, [[0]]]")
        self.log = [Entry(*entry) for entry in log]  # index 0 is a placeholder
        self.role, self.commit = "follower", 0
        self.data: dict[str, str] = {}
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.reset_timer()

    # Client requests

    def read(self, key: str) -> Response:
        if not self.is_serving():
            return NOT_LEADER
        return (200, self.data[key]) if key in self.data else (404, "no such key")

    def write(self, key: str, value: str) -> Response:
        if not self.is_serving():
            return NOT_LEADER
        return (200, "ok") if self.replicate(Entry(self.term, key, value)) else TIMED_OUT

    def is_serving(self) -> bool:
        """A new leader knows what is committed only after it has committed an entry of its own term."""
        return self.role == "leader" and self.log[self.commit].term == self.term

    def replicate(self, entry: Entry) -> bool:
        """Returns True once the entry is committed. After False it may still be committed later."""
        index = len(self.log)
        self.append(entry)
        return self.lock.wait_for(lambda: self.commit >= index, COMMIT_TIMEOUT) and self.log[index].term == entry.term

    # Elections

    def start_election(self) -> None:
        self.term, self.vote, self.votes = self.term + 1, self.ip, set()
        self.become("candidate")
        self.save()
        for peer in self.peers:
            self.send(peer, type="request-vote", last=[self.log[-1].term, len(self.log)])
        self.count_vote(self.ip)

    def on_request_vote(self, peer: str, message: Message) -> None:
        if self.vote in (None, peer) and message["last"] >= [self.log[-1].term, len(self.log)]:
            self.vote = peer
            self.save()
            self.reset_timer()
            self.send(peer, type="vote")

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.become("leader")
            self.next_index = dict.fromkeys(self.peers, len(self.log))
            self.match_index = dict.fromkeys(self.peers, 0)
            self.append(Entry(self.term))

    def become(self, role: str) -> None:
        logging.info("became %s in term %d", role, self.term)
        self.role = role
        self.reset_timer()

    def reset_timer(self) -> None:
        delay = HEARTBEAT if self.role == "leader" else random.uniform(ELECTION_TIMEOUT, 2 * ELECTION_TIMEOUT)
        self.deadline = time.monotonic() + delay

    # Replication

    def append(self, entry: Entry) -> None:
        self.log.append(entry)
        self.save()
        self.send_entries()
        self.commit_what_a_majority_has()

    def send_entries(self) -> None:
        for peer, first in self.next_index.items():
            self.send(peer, type="append", first=first, previous_term=self.log[first - 1].term,
                      entries=self.log[first:first + MAX_BATCH], commit=self.commit)
        self.reset_timer()

    def on_append(self, peer: str, message: Message) -> None:
        if self.role != "follower":
            self.become("follower")
        self.reset_timer()
        first, entries = message["first"], [Entry(*entry) for entry in message["entries"]]
        if first > len(self.log) or self.log[first - 1].term != message["previous_term"]:
            self.send(peer, type="appended", match=self.commit)  # committed entries match every later leader's
            return
        end = first + len(entries)
        if self.log[first:end] != entries:  # a delayed duplicate must not truncate the log
            self.log[first:] = entries
            self.save()
        self.commit_up_to(min(message["commit"], end - 1))
        self.send(peer, type="appended", match=end - 1)

    def on_appended(self, peer: str, message: Message) -> None:
        self.match_index[peer] = max(self.match_index[peer], message["match"])
        self.next_index[peer] = self.match_index[peer] + 1
        self.commit_what_a_majority_has()

    def commit_what_a_majority_has(self) -> None:
        index = sorted([len(self.log) - 1, *self.match_index.values()])[-self.majority]
        if self.log[index].term == self.term:
            self.commit_up_to(index)

    def commit_up_to(self, index: int) -> None:
        for entry in self.log[self.commit + 1:index + 1]:
            self.commit += 1
            if entry.key is not None:
                self.data[entry.key] = entry.value
        self.lock.notify_all()

    # Disk and network

    def save(self) -> None:
        """Replaces the state file atomically and durably, or exits."""
        try:
            with open(self.file.with_suffix(".new"), "w") as file:
                file.write(json.dumps([self.term, self.vote, self.log]))
                file.flush()
                os.fsync(file)
            os.replace(file.name, self.file)
            directory = os.open(self.file.parent, os.O_RDONLY)
            os.fsync(directory)
            os.close(directory)
        except OSError as error:
            logging.error("cannot save the state: %s", error)
            os._exit(1)

    def send(self, peer: str, **fields: Any) -> None:
        try:
            self.socket.sendto(json.dumps({"term": self.term, **fields}).encode(), (peer, PEER_PORT))
        except OSError:
            pass  # Raft tolerates lost messages

    def receive(self, peer: str, message: Message) -> None:
        if message["term"] > self.term:
            self.term, self.vote = message["term"], None
            self.save()
            if self.role != "follower":
                self.become("follower")
        if message["term"] < self.term:
            self.send(peer, type="newer-term")
        elif message["type"] == "request-vote":
            self.on_request_vote(peer, message)
        elif message["type"] == "vote" and self.role == "candidate":
            self.count_vote(peer)
        elif message["type"] == "append":
            self.on_append(peer, message)
        elif message["type"] == "appended" and self.role == "leader":
            self.on_appended(peer, message)

    def run(self) -> None:
        while True:
            readable, _, _ = select.select([self.socket], [], [], max(0, self.deadline - time.monotonic()))
            with self.lock:
                if readable:
                    datagram, (peer, _) = self.socket.recvfrom(65535)
                    self.receive(peer, json.loads(datagram))
                if time.monotonic() < self.deadline:
                    continue
                if self.role == "leader":
                    self.send_entries()
                else:
                    self.start_election()


class Handler(BaseHTTPRequestHandler):
    node: Node

    def do_GET(self) -> None:
        with self.node.lock:
            if self.path == "/status":
                response = 200, json.dumps({"role": self.node.role, "term": self.node.term})
            else:
                response = self.node.read(self.path)
        self.respond(*response)

    def do_PUT(self) -> None:
        length = int(self.headers.get("Content-Length", 0))
        value = self.rfile.read(length)
        if len(value) < length or len(self.path) + length > MAX_REQUEST_BYTES:
            self.respond(400, "request is incomplete or too large")
            return
        with self.node.lock:
            response = self.node.write(self.path, value.decode())
        self.respond(*response)

    def respond(self, status: int, body: str) -> None:
        try:
            self.send_response_only(status)
            self.send_header("Content-Length", str(len(body.encode())))
            self.end_headers()
            self.wfile.write(body.encode())
        except ConnectionError:
            pass  # the client has given up


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


def main() -> None:
    parser = argparse.ArgumentParser(description="A small Raft key-value server with one deliberate bug.")
    parser.add_argument("--ip", required=True, help="address of this node")
    parser.add_argument("--cluster", required=True, help="comma-separated addresses of all nodes")
    parser.add_argument("--data", required=True, type=Path, help="existing directory for the state file")
    arguments = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    Handler.node = Node(arguments.ip, arguments.cluster.split(","), arguments.data)
    threading.Thread(target=Server((arguments.ip, CLIENT_PORT), Handler).serve_forever, daemon=True).start()
    Handler.node.run()


if __name__ == "__main__":
    main()
