# Runs a script on a cluster.
