# The script model, and scenario files. Pure.
