# error: plan_two_documents.bad.yaml:3:1: found a second YAML document; use one document per file
name: x
---
name: y
