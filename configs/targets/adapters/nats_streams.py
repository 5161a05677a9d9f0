#!/usr/bin/env python3
"""ordeal adapter that spreads keys over four JetStream streams, with one subject per key.

A deposed leader may return an old message. So a linearizable read then publishes a confirmation, which the stream
accepts only if that message is still the last of its key. An increment is a compare-and-set with a message ID.
A write has an ID too, because a publish that also reaches a deposed leader is stored again if that node is reelected.

Usage: nats_streams.py
"""
import base64
import json
import sys
import time
from typing import Any

sys.dont_write_bytecode = True
from nats import NOT_FOUND, WRONG_SEQUENCE, Server, created  # noqa: E402
from ordeal_adapter import (  # noqa: E402
    Answer, Call, Refused, connected, http_json, keep, padded, serve, slot_of, unpadded)

STREAMS = 4
CONFLICTS = (WRONG_SEQUENCE, 10164)  # the second: another message for the subject is in flight
EXPECTED = "Nats-Expected-Last-Subject-Sequence"
created.append(True)  # the bucket of nats.py is not needed
stream_of_group: dict[str, str] = {}


class Key:
    def __init__(self, server: Server, key: str) -> None:
        self.server, self.stream = server, f"S{slot_of(key, STREAMS)}"
        self.subject = f"{self.stream}.key.{key}"

    def get(self, sequence: int = 0) -> tuple[Any, int]:
        query: object = {"seq": sequence} if sequence else {"last_by_subj": self.subject}
        error, response = self.server.ask_json("$JS.API.STREAM.MSG.GET." + self.stream, json.dumps(query))
        if error == NOT_FOUND and not sequence:
            return None, 0
        if error:
            raise Refused(f"error {error}")
        return unpadded(base64.b64decode(response["message"]["data"])), response["message"]["seq"]

    def publish(self, value: object, headers: str = "", subject: str = "") -> dict[str, Any] | None:
        """Returns the acknowledgment, or None if the expected sequence was wrong."""
        error, response = self.server.ask_json(subject or self.subject, value, headers)
        if error and error not in CONFLICTS:
            raise RuntimeError(f"error {error}")
        return None if error else response

    def pause(self) -> None:
        if time.monotonic() > self.server.deadline:
            raise TimeoutError()
        time.sleep(0.02)

    def read(self) -> Any:
        while True:
            value, sequence = self.get()
            condition = f"{EXPECTED}: {sequence}\r\n{EXPECTED}-Subject: {self.subject}\r\n"
            if self.publish("", condition, f"{self.stream}.read"):
                return value
            self.pause()

    def increment(self, call: Call) -> Answer:
        identity = f"Nats-Msg-Id: {call['session']}-{call['serial']}\r\n"
        try:
            while True:
                value, sequence = self.get()
                total = (value or 0) + call["delta"]
                if ack := self.publish(total, f"{EXPECTED}: {sequence}\r\n{identity}"):
                    return {"type": "ok", "value": self.get(ack["seq"])[0] if ack.get("duplicate") else total}
                self.pause()
        except Refused as refusal:  # an earlier attempt may have taken effect
            return {"type": "info", "error": str(refusal)}

    def compare_and_set(self, call: Call) -> Answer:
        value, sequence = self.get()
        if value != call["expected"]:
            return {"type": "fail", "error": "read-another"}
        if self.publish(padded(call, call["value"]), f"{EXPECTED}: {sequence}\r\n"):
            return {"type": "ok"}
        return {"type": "fail", "error": "changed"}


def do(call: Call, deadline: float) -> Answer:
    key = Key(connected(Server, call["endpoint"], deadline), call["key"])
    result: Answer = {"type": "ok"}
    if call["f"] == "read":
        result["value"] = key.read()
    elif call["f"] != "write":
        result = key.increment(call) if call["f"] == "increment" else key.compare_and_set(call)
    elif not key.publish(padded(call, call["value"]), f"Nats-Msg-Id: write-{call['id']}\r\n"):
        result = {"type": "info", "error": "conflict"}
    keep(key.server)
    return result


def list_groups(call: Call, deadline: float) -> list[dict[str, Any]]:
    monitor = call["endpoint"].split(":")[0] + ":8222"
    groups = []
    for name, raft in http_json(monitor, deadline, "/raftz?acc=$G").get("$G", {}).items():
        if name not in stream_of_group:
            continue
        members = [call["node"]] + [peer.get("name") for peer in raft["peers"].values()]
        groups.append({"name": stream_of_group[name], "slot": int(stream_of_group[name][1:]), "slots": STREAMS,
                       "members": members if all(members) and len(members) == raft["size"] else [],
                       "leader": call["node"] if raft["state"] == "LEADER" else None,
                       "term": raft["term"], "commit_index": raft["committed"], "last_log_index": raft["pindex"]})
    return groups


def probe(call: Call, deadline: float) -> Any:
    def manage(operation: str, body: dict[str, Any]) -> dict[str, Any]:
        error, response = Server(call["endpoint"], deadline).ask_json("$JS.API.STREAM." + operation, json.dumps(body))
        if error:
            raise Refused(response["error"]["description"])
        return response

    match call["value"]:
        case ["create", replicas]:
            for stream in (f"S{number}" for number in range(STREAMS)):
                config = {"name": stream, "subjects": [stream + ".>"], "max_msgs_per_subject": 4,
                          "num_replicas": int(replicas), "duplicate_window": 3600 * 10**9}
                stream_of_group[manage("CREATE." + stream, config)["cluster"]["raft_group"]] = stream
        case ["transfer", stream, node]:
            return manage("LEADER.STEPDOWN." + stream, {"placement": {"preferred": node}})
        case ["groups"]:
            return list_groups(call, deadline)


serve(do, operations=["read", "write", "cas", "increment"], reads=["linearizable"], stateful=True, padding=True,
      probe=probe)
