"""Makes unary gRPC calls for grpc_connection.cc, and converts their messages from and to JSON.

It prints {"address", "token"} and serves on that loopback address until its standard input ends. The token keeps other
users of the machine out. Each connection stands for one connection to a node, and carries one JSON object per line:

    -> {"token", "address", "tls", "proto", "method", "body", "metadata", "deadline", "one_shot"}
    <- {"status": 0, "body": "{...}"}                      the server responded
    <- {"error": "refused", "sent": false, "body": "..."}  it did not
    <- {"invalid": "..."}                                  the target file is wrong

It uses h2 rather than grpcio, which reports UNAVAILABLE for a refused connection, for a connection that was lost after
the request, and for a server's rejection alike. Only the second of these is indeterminate.
"""
import contextlib
import functools
import inspect
import json
import os
import secrets
import socket
import socketserver
import ssl
import struct
import subprocess
import sys
import threading
import time
import zlib
from pathlib import Path
from typing import Any, Optional
from urllib.parse import unquote

import h2.config
import h2.connection
import h2.events
import h2.exceptions
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from google.protobuf.message import DecodeError

Json = dict[str, Any]
TOKEN = secrets.token_hex()
UNIMPLEMENTED = 12
RESPONSE_LIMIT = 64 << 20
# Protobuf 26 renamed this option.
WITH_DEFAULTS = {name: True for name in ("including_default_value_fields", "always_print_fields_with_no_presence")
                 if name in inspect.signature(json_format.MessageToDict).parameters}


class Invalid(Exception):
    """A mistake in the target file."""


class BadResponse(Exception):
    pass


class Channel:
    """An HTTP/2 connection with one call at a time. It must be closed after any exception."""

    def __init__(self, address: str, tls: Optional[Json], deadline: float) -> None:
        self.deadline = deadline
        self.origin = [(":scheme", "https" if tls else "http"), (":authority", address)]
        host, _, port = address.replace("[", "").replace("]", "").rpartition(":")
        self.socket = socket.create_connection((host, int(port)), self.time_left())
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            context = tls_context(tls["ca"], tls["cert"], tls["key"], tls["verify"])
            self.socket = context.wrap_socket(self.socket, server_hostname=tls["server_name"] or host)
        self.http = h2.connection.H2Connection(h2.config.H2Configuration(header_encoding="latin-1"))
        self.http.initiate_connection()

    def time_left(self) -> float:
        left = self.deadline - time.monotonic()
        if left <= 0:
            raise socket.timeout()
        return left

    def receive(self) -> list[Any]:
        data = self.socket.recv(65536)
        if not data:
            raise EOFError()
        return list(self.http.receive_data(data))

    def flush(self) -> None:
        self.socket.settimeout(self.time_left())
        self.socket.sendall(self.http.data_to_send())

    def is_reusable(self) -> bool:
        self.socket.setblocking(False)
        try:
            while not any(isinstance(event, h2.events.ConnectionTerminated) for event in self.receive()):
                pass
        except (BlockingIOError, ssl.SSLWantReadError):
            return True
        except (OSError, EOFError, h2.exceptions.H2Error):
            pass
        return False

    def call(self, method: str, metadata: Json, message: bytes) -> tuple[int, bytes]:
        """Returns the status, and the response message or the text of the error."""
        stream = self.http.get_next_available_stream_id()
        own = {name.lower(): value for name, value in metadata.items()}
        own.update({"content-type": "application/grpc", "te": "trailers", "grpc-accept-encoding": "gzip,deflate"})
        self.http.send_headers(stream, [(":method", "POST"), (":path", method), *self.origin, *own.items()])
        unsent = struct.pack(">BI", 0, len(message)) + message
        headers: dict[str, str] = {}
        data = b""
        while len(data) <= RESPONSE_LIMIT:
            while unsent and (window := self.http.local_flow_control_window(stream)) > 0:
                size = min(window, self.http.max_outbound_frame_size)
                self.http.send_data(stream, unsent[:size], end_stream=size >= len(unsent))
                unsent = unsent[size:]
            self.flush()
            for event in self.receive():
                if getattr(event, "stream_id", None) != stream:
                    continue
                if isinstance(event, (h2.events.ResponseReceived, h2.events.TrailersReceived)):
                    headers.update(event.headers or [])
                elif isinstance(event, h2.events.DataReceived):
                    data += event.data or b""
                    self.http.acknowledge_received_data(event.flow_controlled_length or 0, stream)
                elif isinstance(event, h2.events.StreamReset):
                    raise ConnectionResetError(f"the server reset the stream: {event.error_code!r}")
                elif isinstance(event, h2.events.StreamEnded):
                    return parse_response(headers, data)
        raise BadResponse("the response is larger than 64 MiB")


@functools.lru_cache
def tls_context(ca: str, cert: str, key: str, verify: bool) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.set_alpn_protocols(["h2"])
    if not verify:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    elif ca:
        context.load_verify_locations(ca)
    else:
        context.load_default_certs()
    if cert:
        context.load_cert_chain(cert, key or None)
    return context


def parse_response(headers: dict[str, str], data: bytes) -> tuple[int, bytes]:
    status = headers.get("grpc-status", "")
    if not status.isdecimal() or len(status) > 3:
        raise BadResponse(f"no gRPC status in {headers}")
    if int(status) != 0:
        # Some servers name the leader in a trailer.
        metadata = [f"{name}: {value}" for name, value in headers.items()
                    if not name.startswith((":", "grpc-", "content-", "accept-"))]
        return int(status), "\n".join([unquote(headers.get("grpc-message", "")), *metadata]).encode()
    if data[1:5] != struct.pack(">I", len(data[5:])):
        raise BadResponse("the response is not a single message")
    return 0, decompressed(data[5:], headers.get("grpc-encoding", "")) if data[0] else data[5:]


def decompressed(message: bytes, encoding: str) -> bytes:
    decoder = zlib.decompressobj(zlib.MAX_WBITS + 32)  # detects gzip and deflate
    with contextlib.suppress(zlib.error):
        message = decoder.decompress(message, RESPONSE_LIMIT)
    if not decoder.eof:
        raise BadResponse(f"cannot decompress the response with grpc-encoding {encoding!r}; use gzip or deflate")
    return message


def message_class(descriptor: Any) -> Any:
    if hasattr(message_factory, "GetMessageClass"):
        return message_factory.GetMessageClass(descriptor)
    return message_factory.MessageFactory(descriptor.file.pool).GetPrototype(descriptor)


def pool_of(files: list[Any]) -> Any:
    pool = descriptor_pool.DescriptorPool()
    remaining = {file.name: file for file in files}

    def add(name: str) -> None:
        if file := remaining.pop(name, None):
            for dependency in file.dependency:
                add(dependency)
            pool.Add(file)

    for name in list(remaining):
        add(name)
    return pool


@functools.lru_cache
def files_in(proto: Path) -> list[Any]:
    try:
        compiled = proto.read_bytes()
        if proto.suffix == ".proto":
            command = ["protoc", *(f"-I{parent}" for parent in proto.parents), "--include_imports", "-o/dev/stdout"]
            compiled = subprocess.run([*command, proto], capture_output=True, check=True).stdout
        return list(descriptor_pb2.FileDescriptorSet.FromString(compiled).file)
    except subprocess.CalledProcessError as error:
        raise Invalid("protoc: " + " ".join(error.stderr.decode(errors="replace").split())) from error
    except (OSError, DecodeError) as error:
        raise Invalid(f"cannot load {proto}: {error}; `proto` needs a descriptor set, or a .proto file and protoc "
                      "(Debian: protobuf-compiler)") from error


@functools.lru_cache
def raw_message() -> Any:
    """A message whose fields f1 to f4 are lists of bytes, which is all that reflection's messages need."""
    field = descriptor_pb2.FieldDescriptorProto
    fields = [field(name=f"f{n}", number=n, type=field.TYPE_BYTES, label=field.LABEL_REPEATED) for n in range(1, 5)]
    file = descriptor_pb2.FileDescriptorProto(name="raw.proto", message_type=[{"name": "Raw", "field": fields}])
    return message_class(pool_of([file]).FindMessageTypeByName("Raw"))


def reflected_files(channel: Channel, service: str, metadata: Json) -> list[Any]:
    raw = raw_message()
    files: dict[str, Any] = {}

    def fetch(request: Any) -> None:
        for version in ("v1", "v1alpha"):
            method = f"/grpc.reflection.{version}.ServerReflection/ServerReflectionInfo"
            status, response = channel.call(method, metadata, request.SerializeToString())
            if status != UNIMPLEMENTED:
                break
        else:
            raise Invalid("the server does not support reflection; specify its .proto file with `proto`")
        if status != 0:
            raise BadResponse(f"reflection failed with status {status}: {response.decode()}")
        found = raw.FromString(b"".join(raw.FromString(response).f4)).f1  # file_descriptor_response
        files.update((file.name, file) for file in map(descriptor_pb2.FileDescriptorProto.FromString, found))

    fetch(raw(f4=[service.encode()]))  # file_containing_symbol
    asked: set[str] = set()
    while missing := {name for file in files.values() for name in file.dependency} - files.keys() - asked:
        asked.add(name := missing.pop())
        fetch(raw(f3=[name.encode()]))  # file_by_filename
    return list(files.values())


class Method:
    def __init__(self, path: str, files: list[Any]) -> None:
        self.name = path[1:]
        unary = {f"{file.package}.{service.name}/{method.name}".lstrip("."): method
                 for file in files for service in file.service for method in service.method
                 if not method.client_streaming and not method.server_streaming}
        if self.name not in unary:
            hint = "choose from " + ", ".join(unary) if unary else "use the form PACKAGE.SERVICE/METHOD"
            raise Invalid(f"there is no unary method {self.name}; {hint}")
        try:
            self.pool = pool_of(files)
            self.request, self.response = (message_class(self.pool.FindMessageTypeByName(name.lstrip(".")))
                                           for name in (unary[self.name].input_type, unary[self.name].output_type))
        except (TypeError, KeyError) as error:
            raise Invalid(f"the definition of {self.name} is incomplete: {error}") from error

    def encode(self, body: str) -> bytes:
        try:
            return bytes(json_format.Parse(body or "{}", self.request(), descriptor_pool=self.pool).SerializeToString())
        except (json_format.ParseError, TypeError) as error:
            raise Invalid(f"{self.name} {body[:200]}: " + " ".join(str(error).split())) from error

    def decode(self, message: bytes) -> str:
        fields = json_format.MessageToDict(self.response.FromString(message), preserving_proto_field_name=True,
                                           descriptor_pool=self.pool, **WITH_DEFAULTS)
        return json.dumps(fields, separators=(",", ":"))


# The names that harness/transport/transport.cc uses. The first match counts.
ERRORS = {socket.timeout: "timeout", ConnectionRefusedError: "refused", ConnectionError: "reset", EOFError: "closed",
          ssl.SSLEOFError: "closed", ssl.SSLZeroReturnError: "closed", ssl.SSLError: "tls", OSError: "unreachable",
          BadResponse: "bad-answer", DecodeError: "bad-answer", h2.exceptions.H2Error: "bad-answer"}


class Handler(socketserver.StreamRequestHandler):
    methods: dict[tuple[str, str], Method] = {}  # shared by all connections
    spares: dict[tuple[str, str], Channel] = {}  # left by probes, which would otherwise repeat the handshakes
    compiling = threading.Lock()
    channel: Optional[Channel] = None

    def handle(self) -> None:
        try:
            for line in self.rfile:
                call = json.loads(line)
                if not secrets.compare_digest(call["token"], TOKEN):
                    return
                self.wfile.write(json.dumps(self.respond(call)).encode() + b"\n")
        except ConnectionError:
            pass  # ordeal has stopped waiting
        finally:
            self.disconnect()

    def disconnect(self, discard_unsent: bool = False) -> None:
        if self.channel:
            self.channel.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", discard_unsent, 0))
            self.channel.socket.close()
        self.channel = None

    def method(self, call: Json, channel: Channel) -> Method:
        key = proto, path = call["proto"], call["method"]
        if key not in self.methods:
            if proto:
                with self.compiling:
                    files = files_in(Path(proto).resolve())
            else:
                files = reflected_files(channel, path.split("/")[1], call["metadata"])
            self.methods[key] = Method(path, files)
        return self.methods[key]

    def respond(self, call: Json) -> Json:
        sent = False
        server = call["address"], str(call.get("tls"))
        if call["one_shot"]:
            self.channel = self.spares.pop(server, None)
        try:
            if not self.channel or not self.channel.is_reusable():
                self.disconnect()
                self.channel = Channel(call["address"], call.get("tls"), call["deadline"])
            self.channel.deadline = call["deadline"]
            method = self.method(call, self.channel)
            request = method.encode(call["body"])
            sent = True
            status, response = self.channel.call(call["method"], call["metadata"], request)
            if call["one_shot"] and self.spares.setdefault(server, self.channel) is self.channel:
                self.channel = None
            return {"status": status, "body": method.decode(response) if status == 0 else response.decode()}
        except Invalid as error:
            return {"invalid": str(error)}
        except tuple(ERRORS) as error:
            self.disconnect(discard_unsent=call["one_shot"])
            name = next(name for kind, name in ERRORS.items() if isinstance(error, kind))
            if name == "tls":
                name += f": {error}"
            return {"error": "connect-timeout" if name == "timeout" and not sent else name, "sent": sent,
                    "body": str(error)}


class Gateway(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = socket.SOMAXCONN


def main() -> None:
    gateway = Gateway(("127.0.0.1", 0), Handler)
    threading.Thread(target=gateway.serve_forever, daemon=True).start()
    print(json.dumps({"address": f"127.0.0.1:{gateway.server_address[1]}", "token": TOKEN}), flush=True)
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())  # ordeal reads to the end of the output
    sys.stdin.read()


if __name__ == "__main__":
    main()
