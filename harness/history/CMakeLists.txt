# Histories from and to files: plain, gzip or zstd, standard input and output.
find_package(ZLIB REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)

ordeal_library(harness_history PART_OF harness_busy
  SOURCES
    raw_bytes.cc
    compressed_bytes.cc
    history_folder.cc
    key_files.cc
    open_bytes.cc
    open_sink.cc
    recorded_test.cc
  LINK os checker_formats ZLIB::ZLIB ${ZSTD_LIBRARY})

ordeal_test(harness_history_test SOURCES open_bytes_test.cc history_folder_test.cc LINK harness_history checker_testing)
