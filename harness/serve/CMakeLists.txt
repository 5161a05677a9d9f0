# `ordeal serve`. Pure: admission, listen_address, served_file, pages. What acts:
# store_files, remembered_runs <- single_runs, playing_runs, archive <- site (an address becomes an answer) <- server
# (sockets).

# The shared libarchive loads eight more libraries, such as libxml2 and ICU. They would slow down every start of ordeal,
# and remote hosts would need them. The static tar writer needs none, provided that the linker can drop the other formats.
find_package(LibArchive REQUIRED)
include(CheckCXXSymbolExists)
block(PROPAGATE LibArchive_LIBRARIES)
  set(CMAKE_REQUIRED_LIBRARIES -l:libarchive.a -Wl,--gc-sections)
  check_cxx_symbol_exists(archive_write_set_format_gnutar archive.h HAVE_STATIC_TAR_WRITER)
  if(HAVE_STATIC_TAR_WRITER)
    set(LibArchive_LIBRARIES ${CMAKE_REQUIRED_LIBRARIES})
  endif()
endblock()

ordeal_library(harness_serve PART_OF harness_waiting
  SOURCES admission.cc archive.cc listen_address.cc pages.cc playing_runs.cc remembered_runs.cc served_file.cc
          server.cc single_runs.cc site.cc store_files.cc
  LINK harness_http harness_campaign harness_history harness_report harness_config Boost::json boost_io ${LibArchive_LIBRARIES})
ordeal_test(harness_serve_test
  SOURCES admission_test.cc archive_test.cc pages_test.cc remembered_runs_test.cc served_file_test.cc site_test.cc
          store_files_test.cc
  LINK harness_serve)
