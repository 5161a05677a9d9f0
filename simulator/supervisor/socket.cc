#include "simulator/supervisor/socket.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <filesystem>
#include <system_error>

#include "simulator/supervisor/machine.h"

namespace ordeal::simulator {
namespace {

// A path, because abstract names do not cross network namespaces.
constexpr sockaddr_un relay_address{AF_UNIX, "/run/ordeal-simulator"};
constexpr std::uint32_t output_events = EPOLLIN | EPOLLRDHUP;

ino_t inode_of_socket(const os::Descriptor& file) {
  struct stat status{};
  return ::fstat(file.get(), &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

ssize_t send_now(int socket, std::string_view bytes) {
  return ::send(socket, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
}

void require_socket(bool succeeded) {
  if (!succeeded) throw std::system_error(errno, std::generic_category(), "the simulator cannot create a socket");
}

}  // namespace

Socket::Socket(Machine& machine, const Process& creator, int descriptor, ino_t inode, os::Descriptor our_end)
    : host(*creator.host), machine_(machine), creator_(creator.id), descriptor_(descriptor), inode_(inode) {
  end_.emplace(machine.poller, std::move(our_end), output_events, [this](std::uint32_t events) { on_event(events); });
}

Socket::~Socket() {
  detach();
  machine_.sockets.all_.erase(inode_);
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) machine_.sockets.timeouts_.erase({inode_, option});
}

bool Socket::has_option(int level, int name) const {
  return options.contains({level, name}) && options.at({level, name}).find_first_not_of('\0') != std::string::npos;
}

void Socket::listen(const os::Descriptor& their_end) {
  if (!end_) return;
  make_unwritable(their_end);
  listener_ = machine_.tcp.listen(host.address, local, [this](std::shared_ptr<Connection> connection) {
    backlog_.push_back(std::move(connection));
    if (backlog_.size() == 1) send_now(end_->descriptor(), "c");
  });
}

void Socket::pop_accepted(const os::Descriptor& their_end) {
  char byte = 0;
  ::recv(their_end.get(), &byte, 1, MSG_DONTWAIT);
  backlog_.pop_front();
  if (!backlog_.empty()) send_now(end_->descriptor(), "c");
}

// A Unix socket is writable until a quarter of its send buffer is in use.
void Socket::make_unwritable(const os::Descriptor& their_end) {
  unsigned capacity = 0;
  socklen_t size = sizeof capacity;
  ::getsockopt(their_end.get(), SOL_SOCKET, SO_SNDBUF, &capacity, &size);
  stuffing_ = static_cast<std::size_t>(std::max(0L, send_now(their_end.get(), std::string(capacity / 4, '\0'))));
}

void Socket::connect(std::shared_ptr<Connection> connection, const os::Descriptor& their_end, bool is_blocking) {
  make_unwritable(their_end);
  is_blocking_ = is_blocking;
  attach(std::move(connection));
}

void Socket::attach(std::shared_ptr<Connection> connection) {
  connection_ = std::move(connection);
  connection_->on_change = [this] { shared_from_this()->pump(); };
  pump();
}

void Socket::detach() {
  if (connection_) std::exchange(connection_, nullptr)->on_change = nullptr;
}

// A Unix socket that is shut down for writing could no longer be reset, so only the model learns of that.
bool Socket::shut_down(int how) {
  if (is_listening() && how != SHUT_WR) close(/*as_reset=*/false);
  discards_input_ |= how == SHUT_RD;
  if (how != SHUT_RD) {
    has_output_ = ends_after_output_ = true;
    resets_on_close = false;
    pump();
  }
  return how != SHUT_WR;
}

void Socket::inherit_options(const Socket& listener) {
  family = listener.family;
  options = listener.options;
  resets_on_close = listener.resets_on_close;
  auto& timeouts = machine_.sockets.timeouts_;
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) {
    if (timeouts.contains({listener.inode_, option}))
      timeouts[{inode_, option}] = timeouts.at({listener.inode_, option});
  }
}

void Socket::serve_random_bytes(RandomStream random) {
  random_ = random;
  end_->select(EPOLLOUT);
  add_random_bytes();
}

void Socket::add_random_bytes() {
  send_now(end_->descriptor(), random_->bytes(64 << 10));
}

void Socket::on_event(std::uint32_t events) {
  const std::shared_ptr<Socket> alive = shared_from_this();
  const bool is_open = connection_ && connection_->state() == Connection::State::open;
  const bool only_reads =
      events == EPOLLIN && is_open && !ends_after_output_ && !connection_->at_end() && connection_->readable().empty();
  only_reads&& is_writable() ? machine_.poller.expect_echo() : machine_.poller.look_again();
  if ((events & EPOLLHUP) != 0 && !is_open) return close(/*as_reset=*/false);
  if (random_) return add_random_bytes();
  has_output_ |= (events & output_events) != 0;
  has_shut_down_ |= (events & EPOLLRDHUP) != 0;
  pump();
}

// Whether the program has room to write, so that it waits for none. False if the socket has moved to another
// descriptor.
bool Socket::is_writable() const {
  const auto creator = machine_.processes.find(creator_);
  if (creator == machine_.processes.end()) return false;
  const os::Descriptor their_end = creator->second->duplicate(descriptor_);
  pollfd state{their_end.get(), POLLOUT, 0};
  return inode_of_socket(their_end) == inode_ && ::poll(&state, 1, 0) > 0;
}

void Socket::pump() {
  using enum Connection::State;
  if (!end_ || !connection_ || connection_->state() == connecting) return;
  std::vector<char>& buffer = machine_.sockets.buffer_;
  while (stuffing_ > 0) {
    const ssize_t count = ::read(end_->descriptor(), buffer.data(), std::min(stuffing_, buffer.size()));
    stuffing_ = count > 0 ? stuffing_ - static_cast<std::size_t>(count) : 0;
  }
  if (is_blocking_ && connection_->error() == ECONNREFUSED) return;
  take_from_program();
  deliver_to_program();
  if (connection_->state() == closed) close(/*as_reset=*/connection_->error() != 0);
}

void Socket::deliver_to_program() {
  for (std::string_view bytes; !(bytes = connection_->readable()).empty();) {
    const ssize_t count = discards_input_ && !has_shut_down_ ? std::ssize(bytes) : send_now(end_->descriptor(), bytes);
    if (count < 0) return errno == EAGAIN ? end_->select(output_events | EPOLLOUT) : connection_->abort();
    connection_->consume(static_cast<std::size_t>(count));
  }
  end_->select(output_events);
  if (connection_->at_end() && !std::exchange(has_sent_end_, true)) ::shutdown(end_->descriptor(), SHUT_WR);
}

// Like TCP, a Unix socket that is closed with unread data resets its peer.
void Socket::take_from_program() {
  std::vector<char>& buffer = machine_.sockets.buffer_;
  while (has_output_ && connection_->has_room()) {
    const ssize_t count = ::read(end_->descriptor(), buffer.data(), buffer.size());
    has_output_ = count == std::ssize(buffer) || (count > 0 && (has_shut_down_ || ends_after_output_));
    if (count < 0 && errno == EAGAIN) return ends_after_output_ ? connection_->shut_down() : void();
    if (count <= 0) return count < 0 || resets_on_close ? connection_->abort() : connection_->shut_down();
    const std::string_view bytes(buffer.data(), static_cast<std::size_t>(count));
    machine_.record(host, peer.port, TraceEvent::message, std::hash<std::string_view>()(bytes));
    connection_->write(bytes);
  }
}

os::Descriptor Socket::find_their_end() const {
  pollfd state{end_->descriptor(), 0, 0};
  if (::poll(&state, 1, 0) > 0) return os::Descriptor();  // it is closed
  for (const auto& [id, process] : machine_.processes) {
    if (process->host != &host) continue;
    if (os::Descriptor file = process->duplicate(descriptor_); inode_of_socket(file) == inode_) return file;
    for (const auto& link : std::filesystem::directory_iterator("/proc/" + std::to_string(id) + "/fd")) {
      os::Descriptor file = process->duplicate(std::stoi(link.path().filename()));
      if (inode_of_socket(file) == inode_) return file;
    }
  }
  return os::Descriptor();
}

void Socket::close(bool as_reset) {
  machine_.poller.look_again();
  if (as_reset && end_) send_now(find_their_end().get(), "r");
  end_.reset();
  if (connection_) connection_->abort();
  if (is_listening()) machine_.tcp.stop_listening(host.address, local, std::exchange(listener_, 0));
  for (const auto& waiting : std::exchange(backlog_, {})) waiting->abort();
  machine_.sockets.open_.erase(inode_);
}

Sockets::Sockets() : listener_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  require_socket(::bind(listener_.get(), reinterpret_cast<const sockaddr*>(&relay_address), sizeof relay_address) ==
                     0 &&
                 ::listen(listener_.get(), 1) == 0);
}

std::pair<int, std::shared_ptr<Socket>> Sockets::create(Machine& machine, Thread& thread, Word flags) {
  const auto descriptor = static_cast<int>(thread.execute(SYS_socket, {AF_UNIX, SOCK_STREAM | flags}));
  if (descriptor < 0) return {descriptor, nullptr};
  const os::Descriptor their_end = thread.process.duplicate(descriptor);
  require_socket(::connect(their_end.get(), reinterpret_cast<const sockaddr*>(&relay_address), sizeof relay_address) ==
                 0);
  os::Descriptor our_end(::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  require_socket(our_end.is_open());
  const ino_t inode = inode_of_socket(their_end);
  const auto socket = std::make_shared<Socket>(machine, thread.process, descriptor, inode, std::move(our_end));
  all_[inode] = open_[inode] = socket;
  thread.process.files[descriptor] = {.socket = socket};
  return {descriptor, socket};
}

std::shared_ptr<Socket> Sockets::find(const os::Descriptor& their_end) const {
  const auto found = all_.find(inode_of_socket(their_end));
  return found == all_.end() ? nullptr : found->second.lock();
}

// Unlike the kernel, it ignores connections, which keep their port for a minute after they are closed.
bool Sockets::is_in_use(const Socket& socket, Address address) const {
  const auto covers = [](int family, Ip bound, Ip ip) {
    return bound == ip || (bound == 0 && (family == AF_INET6 || ip != ipv6_loopback));
  };
  return address.port != 0 && std::ranges::any_of(open_, [&](const auto& entry) {
           const Socket& other = *entry.second;
           if (&other == &socket || &other.host != &socket.host || other.local.port != address.port ||
               other.connection_)
             return false;
           const auto both_have = [&](int name) {
             return socket.has_option(SOL_SOCKET, name) && other.has_option(SOL_SOCKET, name);
           };
           if (both_have(SO_REUSEPORT) || (both_have(SO_REUSEADDR) && !other.is_listening())) return false;
           return covers(socket.family, address.ip, other.local.ip) || covers(other.family, other.local.ip, address.ip);
         });
}

void Sockets::set_timeout(const os::Descriptor& socket, int option, Time timeout) {
  if (const ino_t inode = inode_of_socket(socket)) timeouts_[{inode, option}] = timeout;
}

Time Sockets::deadline(const os::Descriptor& socket, int option, Time now) const {
  const auto found = timeouts_.find({inode_of_socket(socket), option});
  return found == timeouts_.end() || found->second == Time(0) ? never : now + found->second;
}

}  // namespace ordeal::simulator
