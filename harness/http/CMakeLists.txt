# HTTP messages on a connection, for whoever asks or answers.
ordeal_library(harness_http PART_OF harness_busy
  SOURCES message_io.cc
  LINK boost_io)
ordeal_test(harness_http_test
  SOURCES message_io_test.cc
  LINK harness_http)
