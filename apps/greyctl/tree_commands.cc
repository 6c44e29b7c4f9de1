// import, export and verify: directory trees in and out of a cluster.
#include <filesystem>
#include <memory>
#include <set>

#include "apps/greyctl/commands.h"
#include "apps/greyctl/copy_job.h"
#include "apps/greyctl/core/text.h"
#include "apps/greyctl/line_copy.h"

namespace grey::ctl {

namespace {

using tree_copy::SourceTree;

ExitCode no_manifest(const Context& context, const char* command, const CopyArguments& arguments,
                     const Error& error) {
  if (error.code != ErrorCode::not_found) {
    return context.report(explain(error.code, error.detail, context.situation(command)));
  }
  return context.report(Problem{
      .code = ErrorCode::not_found,
      .what = "nothing was imported with the prefix '" +
              show_bytes_as_text(arguments.prefix, true) + "' by tenant '" +
              context.settings().tenant + "'",
      .advice = "An import stores a list of its files under its prefix; --prefix says which."});
}

ExitCode run_import(const Context& context, const CopyArguments& arguments) {
  auto tree = tree_copy::scan_tree(arguments.place);
  if (!tree) return context.report(tree.error());
  return with_cluster(context, "import", [&](SyncClient& client) {
    CopyJob job(context, "import", arguments, tree->files.size(), tree->bytes);
    job.report().left_out = tree->skipped;
    job.report().done = tree_copy::import_tree(client, *tree, job.options());
    return job.finish(context);
  });
}

std::vector<std::string> missing_in(const SourceTree& tree, const SourceTree& manifest) {
  std::set<std::string_view> here;
  for (const auto& file : tree.files) here.insert(file.path);
  std::vector<std::string> out;
  for (const auto& file : manifest.files) {
    if (!here.contains(file.path)) out.push_back(file.path);
  }
  return out;
}

ExitCode run_verify(const Context& context, const CopyArguments& arguments) {
  auto tree = tree_copy::scan_tree(arguments.place);
  if (!tree) return context.report(tree.error());
  return with_cluster(context, "verify", [&](SyncClient& client) {
    const auto manifest = tree_copy::read_manifest(client, {.prefix = arguments.prefix});
    if (!manifest) return no_manifest(context, "verify", arguments, manifest.error());
    CopyJob job(context, "verify", arguments, tree->files.size(), tree->bytes);
    job.report().left_out = tree->skipped;
    job.report().missing = missing_in(*tree, *manifest);
    job.report().done = tree_copy::verify_tree(client, *tree, job.options());
    return job.finish(context);
  });
}

/// An export never writes among files that it does not know, unless it is told to.
Status check_target(const CopyArguments& arguments) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (!fs::exists(arguments.place, error)) return {};
  const bool directory = fs::is_directory(arguments.place, error);
  if (!directory) return fail(ErrorCode::file_error, arguments.place + " is no directory");
  if (arguments.overwrite || fs::is_empty(arguments.place, error)) return {};
  return fail(ErrorCode::not_empty,
              arguments.place + " is not empty; --overwrite writes over what is there");
}

ExitCode run_export(const Context& context, const CopyArguments& arguments) {
  if (const Status free = check_target(arguments); !free) return context.report(free.error());
  return with_cluster(context, "export", [&](SyncClient& client) {
    const auto manifest = tree_copy::read_manifest(client, {.prefix = arguments.prefix});
    if (!manifest) return no_manifest(context, "export", arguments, manifest.error());
    CopyJob job(context, "export", arguments, manifest->files.size(), manifest->bytes);
    job.report().done = tree_copy::export_tree(client, *manifest, arguments.place, job.options());
    return job.finish(context);
  });
}

using CopyOperation = ExitCode (*)(const Context&, const CopyArguments&);

struct CopyCommand {
  const char* name;
  const char* help;
  CopyOperation with_files;
  CopyOperation with_lines;
};

CLI::App* declare(CLI::App& app, Run& chosen, const CopyCommand& copy) {
  CLI::App* command = app.add_subcommand(copy.name, copy.help);
  const auto arguments = std::make_shared<CopyArguments>();
  command->add_option("PATH", arguments->place, "the directory; of lines the file, or - for a pipe")
      ->required();
  command
      ->add_option("--format", arguments->format,
                   "files: a directory, a key for each file; jsonl: lines of JSON, any keys")
      ->check(CLI::IsMember({"files", "jsonl"}))
      ->capture_default_str();
  command->add_option("--prefix", arguments->prefix,
                      "in front of every key, and not in the files or lines; one prefix, one tree");
  command->add_option("--concurrency", arguments->concurrency, "operations under way")
      ->check(CLI::Range(1, 1024))
      ->capture_default_str();
  if (copy.with_files == run_export) {
    command->add_flag("--overwrite", arguments->overwrite, "write over what is there");
  }
  command->callback([&chosen, copy, arguments] {
    const CopyOperation run = arguments->format == "jsonl" ? copy.with_lines : copy.with_files;
    chosen = [run, arguments](const Context& context) { return run(context, *arguments); };
  });
  return command;
}

}  // namespace

void add_tree_commands(CLI::App& app, Run& chosen) {
  declare(app, chosen, {"import", "Store files, or lines of JSON", run_import, import_lines})
      ->footer(
          R"(Each file becomes a key: its path below PATH, behind the prefix. A list of the files with their
SHA-256 is stored beside them, for export and verify. Running it again stores everything again.
With --format jsonl each line is a key: {"key": "cart/17", "value": "3 apples"}; key_base64 and
value_base64 for bytes that are no text, expires_at_ms for a value that ends. A line that is wrong
ends it, and is named; those before it are stored.

Examples:
  greyctl import photos --prefix photos/
  zcat carts.jsonl.gz | greyctl import --format jsonl -
Exit status 9: something was not stored; the report names it.)");
  declare(
      app, chosen,
      {"export", "Write an imported tree, or any keys as lines of JSON", run_export, export_lines})
      ->footer(R"(Every file is compared with the SHA-256 of its import before it is written.
With --format jsonl: all keys that begin with the prefix, in order, as import reads them. Each is as
current as a get of it; keys that are created or removed meanwhile may be in it or not.

Examples:
  greyctl export restored --prefix photos/
  greyctl export --format jsonl --prefix cart/ - | gzip > carts.jsonl.gz
Exit status 4: no directory was imported with this prefix; 9: something is missing or damaged.)");
  declare(app, chosen,
          {"verify", "Compare what was imported with its files or lines", run_verify, verify_lines})
      ->footer(
          R"(Reads every file's key at majority and compares it with the file; changed, new and missing files
are differences. With --format jsonl every line's key; others are not looked at.

Example:
  greyctl verify photos --prefix photos/
Exit status 4: no directory was imported with this prefix; 9: there are differences.)");
}

}  // namespace grey::ctl
