# etcd with Raft events from its ordinary log, which shows elections and snapshots but no entries.
extends: etcd
name: etcd-events
raft-events:
  log: stderr
  lines:
    - {event: start, matches: 'newRaft (?P<id>\w+) \[peers: .*\], term: (?P<term>\d+),'}
    - {event: vote, matches: '(?P<for>\w+) became candidate at term (?P<term>\d+)'}
    - {event: vote, matches: 'cast MsgVote for (?P<for>\w+) .* at term (?P<term>\d+)'}
    # etcd logs a vote before it is synced. Only its arrival proves that a crash may no longer undo it.
    - {event: vote, matches: '(?P<for>\w+) received MsgVoteResp from (?P<by>\w+) at term (?P<term>\d+)'}
    - {event: leader, matches: 'became leader at term (?P<term>\d+)'}
    - {event: snapshot, matches: 'restored snapshot \[index: (?P<index>\d+), term: (?P<term>\d+)\]'}
