# Thin wrappers of Linux: file descriptors, child processes, netlink sockets and /proc.
find_library(mnl_library mnl REQUIRED)
ordeal_library(os SOURCES descriptor.cc netlink.cc process.cc procfs.cc LINK ${mnl_library})
target_compile_options(os PRIVATE ${quick_to_compile})  # its time goes to system calls
ordeal_test(os_test SOURCES process_test.cc LINK os)
