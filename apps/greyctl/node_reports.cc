#include "apps/greyctl/node_reports.h"

#include <algorithm>
#include <future>
#include <vector>

namespace grey::ctl {

namespace {

using boost::system::error_code;

// A frozen node accepts connections and says nothing.
constexpr std::chrono::milliseconds node_timeout_max{3'000};

struct Answer {
  error_code error;
  StatusResult result;
};

std::future<Answer> ask(SyncClient& client, std::uint32_t node, const StatusOptions& options) {
  std::promise<Answer> promise;
  auto future = promise.get_future();
  client.async().async_status(
      node, options, [promise = std::move(promise)](error_code error, StatusResult result) mutable {
        promise.set_value({error, std::move(result)});
      });
  return future;
}

NodeReport report_of(const NodeView& node, const Answer& answer) {
  NodeReport row{.node = node, .answered = !answer.error};
  if (row.answered) {
    row.document = decode_document(answer.result.document);
  } else {
    row.error = answer.error.message();
    if (!answer.result.detail.empty()) row.error += " (" + answer.result.detail + ")";
  }
  return row;
}

}  // namespace

std::expected<ClusterReport, Problem> ask_nodes(const Context& context, SyncClient& client,
                                                const std::string& operation, bool with_ranges) {
  error_code error;
  ClusterReport report;
  report.cluster = client.cluster(error);
  if (error) {
    return std::unexpected(
        explain(code_of(error), report.cluster.detail, context.situation(operation)));
  }
  const StatusOptions options{.timeout = std::min(context.settings().timeout, node_timeout_max),
                              .ranges = with_ranges};
  std::vector<std::future<Answer>> answers;
  for (const NodeView& node : report.cluster.nodes) {
    answers.push_back(ask(client, node.id, options));
  }
  for (std::size_t i = 0; i < answers.size(); ++i) {
    report.nodes.push_back(report_of(report.cluster.nodes[i], answers[i].get()));
  }
  return report;
}

}  // namespace grey::ctl
