%YAML 1.2
---
name: calm
duration: 500ms
pin:
nemesis: {faults: []}
...
