# The data folder: file (the seam to the disk), bytes <- format <- log; identity; met_servers; snapshots; all <- data_folder.
ordeal_library(raftd_storage SOURCES
  data_folder.cc
  file.cc
  folder_lock.cc
  format.cc
  identity.cc
  log.cc
  met_servers.cc
  snapshots.cc
  LINK raftd_raft raftd_checksum)

ordeal_test(raftd_storage_test OPTIMIZE SOURCES crash_test.cc data_folder_test.cc log_test.cc LINK raftd_storage)

tests_start_no_thread()
