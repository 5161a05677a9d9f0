# The `http` section of a target for rqlite: SQL in JSON, 200 also for what failed, and whole numbers as values. The
# table is made once: CREATE TABLE kv (k TEXT PRIMARY KEY, v INTEGER).
read:
  method: POST
  url: /db/query?level=strong
  body: '[["SELECT v FROM kv WHERE k = ?", "${key}"]]'
  value: /results/0/values/0/0
  responses:
    - {is: info, status: 200, field: /results/0/columns, exists: false, error: sql}   # an error of the statement, with status 200
    - {is: absent, status: 200, field: /results/0/values, exists: false}
write:
  method: POST
  url: /db/execute
  body: '[["INSERT INTO kv(k, v) VALUES(?, ?) ON CONFLICT(k) DO UPDATE SET v = excluded.v", "${key}", ${value}]]'
  responses: [{is: ok, status: 200, field: /results/0/rows_affected, equals: "1"}]
cas:
  method: POST
  url: /db/execute
  body: '[["UPDATE kv SET v = ? WHERE k = ? AND v = ?", ${value}, "${key}", ${expected}]]'
  responses:
    - {is: ok, status: 200, field: /results/0/rows_affected, equals: "1"}
    - {is: info, field: /results/0, exists: false}
    - {is: info, field: /results/0/error, exists: true, error: sql}
    - {is: mismatch, status: 200, field: /results/0/rows_affected, equals: "0"}
    - {is: mismatch, status: 200, field: /results/0/rows_affected, exists: false}
cas-absent:
  method: POST
  url: /db/execute
  body: '[["INSERT INTO kv(k, v) VALUES(?, ?) ON CONFLICT(k) DO NOTHING", "${key}", ${value}]]'
  responses:
    - {is: ok, status: 200, field: /results/0/rows_affected, equals: "1"}
    - {is: info, field: /results/0, exists: false}
    - {is: info, field: /results/0/error, exists: true, error: sql}
    - {is: mismatch, status: 200, field: /results/0/rows_affected, equals: "0"}
    - {is: mismatch, status: 200, field: /results/0/rows_affected, exists: false}
