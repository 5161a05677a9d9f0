# HTTP messages on a connection, for whoever asks or answers.
find_library(BOOST_URL_LIBRARY NAMES libboost_url.a boost_url REQUIRED)  # if it is static, remote hosts do not need it
find_package(ZLIB REQUIRED)
ordeal_library(harness_url SOURCES url.cc LINK ${BOOST_URL_LIBRARY})
ordeal_library(harness_http PART_OF harness_busy
  SOURCES base64.cc certificate_authority.cc content_encoding.cc http_connection.cc message_io.cc pipelines.cc tls.cc
          transport.cc
  LINK harness_url boost_io Boost::json OpenSSL::SSL ZLIB::ZLIB)
ordeal_test(harness_http_test
  SOURCES base64_test.cc message_io_test.cc url_test.cc
  LINK harness_http)
