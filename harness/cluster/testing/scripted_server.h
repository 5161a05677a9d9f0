// A server for tests that plays a fixed script on each connection, byte by byte, so that every way in which a server
// may misbehave can be tested. A thread of its own plays the scripts one after the other, in the order of the
// connections. All functions may be called from any thread.

#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <variant>
#include <vector>

namespace ordeal::harness {

struct ReceiveRequest {};  // one whole request, to the end of its body
struct ReceiveBytes {      // this many bytes, wherever the request ends
  std::size_t count = 0;
};
struct SendBytes {
  std::string bytes;
};
struct Close {};  // closes the connection in an orderly way; the script goes on when the other side has seen it
struct Reset {};

using Step = std::variant<ReceiveRequest, ReceiveBytes, SendBytes, Close, Reset>;
using Script = std::vector<Step>;  // after the last step the connection stays open and silent

class ScriptedServer {
 public:
  // Connection i plays script i; further connections wait in the queue of the listening socket for ever.
  explicit ScriptedServer(std::vector<Script> scripts);
  ~ScriptedServer();
  ScriptedServer(const ScriptedServer&) = delete;
  ScriptedServer& operator=(const ScriptedServer&) = delete;

  std::string address() const;                 // "127.0.0.1:41234"
  void wait_until_played(std::size_t script);  // waits until its last step was played
  std::vector<std::string> received() const;   // by every ReceiveRequest so far
  std::size_t scripts_begun() const;           // connections accepted so far

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// A whole HTTP answer with a JSON body.
std::string http_answer(int status, const std::string& body);

// Receives so many requests, and sends `answer` after each.
inline Script answers_with(const std::string& answer, int times = 1) {
  Script script;
  for (int i = 0; i < times; ++i) script.insert(script.end(), {ReceiveRequest{}, SendBytes{answer}});
  return script;
}

// A port of the loopback interface that is reserved, so that no other program gets it, and refuses every connection.
class RefusingPort {
 public:
  RefusingPort();
  ~RefusingPort();
  RefusingPort(const RefusingPort&) = delete;
  RefusingPort& operator=(const RefusingPort&) = delete;
  std::string address() const;

 private:
  int descriptor_;
};

// A port of the loopback interface where every attempt to connect waits for ever.
class SilentPort {
 public:
  SilentPort();
  ~SilentPort();
  SilentPort(const SilentPort&) = delete;
  SilentPort& operator=(const SilentPort&) = delete;
  std::string address() const;

 private:
  int descriptor_;
  std::vector<int> queue_;  // connections that fill the queue of the listening socket
};

}  // namespace ordeal::harness
