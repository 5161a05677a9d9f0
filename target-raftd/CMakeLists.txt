# raftd, the bundled system under test. It includes nothing of ordeal, and ordeal nothing of it.
# Arrows: raft, kv, checksum -> nothing; storage -> raft, checksum; net -> raft, checksum; daemon -> all five; fuzz -> all
# that reads bytes from outside. checksum is apart because the disk and the wire share it, and not each other.
add_subdirectory(raft)
add_subdirectory(kv)
add_subdirectory(checksum)
add_subdirectory(storage)
add_subdirectory(net)
add_subdirectory(daemon)
add_subdirectory(fuzz)
add_subdirectory(bench ${only_in_full_tier})
add_subdirectory(mutants)
