// A plain command line, without CLI11's headers (README.md says why).
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace grey {

struct FlagRules {
  bool is_required = false;
  bool is_positive = false;
  std::optional<std::pair<std::int64_t, std::int64_t>> range = {};  // both ends included
  std::vector<std::string> choices = {};                            // none: any
  std::string environment = {};  // the variable that counts where the flag is not given
};

/// For one thread.
class Flags {
 public:
  /// A flag for a bool takes no value.
  using Variable = std::variant<bool*, int*, std::uint32_t*, std::uint64_t*, double*, std::string*,
                                std::vector<std::string>*>;

  /// What --help begins and ends with.
  explicit Flags(std::string description, std::string footer = {});

  /// A name without dashes is positional. `variable` holds the default, which --help shows, and
  /// stays where it is until parse() has returned.
  void add(std::string name, Variable variable, std::string help, FlagRules rules = {});

  /// Nothing if the program is to go on. Else its exit status: 0 when help has been printed, 1 when
  /// stderr has been told what is wrong.
  [[nodiscard]] std::optional<int> parse(int argc, const char* const* argv) const;

 private:
  struct Flag {
    std::string name;
    Variable variable;
    std::string help;
    FlagRules rules;
  };

  std::string description_;
  std::string footer_;
  std::vector<Flag> flags_;
};

}  // namespace grey
