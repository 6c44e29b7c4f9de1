#include "apps/greyctl/dev_session.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstdio>
#include <functional>

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/problem.h"
#include "apps/greyctl/dev_terminal.h"

namespace grey::ctl {

namespace {

using dev::DevCluster;

std::size_t running(const DevCluster& cluster) {
  return static_cast<std::size_t>(
      std::ranges::count_if(cluster.nodes(), [](const auto& node) { return node.pid != 0; }));
}

std::string node_name(std::uint32_t node) { return "node " + std::to_string(node); }

/// "1,2 | 3", "3 | the others".
std::string groups_text(const std::vector<std::vector<std::uint32_t>>& groups, std::size_t nodes) {
  std::string out;
  for (const auto& group : groups) {
    if (!out.empty()) out += " | ";
    nodes -= group.size();
    for (const std::uint32_t node : group) {
      out += (node == group.front() ? "" : ",") + std::to_string(node);
    }
  }
  return out + (nodes > 0 ? " | the others" : "");
}

}  // namespace

// What happens while it runs goes to stderr: stdout has the report, and nothing else.
void DevSession::tell(const char* event, std::uint32_t node, const std::string& text,
                      const std::string& log) const {
  std::string line = text + (log.empty() ? "" : "\n  " + log) + "\n";
  if (is_json(format_)) {
    Json json = {{"schema", "grey/event/1"}, {"event", event}, {"node", node}, {"message", text}};
    if (!log.empty()) json["log"] = log;
    line = dump(json, OutputFormat::ndjson);
  }
  std::fputs(line.c_str(), stderr);
}

ExitCode DevSession::run(const std::string& directory) {
  boost::asio::io_context io{1};
  boost::asio::posix::stream_descriptor signals(io, signals_.make_descriptor());
  const std::function<void()> wait_for_signals = [&] {
    signals.async_wait(boost::asio::posix::descriptor_base::wait_read,
                       [&](const boost::system::error_code&) {
                         on_signal();
                         wait_for_signals();
                       });
  };
  wait_for_signals();
  ControlServer control(
      io, [this](const std::string& line, OutputFormat format) { return answer(line, format); });
  if (const Status listens = control.listen(directory); !listens) {
    tell("no_control", 0, "other shells cannot reach this one: " + listens.error().detail);
  }
  TerminalLines terminal(io, [this](const std::string& line) {
    const OutputFormat format = is_json(format_) ? OutputFormat::ndjson : OutputFormat::table;
    std::fputs(answer(line, format).text.c_str(), stderr);
  });
  terminal.start();
  while (!ended_) io.run_one();
  io.poll();  // who asked for the end is answered
  return code_;
}

void DevSession::on_signal() {
  if (signals_.end_is_asked()) ended_ = true;
  const auto gone = cluster_.reap();
  for (const std::uint32_t id : gone) {
    tell("node_ended", id,
         node_name(id) + " ended unasked: " + cluster_.nodes()[id - 1].last_end + "; " +
             std::to_string(running(cluster_)) + " still run. The end of its log:",
         cluster_.log_tail(id));
  }
  if (gone.empty() || running(cluster_) > 0) return;
  tell("all_ended", 0, "no node is left");
  code_ = ExitCode::degraded;
  ended_ = true;
}

ControlAnswer DevSession::answer(const std::string& line, OutputFormat format) {
  const auto pressed = parse_press(line);
  const auto done = pressed ? press(*pressed) : std::unexpected(pressed.error());
  if (!done) {
    return {exit_code_of(done.error().code), render(problem_of(done.error()), format)};
  }
  ButtonAnswer answer{.button = pressed->button, .done = *done, .nodes = {}};
  for (const DevCluster::Node& node : cluster_.nodes()) {
    answer.nodes.push_back(
        {node.id, "127.0.0.1:" + std::to_string(node.port), node.pid, node.frozen, node.group});
  }
  return {ExitCode::ok, print_answer(answer, format)};
}

/// What was done, and how to undo it.
Result<std::string> DevSession::press(const Press& press) {
  const std::string node = node_name(press.node);
  const std::string number = std::to_string(press.node);
  const auto said = [](const Status& status, std::string text) -> Result<std::string> {
    if (!status) return std::unexpected(status.error());
    return text;
  };
  switch (press.button) {
    case Button::kill:
      return said(cluster_.kill(press.node),
                  node + " was killed. Start it again: restart " + number);
    case Button::stop:
      return said(
          cluster_.freeze(press.node),
          node + " stands still; after 750 ms the others give it up. Let it go on: cont " + number);
    case Button::cont:
      return said(cluster_.thaw(press.node), node + " goes on.");
    case Button::restart: {
      if (const Status ended = cluster_.terminate(press.node); !ended) return said(ended, "");
      if (const Status started = cluster_.start(press.node); !started) return said(started, "");
      return said(cluster_.wait_until_listening(press.node), node + " runs again.");
    }
    case Button::replace: {
      if (const Status replaced = cluster_.replace(press.node); !replaced)
        return said(replaced, "");
      if (const Status started = cluster_.start(press.node); !started) return said(started, "");
      return said(
          cluster_.wait_until_listening(press.node),
          node + " runs on an empty disk. See how its data come back: greyctl rebuild " + number);
    }
    case Button::partition: {
      if (const Status parted = cluster_.part(press.groups); !parted) return said(parted, "");
      return "Parted: " + groups_text(press.groups, cluster_.nodes().size()) +
             ". Clients still reach every node. Join them again: heal";
    }
    case Button::heal:
      return said(cluster_.part({}), "Joined again; the nodes find one another within seconds.");
    case Button::quit:
      ended_ = true;
      return "The nodes stop.";
    case Button::status:
    case Button::help:
      break;
  }
  return "";
}

void DevSession::stop() {
  for (const DevCluster::Node& node : cluster_.nodes()) {
    if (node.pid == 0) continue;
    if (signals_.end_is_asked()) {
      tell("killed", 0, "asked twice: the rest is killed");
      return;  // by the cluster's destructor
    }
    if (const Status ended = cluster_.terminate(node.id); !ended) {
      tell("stop_failed", node.id, ended.error().message());
    } else {
      tell("stopped", node.id, node_name(node.id) + " stopped");
    }
  }
}

}  // namespace grey::ctl
