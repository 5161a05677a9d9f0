#!/usr/bin/env python3
"""ordeal adapter for TiKV's RawKV API. Each operation is one call to the store that ordeal has chosen.

A request carries the region and epoch that this store itself has last reported. A store that has missed a split or an
election therefore gets the requests that a client with an outdated cache would send.

Usage: tikv.py
"""
import contextvars
import string
import sys
import threading
import time
from dataclasses import dataclass
from typing import Any, Callable

sys.dont_write_bytecode = True
from ordeal_adapter import Answer, Call, Refused, http_json, padded, serve, unpadded  # noqa: E402
from unary_grpc import Message, call_method, decode, integers  # noqa: E402

# The fields of errorpb.Error that TiKV sets only before it proposes a write, or when every replica skips the entry.
NOT_LEADER = 2
DEFINITE = {NOT_LEADER: "not-leader", 4: "key-not-in-region", 5: "epoch-not-match", 6: "server-is-busy",
            8: "store-not-match", 9: "raft-entry-too-large", 10: "max-timestamp-not-synced", 11: "read-index-not-ready",
            12: "proposal-in-merging-mode", 14: "region-not-initialized", 15: "disk-full", 20: "mismatch-peer-id"}
# A replica sends these for its pending proposals when it is destroyed, or loses track of them. They may still commit.
INDETERMINATE = {3: "region-not-found", 7: "stale-command"}
MAIN = "main"  # the name of the first region, which keeps the highest keys in every split
PREFIX = "z"  # of all keys. PD makes regions of its own for the prefixes "r" and "x", which are left out here.
SPLIT_KEYS = [first + second for first in string.digits for second in ("", "5")]


@dataclass
class Replica:
    """What one store reports about one region."""
    node: str
    meta: dict[str, Any]  # the response to /region/ID

    def __post_init__(self) -> None:
        self.region, self.raft = self.meta["region_state"], self.meta["raft_status"]
        self.id: int = self.region["id"]
        self.name = MAIN if self.id == cluster.main_region else f"r{self.id}"
        start, end = (bytes(self.region[name]).decode("latin-1") for name in ("start_key", "end_key"))
        self.has_prefix, self.is_unused = start.startswith(PREFIX), "" < end <= PREFIX
        self.start, self.end = start[1:] if self.has_prefix else "", end[1:]
        self.peers = {cluster.nodes[peer["store_id"]]: peer for peer in self.region["peers"]}
        self.leads: bool = self.raft["soft_state"]["raft_state"] == "Leader"

    def holds(self, key: str) -> bool:
        return self.start <= key and (not self.end or key < self.end)

    def voters(self) -> set[str]:
        return {node for node, peer in self.peers.items() if peer["role"] != "Learner"}

    def age(self) -> tuple[int, int, int, bool]:
        """Larger is more recent."""
        epoch = self.region["epoch"]
        return epoch["version"], self.raft["hard_state"]["term"], epoch["conf_ver"], self.leads

    def context(self) -> Message:
        epoch, peer = self.region["epoch"], self.peers[self.node]
        return {1: self.id, 2: {1: epoch["conf_ver"], 2: epoch["version"]}, 3: {1: peer["id"], 2: peer["store_id"]}}

    def as_group(self) -> dict[str, Any]:
        applied = self.meta["raft_apply"]
        return {"name": self.name, "members": sorted(self.voters()), "from": self.start, "to": self.end,
                "leader": self.node if self.leads else None, "replica": self.raft["id"],
                "term": self.raft["hard_state"]["term"], "commit_index": self.raft["hard_state"]["commit"],
                "applied_index": applied["applied_index"], "last_log_index": self.raft["last_index"],
                "log_base": applied["truncated_state"]["index"]}


class Cluster:
    """The addresses, which the `create` probe provides, and the replicas that each store has last reported."""

    def __init__(self) -> None:
        self.placement_drivers: list[str] = []
        self.hosts: dict[str, str] = {}  # by node
        self.nodes: dict[int, str] = {}  # by store ID
        self.main_region = 0
        self.unused_regions: set[int] = set()
        self.replicas: dict[str, list[Replica]] = {}  # by node, like the following
        self.refreshing: dict[str, threading.Lock] = {}
        self.refreshed_at: dict[str, float] = {}
        self.scanned_at: dict[str, float] = {}

    def store_id(self, node: str) -> int:
        return next(store for store, name in self.nodes.items() if name == node)

    def call(self, node: str, deadline: float, method: str, request: Message) -> Message:
        return decode(call_method(f"{self.hosts[node]}:20160", deadline, method, request))

    def fetch(self, node: str, region: int, deadline: float) -> Replica | None:
        try:
            replica = Replica(node, http_json(f"{self.hosts[node]}:20180", deadline, f"/region/{region}"))
        except ValueError:
            return None  # the plain text "not found"
        if replica.is_unused:
            self.unused_regions.add(region)
        # Without its own peer, a replica awaits its first snapshot, or its destruction.
        return replica if node in replica.peers and not replica.is_unused else None

    def refresh(self, node: str, deadline: float) -> list[Replica]:
        """Callers that wait together share one result, so that probes cannot pile up at a slow store."""
        called_at, lock = time.monotonic(), self.refreshing.setdefault(node, threading.Lock())
        if not lock.acquire(timeout=max(0.0, deadline - called_at)):
            raise TimeoutError()
        try:
            known, began = self.replicas.get(node), time.monotonic()
            if known is not None and self.refreshed_at[node] >= called_at:
                return known
            regions = [one.id for one in known or []]
            if known is None or began > self.scanned_at[node] + 1:  # finds new replicas
                address = f"{self.hosts[node]}:20160"
                stored = integers(call_method(address, deadline, "debugpb.Debug/GetAllRegionsInStore", {}))
                regions, self.scanned_at[node] = [one for one in stored if one not in self.unused_regions], began
            found = [one for region in regions if (one := self.fetch(node, region, deadline))]
            self.refreshed_at[node], self.replicas[node] = began, found
            return found
        finally:
            lock.release()

    def latest(self, matches: Callable[[Replica], bool]) -> Replica | None:
        known = [one for replicas in list(self.replicas.values()) for one in replicas if matches(one)]
        return max(known, key=Replica.age, default=None)

    def ask_pd(self, deadline: float, path: str, method: str = "GET", body: Any = None) -> Any:
        """Any member forwards to the leader. After a failure, the next request goes to another member."""
        address = self.placement_drivers[0]
        try:
            return http_json(f"{address}:2379", deadline, "/pd/api/v1" + path, method, body)
        except (OSError, ValueError) as error:
            self.placement_drivers = sorted(self.placement_drivers, key=lambda other: other == address)
            raise ConnectionError(f"PD at {address} failed: {error}") from error


cluster = Cluster()


def route(node: str, key: str, deadline: float) -> Replica | None:
    def find(replicas: list[Replica]) -> Replica | None:
        return max((one for one in replicas if one.holds(key)), key=Replica.age, default=None)

    try:
        known = cluster.replicas.get(node)
        return find(contextvars.Context().run(cluster.refresh, node, deadline) if known is None else known)
    except OSError as error:
        raise Refused("no-region") from error


def rejection(error: Message, node: str) -> Answer:
    field = next((number for number in error if number in DEFINITE or number in INDETERMINATE), None)
    if field == NOT_LEADER:
        leader = decode(decode(error[NOT_LEADER]).get(2, b""))
        return {"type": "fail", "error": "not-leader", "leader": cluster.nodes.get(leader.get(2, 0), "")}
    cluster.replicas.pop(node, None)  # The next request fetches the store's regions and epochs again.
    if field in DEFINITE:
        return {"type": "fail", "error": DEFINITE[field]}
    return {"type": "info", "error": INDETERMINATE.get(field or 0, "region-error")}


def raw_request(call: Call, context: Message) -> tuple[str, Message]:
    """A write is atomic with respect to compare-and-set only if it has the flag for_cas."""
    key = (PREFIX + call["key"]).encode()
    if call["f"] == "read":
        return "RawGet", {1: {**context, 12: call.get("read") == "follower"}, 2: key}
    if call["f"] == "delete":
        return "RawDelete", {1: context, 2: key, 4: True}
    value = padded(call, call["value"]).encode()
    if call["f"] == "write":
        return "RawPut", {1: context, 2: key, 3: value, 6: True}
    expected = {4: True} if call["expected"] is None else {5: padded(call, call["expected"]).encode()}
    return "RawCompareAndSwap", {1: context, 2: key, 3: value, **expected}


def do(call: Call, deadline: float) -> Answer:
    replica = route(call["node"], call["key"], deadline)
    if replica is None:
        holder = cluster.latest(lambda one: one.holds(call["key"]))
        return {"type": "fail", "error": "not-leader", "leader": holder.node if holder else ""}
    method, request = raw_request(call, replica.context())
    response = cluster.call(call["node"], deadline, "tikvpb.Tikv/" + method, request)
    if 1 in response:
        return rejection(decode(response[1]), call["node"])
    if 2 in response:
        return {"type": "info", "error": "storage-error"}
    if call["f"] == "cas" and not response.get(3):
        # Bytes are compared, so the same number with other padding does not show that the key holds another value.
        is_equal = not response.get(4) and unpadded(response.get(5, b"")) == call["expected"]
        return {"type": "fail", "error": "other-padding" if is_equal else "mismatch"}
    is_present = call["f"] == "read" and not response.get(4)
    return {"type": "ok", "value": unpadded(response.get(3, b"")) if is_present else None}


def region_named(name: str) -> Replica:
    if (replica := cluster.latest(lambda one: one.name == name)) is None:
        raise Refused(f"no store has the region {name}")
    return replica


def operate(deadline: float, region: int, operator: dict[str, Any]) -> str:
    """Runs an operator of PD. PD would keep trying for minutes, so one that takes too long is canceled."""
    created = cluster.ask_pd(deadline, "/operators", "POST", operator)
    if created != "The operator is created.":
        return f"PD rejected it: {created}"
    cancel_at = deadline - min(0.3, (deadline - time.monotonic()) / 3)
    while (status := str(cluster.ask_pd(deadline, f"/operators/{region}"))).startswith("status: RUNNING"):
        if time.monotonic() > cancel_at:
            cluster.ask_pd(deadline, f"/operators/{region}", "DELETE")
            break
        time.sleep(0.04)
    if not status.startswith("status: SUCCESS"):
        raise ConnectionError(f"unfinished: {status[:200]}")  # The leader may already have proposed the change.
    return "done"


def place(region: int, voters: set[str], learners: set[str], deadline: float) -> str:
    return operate(deadline, region, {
        "name": "transfer-region", "region_id": region,
        "to_store_ids": [cluster.store_id(node) for node in [*voters, *learners]],
        "peer_roles": ["voter"] * len(voters) + ["learner"] * len(learners)})


def change_peer(kind: str, replica: Replica, node: str, deadline: float) -> str:
    if kind == "promote":
        voters = replica.voters() | {node}
        return place(replica.id, voters, set(replica.peers) - voters, deadline)
    store = "to_store_id" if kind == "transfer-leader" else "store_id"
    return operate(deadline, replica.id, {"name": kind, "region_id": replica.id, store: cluster.store_id(node)})


def split(replica: Replica, deadline: float, keys: list[str] | None = None) -> str:
    """By default, splits off about a third of the clients' keys, which begin with digits."""
    inside = [key for key in SPLIT_KEYS if key != replica.start and replica.holds(key)]
    if not inside:
        return "the region is too small to split"
    split_keys = [(PREFIX + key).encode() for key in keys or [inside[len(inside) // 3]]]
    request = {1: replica.context(), 3: split_keys, 4: True}
    response = cluster.call(replica.node, deadline, "tikvpb.Tikv/SplitRegion", request)
    return f"rejected: {decode(response[1]).get(1, b'').decode()}" if 1 in response else "done"


def merge(replica: Replica, is_source: bool, deadline: float) -> str:
    """PD first moves the replicas of the source to the stores of the target."""
    neighbor = cluster.latest(lambda one: one.end == replica.start if replica.start else one.start == replica.end != "")
    if neighbor is None:
        return "the region has no neighbor"
    source, target = (replica, neighbor) if is_source else (neighbor, replica)
    return operate(deadline, target.id,
                   {"name": "merge-region", "source_region_id": source.id, "target_region_id": target.id})


def create_regions(deadline: float) -> str:
    """Takes the next step toward three regions, of which the first also uses the last store. ordeal repeats it."""
    for node in cluster.hosts.keys() - cluster.nodes.values():
        cluster.nodes[cluster.call(node, deadline, "debugpb.Debug/GetStoreInfo", {})[1]] = node
    if not cluster.main_region:
        cluster.main_region = cluster.ask_pd(deadline, "/region/key/" + PREFIX)["id"]
    cluster.replicas.clear()
    for node in cluster.hosts:
        cluster.refresh(node, deadline)
    main = region_named(MAIN)
    stores = sorted(cluster.hosts, key=lambda node: (node not in main.voters(), node))
    first = cluster.latest(lambda one: not one.start) or main
    if len(main.voters()) < 3:
        return "replicating: " + place(main.id, set(stores[:3]), set(), deadline)
    if not main.has_prefix:
        return "splitting: " + split(main, deadline, ["", "1", "2"])
    if stores[-1] not in first.voters():
        kept = sorted(stores[:3], key=lambda node: node != first.node)[:2]
        return "moving: " + place(first.id, {*kept, stores[-1]}, set(), deadline)
    replicas = [one for node in stores for one in cluster.replicas[node]]
    is_settled = len(replicas) == 9 and all(len(one.peers) == len(one.voters()) == 3 for one in replicas)
    return "done" if is_settled and sum(one.leads for one in replicas) == 3 else "waiting"


def probe(call: Call, deadline: float) -> Any:
    match call["value"]:
        case ["create", placement_drivers, stores]:
            cluster.placement_drivers = cluster.placement_drivers or placement_drivers.split(",")
            cluster.hosts = dict(store.split("=") for store in stores.split(","))
            return create_regions(deadline)
        case ["regions"]:
            return [replica.as_group() for replica in cluster.refresh(call["node"], deadline)]
        case ["peers", name]:
            own = cluster.fetch(call["node"], region_named(name).id, deadline)
            return [{**peer, "node": node} for node, peer in own.peers.items()] if own else []
        case ["transfer-leader" | "add-learner" | "promote" | "remove-peer" as kind, name, node]:
            return change_peer(kind, region_named(name), node, deadline)
        case ["split", name]:
            return split(region_named(name), deadline)
        case ["merge" | "merge-away" as kind, name]:
            return merge(region_named(name), kind == "merge-away", deadline)
        case ["compact"]:
            cluster.call(call["node"], deadline, "debugpb.Debug/Compact", {1: 1, 2: b"default", 5: 1, 6: 1})
            return "done"
    raise Refused("unknown probe")


serve(do, operations=["read", "write", "delete", "cas"], reads=["linearizable", "lease", "follower"], stateful=True,
      padding=True, probe=probe)
