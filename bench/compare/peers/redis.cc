#include "bench/compare/peers/redis.h"

#include <charconv>
#include <chrono>
#include <filesystem>
#include <thread>

#include "bench/compare/load/stream_load.h"
#include "bench/compare/peers/processes.h"
#include "bench/compare/run/value_cycle.h"

namespace grey::compare {

namespace {

// Takes one RESP reply that is a line (+, -, :) or a bulk string ($) off `bytes`.
std::size_t take_reply(std::string_view bytes, std::string_view& out) {
  const std::size_t end = bytes.find("\r\n");
  if (end == std::string_view::npos) return 0;
  out = bytes.substr(0, end);
  if (bytes.front() != '$' || bytes[1] == '-') return end + 2;
  std::size_t size = 0;
  std::from_chars(bytes.data() + 1, bytes.data() + end, size);
  if (bytes.size() < end + 2 + size + 2) return 0;
  out = bytes.substr(end + 2, size);
  return end + 2 + size + 2;
}

void append_argument(Bytes& out, std::string_view argument) {
  out += "$" + std::to_string(argument.size()) + "\r\n";
  out += argument;
  out += "\r\n";
}

/// SET, and with `waits` a WAIT for one replica behind it in the same packet.
class Setting final : public Dialogue {
 public:
  Setting(const Shape& shape, bool waits)
      : keys_(shape), values_(shape.value_bytes), waits_(waits) {}
  void ask(Bytes& out) override {
    out += "*3\r\n$3\r\nSET\r\n";
    append_argument(out, key_name(keys_.next()));
    append_argument(out, values_.next().view());
    if (waits_) out += "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$5\r\n10000\r\n";
  }
  std::size_t hear(std::string_view bytes, std::string_view& failure) override {
    std::string_view reply;
    const std::size_t first = take_reply(bytes, reply);
    if (first == 0) return 0;
    if (reply != "+OK") failure = "SET was refused";
    if (!waits_) return first;
    const std::size_t second = take_reply(bytes.substr(first), reply);
    if (second == 0) return 0;
    if (reply == ":0") failure = "no replica had the write in time";
    return first + second;
  }

 private:
  KeyOrder keys_;
  ValueCycle values_;
  const bool waits_;
};

class RedisGetting final : public Dialogue {
 public:
  explicit RedisGetting(const Shape& shape) : keys_(shape), value_bytes_(shape.value_bytes) {}
  void ask(Bytes& out) override {
    out += "*2\r\n$3\r\nGET\r\n";
    append_argument(out, key_name(keys_.next()));
  }
  std::size_t hear(std::string_view bytes, std::string_view& failure) override {
    std::string_view reply;
    const std::size_t size = take_reply(bytes, reply);
    if (size > 0 && reply.size() != value_bytes_) failure = "GET found another value, or none";
    return size;
  }

 private:
  KeyOrder keys_;
  std::size_t value_bytes_;
};

class Redis final : public System {
 public:
  Redis(const Programs& programs, bool durable) : program_(programs.redis), durable_(durable) {}

  Status start(const std::string& directory) override {
    const auto ports = processes_.reserve_ports(durable_ ? 3 : 1);
    if (!ports) return std::unexpected(ports.error());
    port_ = ports->front();
    for (const std::uint16_t port : *ports) {
      const std::string home = directory + "/" + std::to_string(port);
      std::filesystem::create_directories(home);
      const std::vector<std::string> arguments = arguments_for(port, home);
      if (Status started = processes_.start(arguments, home + ".log"); !started) return started;
      if (Status up = processes_.wait_for(port); !up) return up;
    }
    return durable_ ? wait_for_replicas() : Status{};
  }
  std::vector<pid_t> processes() const override { return processes_.ids(); }

  Status drive(const Shape& shape, Meter& meter) override {
    if (shape.operation == Operation::get) {
      RedisGetting getting(shape);
      return run_stream_load({port_}, shape, getting, meter);
    }
    Setting setting(shape, durable_);
    return run_stream_load({port_}, shape, setting, meter);
  }

 private:
  std::vector<std::string> arguments_for(std::uint16_t port, const std::string& home) const {
    std::vector<std::string> out = {program_};
    const auto add = [&](const std::string& flag, const std::string& value) {
      out.push_back(flag);
      out.push_back(value);
    };
    add("--port", std::to_string(port));
    add("--bind", "127.0.0.1");
    add("--dir", home);
    add("--save", "");
    add("--appendonly", durable_ ? "yes" : "no");
    if (!durable_) return out;
    add("--appendfsync", "always");
    add("--auto-aof-rewrite-percentage", "0");  // not in the middle of a measurement
    add("--repl-diskless-sync-delay", "0");
    if (port == port_) return out;
    add("--replicaof", "127.0.0.1");
    out.push_back(std::to_string(port_));
    return out;
  }
  // Both have to be there: a WAIT is answered by whichever is faster.
  Status wait_for_replicas() {
    struct Asking final : Dialogue {
      void ask(Bytes& out) override {
        out +=
            "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n*3\r\n$4\r\nWAIT\r\n$1\r\n2\r\n$3\r\n500\r\n";
      }
      std::size_t hear(std::string_view bytes, std::string_view& failure) override {
        std::string_view reply;
        const std::size_t first = take_reply(bytes, reply);
        const std::size_t second = first == 0 ? 0 : take_reply(bytes.substr(first), reply);
        if (second == 0) return 0;
        if (reply != ":2") failure = "not yet";
        return first + second;
      }
    };
    for (int tries = 0; tries < 60; ++tries) {
      Asking asking;
      Meter meter({.operations = 1});
      const Shape once{.connections = 1};
      if (Status ran = run_stream_load({port_}, once, asking, meter); !ran) return ran;
      if (meter.reading().failures == 0) return {};
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return fail(ErrorCode::connect_timeout, "the replicas of Redis do not follow");
  }

  const std::string program_;
  const bool durable_;
  std::uint16_t port_ = 0;
  Processes processes_;
};

}  // namespace

std::unique_ptr<System> make_redis_durable(const Programs& programs) {
  return std::make_unique<Redis>(programs, true);
}
std::unique_ptr<System> make_redis_memory(const Programs& programs) {
  return std::make_unique<Redis>(programs, false);
}

}  // namespace grey::compare
