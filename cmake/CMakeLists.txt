# Asio and Beast, compiled once instead of in every source that includes them, which would take most of the
# build's time. Targets that use them link boost_io.
add_library(boost_io STATIC boost_io.cc)
target_compile_definitions(boost_io PUBLIC BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION
                           BOOST_ASIO_NO_DEPRECATED)
target_link_libraries(boost_io PUBLIC Boost::headers Threads::Threads)
# GCC 12 with sanitizers takes Boost's empty optionals for uninitialized values.
target_compile_options(boost_io PUBLIC $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)

if(ORDEAL_GROUPS)
  # Precompiles the library headers that most sources include. The sources must include them nevertheless, since the
  # preset `debug` compiles without this.
  file(CONFIGURE OUTPUT no_code.cc CONTENT "")
  add_library(standard_headers STATIC ${CMAKE_CURRENT_BINARY_DIR}/no_code.cc)
  target_link_libraries(standard_headers PRIVATE fmt::fmt)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(fmt_header ${CMAKE_CURRENT_SOURCE_DIR}/fmt_compiled_once.h)
  else()  # clang mangles the name of that function differently, and would not find it in a library that GCC built
    set(fmt_header <fmt/format.h>)
  endif()
  target_precompile_headers(standard_headers PRIVATE ${fmt_header}
    <algorithm> <array> <chrono> <deque> <filesystem> <fstream> <functional> <limits> <map> <memory> <mutex> <optional>
    <random> <set> <span> <sstream> <stdexcept> <string> <string_view> <thread> <unordered_map> <utility> <variant> <vector>)
  if(ORDEAL_TESTS)
    get_target_property(headers standard_headers PRECOMPILE_HEADERS)
    foreach(target test_headers unoptimized_test_headers)  # a header precompiled with optimization is unusable without
      add_library(${target} STATIC EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/no_code.cc)
      target_link_libraries(${target} PRIVATE fmt::fmt GTest::gmock)
      target_precompile_headers(${target} PRIVATE ${headers} <gmock/gmock.h> <gtest/gtest.h>)
    endforeach()
    target_compile_options(unoptimized_test_headers PRIVATE -O0)
  endif()
endif()
