# CRC-32C, pure. A folder of its own because the log on disk and the frames between servers both need the fast one, and
# neither of storage and net may include the other.
ordeal_library(raftd_checksum SOURCES crc32c.cc)
ordeal_test(raftd_checksum_test SOURCES crc32c_test.cc LINK raftd_checksum)
