# Where CMake looks for libraries: CMAKE_PREFIX_PATH, build/dependencies, the compiler's prefix, and the system.

# By default, every directory on PATH adds a prefix. But conda's libraries, for example, do not link with the system's
# compiler. Programs are still found on PATH.
set(CMAKE_FIND_USE_SYSTEM_ENVIRONMENT_PATH OFF)
cmake_path(CONVERT "$ENV{PATH}" TO_CMAKE_PATH_LIST program_directories)
list(APPEND CMAKE_PROGRAM_PATH ${program_directories})
cmake_path(SET compiler_prefix NORMALIZE "${CMAKE_CXX_COMPILER}/../..")
if(NOT compiler_prefix MATCHES "^/(usr/)?$")
  list(PREPEND CMAKE_SYSTEM_PREFIX_PATH ${compiler_prefix})
endif()

# tools/apt.sh unpacks a package here if installing it would remove another, such as an older Boost.
set(unpacked_prefix ${PROJECT_SOURCE_DIR}/build/dependencies/usr)
if(EXISTS ${unpacked_prefix}/include AND NOT CMAKE_CROSSCOMPILING)
  list(APPEND CMAKE_PREFIX_PATH ${unpacked_prefix})
  include_directories(SYSTEM ${unpacked_prefix}/include)
  set(Boost_USE_STATIC_LIBS ON)  # an installed ordeal must work without build/
endif()
