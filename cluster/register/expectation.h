// What a CAS expects to find.
#pragma once
#include <cstdint>

#include "cluster/register/record.h"

namespace grey::cluster {

struct Expectation {
  enum class Kind : std::uint8_t { absent, value, version };
  Kind kind = Kind::absent;
  SharedBytes value;    // kind value: these bytes
  OperationId version;  // kind version: written by this operation

  bool matches(const Record& record) const noexcept {
    switch (kind) {
      case Kind::absent:
        return !record.has_value();
      case Kind::value:
        return record.has_value() && record.value.view() == value.view();
      case Kind::version:
        return record.has_value() && record.operation == version;
    }
    return false;
  }
  /// Else a record without its value's bytes will do for matches().
  bool needs_value() const noexcept { return kind == Kind::value; }
};

}  // namespace grey::cluster
