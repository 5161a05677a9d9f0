# Thin wrappers of Linux: file descriptors, child processes, netlink sockets, /proc and the log.
find_library(mnl_library mnl REQUIRED)
ordeal_library(os SOURCES descriptor.cc log.cc netlink.cc open_file_limit.cc process.cc procfs.cc sparse_copy.cc
  LINK ${mnl_library})
target_link_libraries(os PRIVATE boost_io spdlog::spdlog)
if(Boost_VERSION VERSION_LESS 1.86)  # Boost.Process has no binary yet, so process.cc includes its source
  target_compile_definitions(os PRIVATE BOOST_PROCESS_V2_SEPARATE_COMPILATION BOOST_PROCESS_USE_STD_FS)
else()
  find_package(Boost CONFIG REQUIRED COMPONENTS filesystem process)
  target_link_libraries(os PRIVATE Boost::filesystem Boost::process)
endif()
target_compile_options(os PRIVATE ${quick_to_compile})  # its time goes to system calls
ordeal_test(os_test SOURCES log_test.cc process_test.cc LINK os)
