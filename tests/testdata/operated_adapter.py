"""An adapter for the transactions of operated_store.py. It needs ordeal_adapter.py in the same directory."""
import json

from ordeal_adapter import Connection, serve


def get(call, deadline, *path):
    """Returns the JSON in the response, or None if the key is absent."""
    connection = Connection(call["endpoint"], deadline)
    with connection.socket, connection.stream:
        connection.send(f"GET /{'/'.join(path)} HTTP/1.0\r\n\r\n".encode())
        lines = connection.stream.read().splitlines()
    return None if b" 404 " in lines[0] else json.loads(lines[-1])


def do(call, deadline):
    if call["f"] == "read":
        value = get(call, deadline, "read-local" if call["read"] == "local" else "read", call["key"])
        return {"type": "ok", "value": value}
    steps = call["value"] if call["f"] == "txn" else [["w", call["key"], call["value"]]]
    values = get(call, deadline, "txn", *(key if f == "r" else f"{key}={value}" for f, key, value in steps))
    return {"type": "ok", "value": [[f, key, value and int(value)] for (f, key, _), value in zip(steps, values)]}


serve(do, operations=["read", "write", "txn"], reads=["linearizable", "local"])
