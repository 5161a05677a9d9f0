#!/usr/bin/python3
"""A Maelstrom node for tests. The first node holds all data, and the others forward requests to it unchanged.

$BEHAVIOR selects a variant: `alone` serves everything locally, `service` forwards to lin-kv, `chatty` logs to standard
output, and `errors` replies with the key as the error code. With `rejects`, the other nodes reply with error 11 instead
of forwarding, and with `leaderless` all nodes do.
"""
import json
import os
import sys
from typing import Any

BEHAVIOR = os.environ.get("BEHAVIOR")
data: dict[int, Any] = {}


def send(source: str, destination: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": source, "dest": destination, "body": body}), flush=True)


def apply(request: dict[str, Any]) -> dict[str, Any]:
    if request["type"] == "txn":
        for access in request["txn"]:
            if access[0] == "r":
                access[2] = data.get(access[1])
            else:
                data[access[1]] = [*data.get(access[1], []), access[2]]
        return {"txn": request["txn"]}
    key = request["key"]
    assert 0 <= key < 2**31
    if BEHAVIOR == "errors":
        return {"type": "error" if key != 999 else "echo_ok", "code": key}
    if request["type"] != "write" and key not in data:
        return {"type": "error", "code": 20}
    if request["type"] == "read":
        return {"value": data[key]}
    if request["type"] == "cas" and data[key] != request["from"]:
        return {"type": "error", "code": 22}
    data[key] = request.get("value", request.get("to"))
    return {}


init = json.loads(input())
me = init["body"]["node_id"]
owner = me if BEHAVIOR == "alone" else "lin-kv" if BEHAVIOR == "service" else "n0"
if BEHAVIOR == "chatty":
    print("starting up")
if BEHAVIOR == "service":
    send(me, "lin-tso", {"type": "ts", "msg_id": 1})
    assert json.loads(input())["body"]["type"] == "ts_ok"
send(me, init["src"], {"type": "init_ok", "in_reply_to": init["body"]["msg_id"]})
for message in map(json.loads, sys.stdin):
    body = message["body"]
    assert isinstance(message["id"], int) and message["dest"] == me
    if BEHAVIOR == "leaderless" or BEHAVIOR == "rejects" and me != owner:
        send(me, message["src"], {"type": "error", "code": 11, "in_reply_to": body["msg_id"]})
    elif me == owner:
        send(me, message["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **apply(body)})
    else:
        send(message["src"], owner, body)
