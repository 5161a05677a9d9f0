# Neither a key without a value nor an empty list injects anything; a short run needs no room for faults then.
name: calm
duration: 500ms
pin: ""
nemesis:
