// What the clients of a load do besides sending one request at a time. Plain values; any thread.

#pragma once

namespace ordeal::harness {

struct ClientBehaviors {
  bool retry = false;     // repeat a request at another node if it cannot take effect twice
  bool pipeline = false;  // share a connection, and send without waiting for each other's responses
  bool abandon = false;   // stop waiting for some responses, but keep the connection
  bool operator==(const ClientBehaviors&) const = default;
};

}  // namespace ordeal::harness
