# Runs many runs in parallel.
