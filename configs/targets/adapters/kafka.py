#!/usr/bin/env python3
"""ordeal adapter for Apache Kafka, on the confluent-kafka library. The library chooses the broker for each request.

A key belongs to one partition, and its log is the partition's records with that key. A register is the last record of
its key: a read appends a marker, and then consumes the partition up to that marker.

Usage: kafka.py ACKS [TOPIC_SETTING=VALUE...]
"""
import collections
import functools
import queue
import struct
import sys
import threading
import time
from typing import Any

sys.dont_write_bytecode = True
from ordeal_adapter import Answer, Call, Connection, Refused, serve, slot_of  # noqa: E402

try:
    import confluent_kafka as library  # type: ignore[import]
    from confluent_kafka import admin
except ImportError:
    sys.exit("the Kafka client library is missing; install it with: pip install confluent-kafka")

TOPIC, PARTITIONS, ACKS = "ordeal", 8, sys.argv[1]
CLIENT: dict[str, Any] = {
    "topic.metadata.refresh.interval.ms": 2000, "reconnect.backoff.max.ms": 500, "socket.timeout.ms": 5000,
    "socket.connection.setup.timeout.ms": 2000, "socket.nagle.disable": True, "log_level": 2}
idle_consumers: dict[int, list[Any]] = collections.defaultdict(list)  # by partition
last_write: dict[str, int] = {}  # an offset from which to look for a register's value


def left(deadline: float) -> float:
    if time.monotonic() >= deadline:
        raise TimeoutError()
    return max(0.001, deadline - time.monotonic())


class Sender:
    """A producer, which is replaced after a fatal error, as the library requires."""

    def __init__(self) -> None:
        self.replace()
        threading.Thread(target=self.deliver, daemon=True).start()

    def replace(self) -> None:
        # After a message expires, the library resends others under a new producer epoch, which can duplicate them.
        self.producer = library.Producer({**CLIENT, "acks": ACKS, "enable.idempotence": ACKS == "all", "linger.ms": 0,
                                          "request.timeout.ms": 3000, "message.timeout.ms": 0})

    def deliver(self) -> None:
        while True:
            try:
                self.producer.poll(1)
            except (library.KafkaException, SystemError) as error:
                print("replacing the producer:", error, file=sys.stderr)
                self.replace()

    def send(self, key: str, value: str | None, deadline: float) -> int | None:
        """Returns the offset. The broker omits it if it recognizes a retry."""
        report: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self.producer.produce(TOPIC, value, key, slot_of(key, PARTITIONS), lambda *result: report.put(result))
        try:
            error, message = report.get(timeout=left(deadline))
        except queue.Empty:
            raise TimeoutError() from None
        if error:
            raise RuntimeError(error.name())  # an earlier attempt may have been stored
        offset: int | None = message.offset()
        return offset


sender = functools.cache(Sender)


def consume(key: str, start: int, deadline: float, marker: int | None = None) -> list[list[int]]:
    """Returns the key's [offset, value] pairs up to the marker, or else up to the end of the partition."""
    partition = slot_of(key, PARTITIONS)
    try:
        consumer = idle_consumers[partition].pop()
    except IndexError:
        consumer = library.Consumer({**CLIENT, "group.id": "unused", "enable.auto.commit": False,
                                     "auto.offset.reset": "error", "enable.partition.eof": True,
                                     "fetch.wait.max.ms": 10, "fetch.error.backoff.ms": 50})
    records: list[list[int]] = []
    try:
        consumer.assign([library.TopicPartition(TOPIC, partition, start)])
        while True:
            message = consumer.poll(left(deadline))
            if message is None:
                continue
            if message.error():
                if message.error().name() != "_PARTITION_EOF":
                    raise Refused(message.error().name())
                if marker is None:
                    return records
            elif marker is not None and message.offset() >= marker:
                return records
            elif message.key() == key.encode() and message.value() is not None:
                records.append([message.offset(), int(message.value())])
    finally:
        consumer.unassign()
        idle_consumers[partition].append(consumer)


def do(call: Call, deadline: float) -> Answer:
    key = call["key"]
    if call["f"] == "poll":
        return {"type": "ok", "value": consume(key, call["value"]["from"], deadline)}
    if call["f"] != "read":
        offset = sender().send(key, str(call["value"]), deadline)
        last_write[key] = offset or 0
        return {"type": "ok", "value": offset}
    start, marker = last_write.get(key, 0), sender().send(key, None, deadline)
    if marker is None:
        raise Refused("no-offset")
    records = (0 < start < marker and consume(key, start, deadline, marker)) or consume(key, 0, deadline, marker)
    return {"type": "ok", "value": records[-1][1] if records else None}


def describe_quorum(endpoint: str, deadline: float) -> dict[str, int]:
    """Sends DescribeQuorum v0, because the library cannot address a controller. Only the leader succeeds."""
    topics = b"\x02\x13__cluster_metadata\x02\0\0\0\0"  # one topic with one partition, number 0
    request = struct.pack(">hhih", 55, 0, 1, -1) + b"\0" + topics + b"\0\0\0"
    connection = Connection(endpoint, deadline)
    connection.send(struct.pack(">i", len(request)) + request)
    response = connection.receive(struct.unpack(">i", connection.receive(4))[0])
    error, leader, epoch = struct.unpack_from(">hii", response, response.index(topics) + len(topics))
    return {} if error else {"leader": leader, "epoch": epoch}


def create_topic(endpoint: str, deadline: float) -> None:
    client = admin.AdminClient({**CLIENT, "bootstrap.servers": endpoint})
    topic = admin.NewTopic(TOPIC, PARTITIONS, 3, config=dict(setting.split("=") for setting in sys.argv[2:]))
    metadata = client.list_topics(timeout=left(deadline))
    if len(metadata.brokers) < 3:
        raise Refused("fewer than three brokers have registered")
    if TOPIC not in metadata.topics:
        client.create_topics([topic], request_timeout=left(deadline))[TOPIC].result()
    CLIENT["bootstrap.servers"] = ",".join(f"{broker.host}:{broker.port}" for broker in metadata.brokers.values())
    sender().send("setup", None, deadline)


def probe(call: Call, deadline: float) -> Any:
    match call["value"]:
        case ["quorum"]:
            return describe_quorum(call["endpoint"], deadline)
        case ["create"]:
            create_topic(call["endpoint"], deadline)
        case ["partitions"]:
            partitions = sender().producer.list_topics(TOPIC, left(deadline)).topics[TOPIC].partitions
            return [{"name": f"p{one.id}", "slot": one.id, "slots": PARTITIONS, "leader": f"n{one.leader}",
                     "members": [f"n{broker}" for broker in one.replicas]} for one in partitions.values()]


serve(do, operations=["send", "poll", "read", "write"], reads=["linearizable"], stateful=True, probe=probe)
