# PostgreSQL whose transactions are REPEATABLE READ, which there means snapshot isolation. The workload txn is expected to
# be valid; with `--set promises=serializable` it finds write skew.
extends: postgresql-sync
name: postgresql-snapshot
adapter: [python3, "${here}/adapters/postgresql.py", REPEATABLE READ]
promises: snapshot-isolation
