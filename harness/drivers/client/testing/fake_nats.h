// A NATS server for tests, which does what any does unless its test says otherwise: with a message,
// with a connection, or with the port. It knows lines, subjects with wildcards and "no responders",
// and neither accounts nor queue groups.
// Threads: the handler is called on that of the connection; Stop and the destructor end them all.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <sstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace atrest::driver {

class FakeNats {
 public:
  struct Message {
    std::string subject;
    std::string reply;
    std::string payload;
    std::string headers = {};  // In wire format.
  };

  class Client {
   public:
    explicit Client(int fd) : fd_(fd) {}
    ~Client() { ::close(fd_); }
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    void Send(const std::string& bytes) const {
      size_t sent = 0;
      while (sent < bytes.size()) {
        const ssize_t n = ::send(fd_, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
        if (n <= 0) return;
        sent += static_cast<size_t>(n);
      }
    }
    // To each of its subscriptions that SUBJECT is for; false if there is none.
    bool Deliver(const std::string& subject, const std::string& payload) const {
      bool is_for_some = false;
      for (const auto& [sid, pattern] : subscriptions_) {
        if (!Matches(pattern, subject)) continue;
        is_for_some = true;
        Send("MSG " + subject + " " + sid + " " + std::to_string(payload.size()) + "\r\n" +
             payload + "\r\n");
      }
      return is_for_some;
    }
    void DeliverStatus(const std::string& subject, int status) const {
      for (const auto& [sid, pattern] : subscriptions_) {
        if (!Matches(pattern, subject)) continue;
        Send("HMSG " + subject + " " + sid + " 16 16\r\nNATS/1.0 " + std::to_string(status) +
             "\r\n\r\n\r\n");
      }
    }
    void End() const { ::shutdown(fd_, SHUT_RDWR); }

   private:
    friend class FakeNats;

    static bool Matches(const std::string& pattern, const std::string& subject) {
      std::istringstream wanted(pattern);
      std::istringstream given(subject);
      std::string want;
      std::string token;
      while (std::getline(wanted, want, '.')) {
        if (want == ">") return static_cast<bool>(std::getline(given, token, '.'));
        if (!std::getline(given, token, '.') || (want != "*" && want != token)) return false;
      }
      return !std::getline(given, token, '.');
    }

    const int fd_;
    std::map<std::string, std::string> subscriptions_;  // id -> subject
  };

  // Whether it has dealt with the message, which is else delivered.
  using Handler = std::function<bool(Client&, const Message&)>;

  explicit FakeNats(Handler handler = {}, std::string version = "2.9.0")
      : handler_(std::move(handler)), version_(std::move(version)) {
    listener_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    if (::bind(listener_, reinterpret_cast<sockaddr*>(&address), size) == 0 &&
        ::listen(listener_, SOMAXCONN) == 0 &&
        ::getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size) == 0)
      port_ = ntohs(address.sin_port);
    accepter_ = std::thread([this] { Accept(); });
  }
  ~FakeNats() {
    Stop();
    accepter_.join();
    for (std::thread& thread : threads_) thread.join();
    ::close(listener_);
  }
  FakeNats(const FakeNats&) = delete;
  FakeNats& operator=(const FakeNats&) = delete;

  uint16_t port() const { return port_; }
  // New clients are then greeted, but their handshake never ends.
  void IgnorePings() { ignores_pings_ = true; }
  // Ends all connections and takes no more.
  void Stop() {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
    ::shutdown(listener_, SHUT_RDWR);
    for (const Client& client : clients_) client.End();
  }

 private:
  void Accept() {
    for (int fd; (fd = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0;) {
      const std::lock_guard lock(mutex_);
      Client& client = clients_.emplace_back(fd);
      if (is_stopped_) client.End();
      threads_.emplace_back([this, &client] { Serve(client); });
    }
  }

  void Serve(Client& client) {
    client.Send(R"(INFO {"server_id":"fake","version":")" + version_ +
                R"(","proto":1,"headers":true,"max_payload":67108864})" + "\r\n");
    std::string unread;
    char bytes[65536];
    for (ssize_t n; (n = ::recv(client.fd_, bytes, sizeof bytes, 0)) > 0;) {
      unread.append(bytes, static_cast<size_t>(n));
      while (TakeLine(client, unread)) {
      }
    }
  }

  // Whether there was a whole one, with its payload.
  bool TakeLine(Client& client, std::string& unread) {
    const size_t end = unread.find("\r\n");
    if (end == std::string::npos) return false;
    std::istringstream line(unread.substr(0, end));
    std::string what;
    line >> what;
    std::vector<std::string> words;
    for (std::string word; line >> word;) words.push_back(word);
    size_t taken = end + 2;
    const size_t sizes = what == "HPUB" ? 2 : 1;
    if ((what == "PUB" || what == "HPUB") && words.size() > sizes) {
      const size_t size = std::stoul(words.back());
      const size_t head = what == "HPUB" ? std::stoul(words[words.size() - 2]) : 0;
      if (unread.size() < taken + size + 2) return false;
      const Message message{words[0], words.size() > sizes + 1 ? words[1] : "",
                            unread.substr(taken + head, size - head), unread.substr(taken, head)};
      taken += size + 2;
      Route(client, message);
    } else if (what == "SUB" && words.size() >= 2) {
      client.subscriptions_[words.back()] = words[0];
    } else if (what == "UNSUB" && words.size() == 1) {
      client.subscriptions_.erase(words[0]);
    } else if (what == "PING" && !ignores_pings_) {
      client.Send("PONG\r\n");
    }
    unread.erase(0, taken);
    return true;
  }

  void Route(Client& client, const Message& message) {
    if (handler_ && handler_(client, message)) return;
    if (client.Deliver(message.subject, message.payload) || message.reply.empty()) return;
    client.DeliverStatus(message.reply, 503);
  }

  const Handler handler_;
  const std::string version_;
  int listener_ = -1;
  uint16_t port_ = 0;
  std::atomic<bool> ignores_pings_ = false;
  std::mutex mutex_;  // of what follows, while the accepter runs
  bool is_stopped_ = false;
  std::list<Client> clients_;
  std::list<std::thread> threads_;
  std::thread accepter_;
};

}  // namespace atrest::driver
