# What `cmake --install` puts below its prefix, and `cpack` into a Debian package:
#
#   bin/ordeal, bin/raftd
#   share/ordeal/configs    plans, targets with their adapters, scenarios
#   share/ordeal/mutants    the planted bugs of raftd, as patches
#   share/ordeal/schemas    JSON Schemas of the YAML files
#   share/doc/ordeal, share/man, and completion for bash, zsh and fish
#
# The program looks for share/ordeal beside its own folder (harness/run/process/program.h), so that all of it can be moved. The
# build tree looks the same, by links into the source tree.

file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/ordeal)
function(link_into_build name source)
  file(RELATIVE_PATH target ${PROJECT_BINARY_DIR}/share/ordeal ${PROJECT_SOURCE_DIR}/${source})
  file(CREATE_LINK ${target} ${PROJECT_BINARY_DIR}/share/ordeal/${name} SYMBOLIC)
endfunction()
link_into_build(configs configs)
link_into_build(mutants target-raftd/mutants)

install(TARGETS ordeal raftd RUNTIME DESTINATION bin)
install(DIRECTORY configs DESTINATION share/ordeal PATTERN __pycache__ EXCLUDE
        PATTERN "*.sh" PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
install(DIRECTORY target-raftd/mutants DESTINATION share/ordeal FILES_MATCHING PATTERN "*.patch" PATTERN builds.yaml)
install(FILES harness/cli/completion/ordeal.bash DESTINATION share/bash-completion/completions RENAME ordeal)
install(FILES harness/cli/completion/_ordeal DESTINATION share/zsh/site-functions)
install(FILES harness/cli/completion/ordeal.fish DESTINATION share/fish/vendor_completions.d)

install(FILES README.md CHANGELOG.md CONTRIBUTING.md DESTINATION share/doc/ordeal)
install(DIRECTORY docs DESTINATION share/doc/ordeal USE_SOURCE_PERMISSIONS PATTERN __pycache__ EXCLUDE)

install(SCRIPT cmake/schemas.cmake)

# Man pages, made from the --help of the programs.
find_program(HELP2MAN help2man)
install(CODE "set(HELP2MAN \"${HELP2MAN}\")\nset(VERSION \"${PROJECT_VERSION}\")")
install(SCRIPT cmake/man_pages.cmake)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME ordeal)
set(CPACK_PACKAGE_CONTACT "the ordeal founders <founders@ordeal.example>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "fault injection and linearizability checking for Raft clusters")
set(CPACK_PACKAGE_DESCRIPTION
"ordeal starts a cluster of real processes, injects faults (partitions, kills,
pauses, packets, clocks, disks, membership), records what clients saw, and decides
whether that history could have come from a correct system. It needs no
containers, no virtual machines and no root. raftd, a Raft key-value daemon, is
the system that it tests out of the box.")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/debian_policy.cmake)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS iptables)
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "python3, python3-h2, python3-protobuf, protobuf-compiler, libzydis4.0 | libzydis-dev")  # adapters, gRPC, --deterministic
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "gdb, openssh-client, skopeo, umoci, etcd-server, redis-sentinel, zookeeper, nats-server, openvswitch-common, patroni, postgresql-15, python3-pysyncobj, slurm-client")
include(CPack)
