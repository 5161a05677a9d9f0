#!/usr/bin/env python3
"""Prints the table of configs/targets/README.md: which alarms `ordeal campaign each-fault` raised, and whose they are.

    alarms.py STORE

Of each plan and seed the newest run counts. Ends with 1 if no known cause explains an alarm.
"""
import collections
import re
import sqlite3
import sys
from pathlib import Path

# A plan, what its fingerprint, its ordeal.log or a node's output must show, and whose the alarm is then.
CAUSES = [
    ("redis-sentinel", r"(?s)^linearizable/.*\+switch-master", "a failover loses what the replicas did not have yet"),
    ("redis-sentinel", r"(?s)^linearizable/.*bytes_dropped [1-9]", "it acknowledges before it syncs"),
    ("zookeeper-sync", r"lost \d+ bytes of version-2/snapshot\.0", "the first snapshot is not synced"),
    ("nats", r"will be DISABLED", "a node whose disk failed turns JetStream off"),
    ("nats", r"(bytes|names)_dropped [1-9]", "it syncs every two minutes"),
    ("ovsdb", r"entering failure mode due to I/O error", "a node whose disk failed waits to be restarted"),
    ("ovsdb", r"advances commit index to", "it goes on after a write failed, and cannot read its log later"),
]
UNEXPLAINED = "**not known**"


def whose(plan: str, fingerprint: str, run: Path) -> str:
    logs = [*run.glob("ordeal.log"), *run.glob("nodes/*/*.log")]
    text = "\n".join([fingerprint, *(log.read_text(errors="replace") for log in logs)])
    causes = (f"its own: {cause}" for of, shown, cause in CAUSES if of == plan and re.search(shown, text))
    return next(causes, UNEXPLAINED)


def main() -> None:
    store = Path(sys.argv[-1])
    if len(sys.argv) != 2 or not (store / "campaigns.sqlite").exists():
        sys.exit(__doc__)
    runs = sqlite3.connect(store / "campaigns.sqlite").execute(
        "SELECT plan, verdict, fingerprint, run.folder, max(run.id) FROM run JOIN campaign ON campaign.id = campaign "
        "WHERE name = 'each-fault' GROUP BY plan, run.seed")
    rows: dict[tuple[str, str, str], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    for name, verdict, fingerprint, folder, _ in runs:
        plan, fault = name.split("/")
        cause = whose(plan, fingerprint, store / folder) if fingerprint else ""
        if cause == UNEXPLAINED:
            print(f"not explained: {store / folder}", file=sys.stderr)
        rows[plan, cause, verdict][fault] += 1
    print("| plan | fault (runs) | verdict | whose |\n|---|---|---|---|")
    for (plan, cause, verdict), faults in sorted(rows.items()):
        counted = ", ".join(f"{fault} ({count})" for fault, count in faults.items())
        print(f"| `{plan}` | {f'all others ({faults.total()})' if verdict == 'valid' else counted} "
              f"| {verdict} | {cause} |")
    sys.exit(any(cause == UNEXPLAINED for _, cause, _ in rows))


if __name__ == "__main__":
    main()
