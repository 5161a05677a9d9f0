// Just enough HTTP/1.1 for ordeal's clients, with one thread per connection.
#pragma once

#include <arpa/inet.h>
#include <netinet/tcp.h>

#include <functional>
#include <optional>
#include <thread>

#include "encoding.hpp"
#include "output.hpp"

struct Request {
  std::string method, path, body;

  // A string in the JSON body. ordeal's values need no escapes.
  std::optional<std::string> json(const std::string& name) const {
    const std::string prefix = '"' + name + "\":\"";
    const size_t found = body.find(prefix), start = found + prefix.size();
    if (found == std::string::npos) return std::nullopt;
    return body.substr(start, body.find('"', start) - start);
  }
};

// Returns the three digits of the status, followed by the body.
using Handler = std::function<std::string(const Request&)>;

inline void serve_connection(int fd, const Handler& handle) {
  std::string input;
  const auto read_more = [&] {
    char block[16384];
    const ssize_t size = read(fd, block, sizeof block);
    if (size > 0) input.append(block, size);
    return size > 0;
  };
  while (true) {
    while (input.find("\r\n\r\n") == std::string::npos) {
      if (!read_more()) return;
    }
    const std::string head = input.substr(0, input.find("\r\n\r\n") + 4);
    const char* length = strcasestr(head.c_str(), "content-length:");
    const size_t size = length ? std::atoi(std::strchr(length, ':') + 1) : 0;
    while (input.size() < head.size() + size) {
      if (!read_more()) return;
    }
    Request request{"", "", input.substr(head.size(), size)};
    std::istringstream(head) >> request.method >> request.path;
    input.erase(0, head.size() + size);
    const std::string result = handle(request), body = result.substr(3);
    const std::string response =
        "HTTP/1.1 " + result.substr(0, 3) + " \r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
    if (send(fd, response.data(), response.size(), MSG_NOSIGNAL) < 0) return;
  }
}

// `address` is IP:PORT.
[[noreturn]] inline void serve_http(const std::string& address, const Handler& handle) {
  const size_t colon = address.find(':');
  sockaddr_in local{};
  local.sin_family = AF_INET;
  local.sin_addr.s_addr = inet_addr(address.substr(0, colon).c_str());
  local.sin_port = htons(std::stoi(address.substr(colon + 1)));
  const int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  must(bind(listener, reinterpret_cast<sockaddr*>(&local), sizeof local) == 0, "bind");
  must(listen(listener, SOMAXCONN) == 0, "listen");
  while (true) {
    const int fd = accept(listener, nullptr, nullptr);
    if (fd < 0) continue;
    std::thread([fd, &handle] {
      serve_connection(fd, handle);
      close(fd);
    }).detach();
  }
}
