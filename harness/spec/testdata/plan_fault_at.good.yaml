name: x
duration: 30s
nemesis:
  faults:
    - kill: {at: 12.5s, duration: 1s, targets: [leader]}
    - pause: {at: 3s, duration: 200ms..2s, when: {elected: 1}}
