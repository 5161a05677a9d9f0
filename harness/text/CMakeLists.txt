# Quantities, escaping and hashes, for all other directories.
find_library(RE2_LIBRARY re2 REQUIRED)
add_library(harness_embedded STATIC)
target_include_directories(harness_embedded PRIVATE ${PROJECT_SOURCE_DIR})
set(templates campaign.html drawing.svg evidence.html explorer.js filter.js junit.xml logs.js page.html report.html
              serve.html style.css sweep.html)
list(TRANSFORM templates PREPEND ../report/html/templates/)
ordeal_embed(harness_embedded ${templates} ../cluster/protocols/grpc_gateway.py)

harness_library(text
  SOURCES
    escape.cc json_field.cc quantities.cc sha256.cc terminal_text.cc
  LINK harness_embedded checker os Boost::json OpenSSL::Crypto ${RE2_LIBRARY})

ordeal_test(harness_text_test PART_OF harness_test
  SOURCES
    quantities_test.cc terminal_text_test.cc
  LINK harness_text)
