# SeaweedFS with filers that start together and are not restarted. They race to register their store, and one may exit.
extends: seaweedfs
name: seaweedfs-together
roles: {filer: {one-at-a-time: false, on-exit: fail}}
