"""Serves store.proto with grpcio and prints its address. The keys `reject`, `late` and `crash` misbehave."""
import os
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterator

import grpc
from google.protobuf import descriptor_pb2, wrappers_pb2

entries: dict[str, bytes] = {}
next_call = threading.Event()


def key_of(entry: bytes) -> str:
    return str(wrappers_pb2.StringValue.FromString(entry).value)  # field 1


def get(entry: bytes, context: Any) -> bytes:
    context.set_compression(grpc.Compression.Gzip)  # grpcio applies it only to long values
    next_call.set()
    return entries.get(key_of(entry), entry)


def put(entry: bytes, context: Any) -> bytes:
    key = key_of(entry)
    if key == "reject":
        context.set_trailing_metadata([("tenant", dict(context.invocation_metadata())["tenant"])])
        context.abort(grpc.StatusCode.UNAVAILABLE, "100% busy")
    if key == "late":
        next_call.clear()
        next_call.wait()
    if key == "crash":
        os._exit(1)
    entries[key] = entry
    return entry


def field(number: int, value: bytes) -> bytes:
    return bytes([number << 3 | 2]) + bytes(wrappers_pb2.BytesValue(value=value).SerializeToString()[1:])


def reflect(requests: Iterator[bytes], _: Any) -> Iterator[bytes]:
    """Returns one file at a time, so the client has to ask for the import."""
    compiled = subprocess.check_output(["protoc", "--include_imports", "-o/dev/stdout", "testdata/store.proto"],
                                       cwd=Path(__file__).parent.parent)
    entry, store = descriptor_pb2.FileDescriptorSet.FromString(compiled).file
    files = {field(4, b"test.Store"): store, field(3, b"testdata/entry.proto"): entry}
    for request in requests:
        yield field(4, field(1, files[request].SerializeToString()))


server = grpc.server(ThreadPoolExecutor(4), handlers=[
    grpc.method_handlers_generic_handler("test.Store", {"Get": grpc.unary_unary_rpc_method_handler(get),
                                                        "Put": grpc.unary_unary_rpc_method_handler(put)}),
    grpc.method_handlers_generic_handler("grpc.reflection.v1alpha.ServerReflection",
                                         {"ServerReflectionInfo": grpc.stream_stream_rpc_method_handler(reflect)})])
port = server.add_insecure_port("127.0.0.1:0")
server.start()
print(f"127.0.0.1:{port}", end="", flush=True)
os.dup2(2, 1)
server.wait_for_termination()
