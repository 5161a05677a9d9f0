# PostgreSQL whose transactions are REPEATABLE READ, which there means snapshot isolation. The workload txn may show write
# skew, which that allows. A run of more than 1,500 transactions then ends as unknown: no order of the writes is found.
extends: postgresql-sync
name: postgresql-snapshot
adapter: [python3, "${here}/adapters/postgresql.py", REPEATABLE READ]
promises: snapshot-isolation
