// Many operations in one call, each with an outcome of its own. A convenience: a batch is not
// atomic, and some of its operations may succeed while others fail. Those of different keys run
// side by side in any order. Those of one key run in the order given, each when the one before has
// ended, however that did (a write whose outcome is unknown may yet take effect later).
#pragma once
#include <boost/system/error_code.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <grey/types.h>

namespace grey {

/// One operation of a batch: what the member of grey::Client with its name does.
class Operation {
 public:
  /// Which one.
  enum class Kind : std::uint8_t {
    get,        ///< Client::async_get
    put,        ///< Client::async_put
    remove,     ///< Client::async_remove
    cas,        ///< Client::async_cas
    cas_remove  ///< Client::async_cas_remove
  };

  /// Client::async_get
  static Operation get(std::string key) { return Operation(Kind::get, std::move(key)); }
  /// Client::async_put
  static Operation put(std::string key, std::string value) {
    return Operation(Kind::put, std::move(key), std::move(value));
  }
  /// Client::async_remove
  static Operation remove(std::string key) { return Operation(Kind::remove, std::move(key)); }
  /// Client::async_cas
  static Operation cas(std::string key, Expect expect, std::string value) {
    Operation operation(Kind::cas, std::move(key), std::move(value));
    operation.expect_ = std::move(expect);
    return operation;
  }
  /// Client::async_cas_remove
  static Operation cas_remove(std::string key, Expect expect) {
    Operation operation(Kind::cas_remove, std::move(key));
    operation.expect_ = std::move(expect);
    return operation;
  }

  /// Which one.
  Kind kind() const noexcept { return kind_; }
  /// Of what.
  const std::string& key() const noexcept { return key_; }
  /// The same.
  std::string& key() noexcept { return key_; }
  /// What a put or cas writes.
  const std::string& value() const noexcept { return value_; }
  /// The same.
  std::string& value() noexcept { return value_; }
  /// What a cas or cas_remove expects.
  const Expect& expect() const noexcept { return expect_; }
  /// The same.
  Expect& expect() noexcept { return expect_; }

 private:
  Operation(Kind kind, std::string key, std::string value = {})
      : kind_(kind), key_(std::move(key)), value_(std::move(value)) {}

  Kind kind_;
  std::string key_;
  std::string value_;  // put and cas
  Expect expect_;      // cas and cas_remove
};

/// What became of one operation of a batch.
struct OperationOutcome {
  boost::system::error_code error;  ///< As for the operation alone.
  std::string value;                ///< Of a get.
  /// get: of the value. Otherwise as WriteResult::version.
  Version version;
  WriteToken token;    ///< Of a write; with outcome_unknown, to find out later.
  std::string detail;  ///< Of an error, for people; may be empty.
};

/// Of one batch.
struct BatchOptions {
  /// Of the whole batch, instead of Options::timeout.
  std::optional<std::chrono::milliseconds> timeout = {};
};

/// The outcomes, in the order of the operations.
struct BatchResult {
  std::vector<OperationOutcome> outcomes;  ///< One for each operation.
  std::string detail;                      ///< Of the batch's own error, for people; may be empty.
};

}  // namespace grey
