# HTTP and TLS, for clients, probes and the web server.
find_library(BOOST_URL_LIBRARY NAMES libboost_url.a boost_url REQUIRED)  # if it is static, remote hosts do not need it
find_package(ZLIB REQUIRED)
harness_library(transport
  BUSY
    base64.cc certificate_authority.cc content_encoding.cc http_connection.cc message_io.cc pipelines.cc tls.cc
    transport.cc url.cc
  LINK harness_text boost_io OpenSSL::SSL ZLIB::ZLIB ${BOOST_URL_LIBRARY})

ordeal_test(harness_transport_test PART_OF harness_test
  SOURCES
    base64_test.cc message_io_test.cc url_test.cc
  LINK harness_transport)
