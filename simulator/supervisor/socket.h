// Connects the sockets of programs to the model of TCP. Only the supervisor's thread.
//
// What a program takes for a TCP socket is one end of a Unix socket, which has no timers, and the supervisor holds the
// other end. So the kernel still does the reading, writing, polling and closing, without a stop.
//
//   n1 <-> Unix socket <-> Socket <-> Connection ... Network ... Connection <-> Socket <-> Unix socket <-> n2
//
// The supervisor gives the Unix socket the readiness that a TCP socket would have. A listening socket is readable
// because it holds a byte while a connection waits. A listening or connecting socket is not writable because its send
// buffer is stuffed. And a socket is reset because the supervisor closes its end with a byte unread.

#pragma once

#include <sys/socket.h>

#include "simulator/model/tcp.h"
#include "simulator/supervisor/tasks.h"

namespace ordeal::simulator {

class Socket : public std::enable_shared_from_this<Socket> {
 public:
  Socket(Machine& machine, const Process& creator, int descriptor, ino_t inode, os::Descriptor our_end);
  ~Socket();

  Host& host;
  int family = AF_INET;
  Address local{}, peer{};                               // as the program sees them
  std::map<std::pair<int, int>, std::string> options{};  // by level and name
  bool resets_on_close = false;
  bool has_reported_connect = false;

  bool is_listening() const { return listener_ != 0; }
  bool has_option(int level, int name) const;  // with a value other than 0
  const Connection* connection() const { return connection_.get(); }

  // `their_end` is a copy of the program's descriptor.
  void listen(const os::Descriptor& their_end);
  std::shared_ptr<Connection> next_accepted() const { return backlog_.empty() ? nullptr : backlog_.front(); }
  void pop_accepted(const os::Descriptor& their_end);
  void connect(std::shared_ptr<Connection> connection, const os::Descriptor& their_end, bool is_blocking);
  void attach(std::shared_ptr<Connection> connection);
  void detach();            // after a blocking connect() was refused, the program may try again
  bool shut_down(int how);  // true: the kernel must do the rest
  void inherit_options(const Socket& listener);
  void serve_random_bytes(RandomStream random);

 private:
  friend class Sockets;

  void make_unwritable(const os::Descriptor& their_end);
  os::Descriptor find_their_end() const;
  void on_event(std::uint32_t events);
  bool is_writable() const;
  void pump();
  void deliver_to_program();
  void take_from_program();
  void add_random_bytes();
  void close(bool as_reset);

  Machine& machine_;
  const pid_t creator_;
  const int descriptor_;  // in the creator
  const ino_t inode_;
  std::optional<Poller::Watch> end_;  // nullopt: closed
  std::shared_ptr<Connection> connection_;
  std::deque<std::shared_ptr<Connection>> backlog_;
  std::optional<RandomStream> random_;
  std::size_t stuffing_ = 0;  // bytes to discard
  std::uint64_t listener_ = 0;
  bool is_blocking_ = false;
  bool has_output_ = false, has_shut_down_ = false, has_sent_end_ = false;
  bool ends_after_output_ = false, discards_input_ = false;
};

class Sockets {
 public:
  Sockets();  // throws std::system_error

  // Gives the thread a new descriptor. Otherwise the result is -errno and nullptr.
  std::pair<int, std::shared_ptr<Socket>> create(Machine& machine, Thread& thread, Word flags);
  std::shared_ptr<Socket> find(const os::Descriptor& their_end) const;  // nullptr: it is another kind of file
  bool serves_random_bytes(ino_t inode) const { return open_.contains(inode) && open_.at(inode)->random_; }
  bool is_in_use(const Socket& socket, Address address) const;  // by another socket, so that it cannot be bound

  // SO_RCVTIMEO and SO_SNDTIMEO of any socket, which the kernel would measure in real time.
  void set_timeout(const os::Descriptor& socket, int option, Time timeout);
  Time deadline(const os::Descriptor& socket, int option, Time now) const;

  std::map<std::uint16_t, Ip> loopback_owners;  // guest::SharePort

 private:
  friend class Socket;

  os::Descriptor listener_;
  std::vector<char> buffer_ = std::vector<char>(256 << 10);
  std::map<std::pair<ino_t, int>, Time> timeouts_;
  std::map<ino_t, std::weak_ptr<Socket>> all_;
  std::map<ino_t, std::shared_ptr<Socket>> open_;  // a closed socket lives on while a process may ask for its error
};

}  // namespace ordeal::simulator
