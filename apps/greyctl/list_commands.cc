// list and batch: many keys in one command.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <utility>

#include "apps/greyctl/commands.h"
#include "apps/greyctl/core/batch_lines.h"
#include "apps/greyctl/core/batch_report.h"
#include "apps/greyctl/core/list_report.h"
#include "apps/greyctl/input.h"

namespace grey::ctl {

namespace {

using boost::system::error_code;

// ---- list -------------------------------------------------------------------------------------

struct ListArguments {
  std::string prefix;
  std::string after;
  std::size_t limit = ~std::size_t{0};
  bool values = false;
  bool zero = false;
};

/// "12000 keys…" on a terminal's stderr, if stdout is not the same terminal.
class ListProgress {
 public:
  explicit ListProgress(bool wanted) : shown_(wanted && ::isatty(STDERR_FILENO) != 0) {}
  void update(std::size_t keys) {
    if (!shown_) return;
    std::fprintf(stderr, "\r%zu keys…", keys);
    written_ = true;
  }
  void finish() const {
    if (written_) std::fprintf(stderr, "\r\x1b[K");
  }

 private:
  bool shown_;
  bool written_ = false;
};

ExitCode run_list(const Context& context, const ListArguments& arguments) {
  const OutputFormat by_default =
      ::isatty(STDOUT_FILENO) != 0 ? OutputFormat::table : OutputFormat::raw;
  const OutputFormat format = context.settings().output.value_or(by_default);
  if (arguments.values && format == OutputFormat::raw) {
    return context.report(Error{ErrorCode::usage,
                                "raw output has keys only: with --values take -o ndjson, json or "
                                "table"});
  }
  if (arguments.zero && format != OutputFormat::raw) {
    return context.report(Error{ErrorCode::usage, "-0 is for -o raw"});
  }
  const auto client = context.connect();
  if (!client) return context.report(client.error());
  ListPrinter printer(format, arguments.values, arguments.zero ? '\0' : '\n');
  ListProgress progress(::isatty(STDOUT_FILENO) == 0);
  ListOptions options;
  options.values = arguments.values;
  if (!arguments.after.empty()) options.after = arguments.after;
  ExitCode code = ExitCode::ok;
  for (;;) {
    const std::size_t left = arguments.limit - printer.keys();
    options.page_keys = std::clamp<std::size_t>(left, 1, 1000);
    error_code error;
    ListPage page = (*client)->list(arguments.prefix, error, options);
    if (error) {
      progress.finish();
      context.print(printer.finish(options.after, false));
      return context.report(
          explain(code_of(error), page.detail, context.situation("list", arguments.prefix)));
    }
    code = context.print({.out = printer.page(page, left)});
    options.after = page.next;
    if (page.keys.size() >= left && left > 0) options.after = page.keys[left - 1].key;
    if (code != ExitCode::ok || !page.next || printer.keys() == arguments.limit) break;
    progress.update(printer.keys());
  }
  progress.finish();
  if (code != ExitCode::ok) return code;
  return context.print(printer.finish(options.after, true));
}

// ---- batch ------------------------------------------------------------------------------------

constexpr std::size_t operations_at_once = 1000;
constexpr std::size_t bytes_at_once = 16u << 20;

struct BatchArguments {
  std::string file = "-";
};

/// Lines that were read and are not done yet.
struct Chunk {
  std::vector<Operation> operations;
  std::vector<std::string> keys;
  std::vector<std::size_t> lines;
  std::size_t bytes = 0;
};

class BatchRun {
 public:
  BatchRun(const Context& context, SyncClient& client, OutputFormat format)
      : context_(context), client_(client), printer_(format) {}

  /// Reads all of `in`, and stops at a line that is wrong: what stood before it is done.
  ExitCode run(LineReader& in) {
    std::string text;
    for (;;) {
      const auto more = in.next(text);
      if (more && !*more) break;
      auto operation = more ? parse_batch_line(text) : std::unexpected(more.error());
      if (!operation) {
        flush();
        finish(false);
        return context_.report(more ? in.error_here(operation.error().detail) : more.error());
      }
      chunk_.keys.push_back(operation->key());
      chunk_.lines.push_back(in.line());
      chunk_.bytes += text.size();
      chunk_.operations.push_back(*std::move(operation));
      const bool full =
          chunk_.operations.size() == operations_at_once || chunk_.bytes >= bytes_at_once;
      if (full && !flush()) return code_;
    }
    if (flush()) finish(true);
    return code_;
  }

 private:
  // False if nobody takes the output any more.
  bool flush() {
    const Chunk chunk = std::exchange(chunk_, {});
    if (chunk.operations.empty()) return true;
    std::vector<Operation::Kind> kinds;
    for (const Operation& operation : chunk.operations) kinds.push_back(operation.kind());
    error_code error;
    const BatchResult result = client_.batch(chunk.operations, error);
    std::string out;
    for (std::size_t i = 0; i < result.outcomes.size(); ++i) {
      const ErrorCode code = code_of(result.outcomes[i].error);
      note(code);
      out += printer_.one({chunk.lines[i], kinds[i], chunk.keys[i], code, result.outcomes[i]});
    }
    return print(std::move(out));
  }
  void finish(bool complete) { print(printer_.finish(complete)); }
  bool print(std::string out) {
    const ExitCode printed = context_.print({.out = std::move(out)});
    if (printed != ExitCode::ok) code_ = printed;
    return printed == ExitCode::ok;
  }
  // What has to be looked into first: an unknown outcome, then the first failure.
  void note(ErrorCode code) {
    const ExitCode exit = exit_code_of(code);
    if (code_ == ExitCode::ok || exit == ExitCode::outcome_unknown) code_ = exit;
  }

  const Context& context_;
  SyncClient& client_;
  BatchPrinter printer_;
  Chunk chunk_;
  ExitCode code_ = ExitCode::ok;
};

ExitCode run_batch(const Context& context, const BatchArguments& arguments) {
  auto lines = LineReader::open(arguments.file);
  if (!lines) return context.report(lines.error());
  const auto client = context.connect();
  if (!client) return context.report(client.error());
  return BatchRun(context, **client, context.settings().output.value_or(OutputFormat::ndjson))
      .run(*lines);
}

}  // namespace

void add_list_commands(CLI::App& app, Run& chosen) {
  const auto listing = std::make_shared<ListArguments>();
  CLI::App* list = app.add_subcommand("list", "List the keys that begin with a prefix, in order");
  list->add_option("PREFIX", listing->prefix, "what they begin with; nothing: all keys");
  list->add_option("--after", listing->after, "only keys beyond this one, which need not exist");
  list->add_option("--limit", listing->limit, "at most so many keys");
  list->add_flag("--values", listing->values, "their values, too");
  list->add_flag("-0", listing->zero, "end each key with a zero byte (-o raw), for xargs -0");
  list->footer(R"(Examples:
  greyctl list cart/                        a key on each line
  greyctl list cart/ -o ndjson --values     an object for each key: key, version, value
  greyctl list -0 | xargs -0 -n1 greyctl get --
  greyctl list --limit 100 --after cart/17
Each key is as current as a get of it; the listing is no snapshot: a key that is created or removed
meanwhile may be in it or not. Keys may hold any bytes: in a pipe they are written as they are.)");
  list->callback([&chosen, listing] {
    chosen = [listing](const Context& context) { return run_list(context, *listing); };
  });

  const auto batching = std::make_shared<BatchArguments>();
  CLI::App* batch =
      app.add_subcommand("batch", "Many operations, one on each line as a JSON object");
  batch->add_option("-f,--file", batching->file, "read the lines from this file (default: stdin)");
  batch->footer(R"(Lines:
  {"op": "put", "key": "cart/17", "value": "3 apples"}
  {"op": "get", "key": "cart/17"}           remove takes the same
  {"op": "cas", "key": "lock", "value": "me", "expect_absent": true}
       or expect_value, or expect_version; without a value the key is removed
key_base64, value_base64 and expect_value_base64 are for bytes that are no text.
For each line an object comes out (-o ndjson, the default), in order: line, key, outcome ("ok" or an
error's name), and what there is of value, version, token, detail. The operations run side by side,
1000 at a time, and those of one key one after the other, in their order; a batch is not atomic.
The exit status is that of the first that failed, 8 if any outcome is unknown. A line
that is wrong ends the command; the lines before it have been done.)");
  batch->callback([&chosen, batching] {
    chosen = [batching](const Context& context) { return run_batch(context, *batching); };
  });
}

}  // namespace grey::ctl
