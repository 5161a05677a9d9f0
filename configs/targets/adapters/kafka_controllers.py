"""Requests to one of Kafka's controllers, which the client library cannot address. All use the flexible encoding."""
import io
import struct
from typing import Any

from ordeal_adapter import Connection, Refused

FETCH, DESCRIBE_QUORUM, ADD_VOTER, REMOVE_VOTER = 1, 55, 80, 81
# One topic with one partition, whose fields follow.
TOPIC_BY_NAME, TOPIC_BY_ID = b"\x02\x13__cluster_metadata\x02", b"\x02" + bytes(15) + b"\x01\x02"
NULL, NO_TAGS = b"\0", b"\0"


class Reader(io.BytesIO):
    """Strings and arrays must be shorter than 127, and structures must have no tagged fields."""

    def take(self, layout: str) -> tuple[Any, ...]:
        return struct.unpack(">" + layout, self.read(struct.calcsize(">" + layout)))

    def length(self) -> int:
        return max(0, self.read(1)[0] - 1)

    def text(self) -> str:
        return self.read(self.length()).decode()


def text(value: str) -> bytes:
    return bytes([len(value) + 1]) + value.encode()


def request(endpoint: str, deadline: float, key: int, version: int, body: bytes) -> Reader:
    message = struct.pack(">hhih", key, version, 1, -1) + NO_TAGS + body + NO_TAGS
    connection = Connection(endpoint, deadline)
    with connection.socket, connection.stream:
        connection.send(struct.pack(">i", len(message)) + message)
        return Reader(connection.receive(struct.unpack(">i", connection.receive(4))[0])[5:])


def first_partition(response: Reader, topic: bytes) -> Reader:
    """Skips to the error code of the topic's partition."""
    response.seek(response.getvalue().index(topic) + len(topic) + 4)
    return response


def describe_quorum(endpoint: str, deadline: float, version: int) -> Reader:
    body = TOPIC_BY_NAME + bytes(4) + NO_TAGS * 2
    return first_partition(request(endpoint, deadline, DESCRIBE_QUORUM, version, body), TOPIC_BY_NAME)


def leadership(endpoint: str, deadline: float) -> dict[str, int]:
    """Only the leader describes the quorum."""
    error, leader, epoch = describe_quorum(endpoint, deadline, 0).take("hii")
    return {} if error else {"leader": leader, "epoch": epoch}


def status(endpoint: str, deadline: float) -> dict[str, Any]:
    """A follower reveals its epoch only by rejecting a fetch from an older one, in the tagged field CurrentLeader."""
    if leads := leadership(endpoint, deadline):
        return {"role": "leader", "epoch": leads["epoch"]}
    body = (struct.pack(">iiiibii", -1, 0, 0, 1, 0, 0, -1) + TOPIC_BY_ID +
            struct.pack(">iiqiqi", 0, 0, 0, 0, -1, 1) + NO_TAGS * 2 + b"\x01" + text(""))
    tags = first_partition(request(endpoint, deadline, FETCH, 13, body), TOPIC_BY_ID).read()
    _before, field, after = tags.rpartition(b"\x01\x01\x09")  # one tagged field: number 1, of nine bytes
    if not field:
        raise Refused("no-epoch")
    return {"role": "follower", "epoch": struct.unpack_from(">ii", after)[1]}


def replicas(endpoint: str, deadline: float) -> tuple[dict[int, bytes], dict[int, bytes], dict[int, str]]:
    """Returns the directory IDs of the voters and of the observers, and the voters' hosts. Needs Kafka 3.9."""
    response = describe_quorum(endpoint, deadline, 2)
    if error := response.take("h")[0]:
        raise Refused(f"error {error}")
    response.text()
    response.take("iiq")
    voting, observing = (dict(response.take("i16s24xx") for _ in range(response.length())) for _ in range(2))
    response.take("xx")
    hosts = {}
    for _ in range(response.length()):
        number = response.take("i")[0]
        for _ in range(response.length()):
            _name, hosts[number], _port = response.text(), response.text(), response.take("Hx")
        response.take("x")
    return voting, observing, hosts


def voters(endpoint: str, deadline: float) -> list[dict[str, Any]]:
    voting, _observing, hosts = replicas(endpoint, deadline)
    return [{"id": number, "host": hosts[number]} for number in voting]


def outcome(response: Reader) -> str:
    error = response.take("4xh")[0]
    return f"error {error}: {response.read()[1:-1].decode(errors='replace')}" if error else "done"


def add_voter(endpoint: str, deadline: float, number: int, host: str) -> str:
    if (directory := replicas(endpoint, deadline)[1].get(number)) is None:
        return "the controller has not fetched from the leader yet"
    listeners = b"\x02" + text("CONTROLLER") + text(host) + struct.pack(">H", 9093) + NO_TAGS
    body = NULL + struct.pack(">ii16s", 1000, number, directory) + listeners
    return outcome(request(endpoint, deadline, ADD_VOTER, 0, body))


def remove_voter(endpoint: str, deadline: float, number: int) -> str:
    if (directory := replicas(endpoint, deadline)[0].get(number)) is None:
        return "the controller is not a voter"
    return outcome(request(endpoint, deadline, REMOVE_VOTER, 0, NULL + struct.pack(">i16s", number, directory)))
