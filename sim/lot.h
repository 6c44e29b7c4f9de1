// One draw among alternatives that have weights.
#pragma once
#include "base/random.h"

namespace grey::sim {

class Lot {
 public:
  /// `total`: the sum of all weights.
  Lot(Random& random, double total) : left_(random.unit() * total) {}

  /// Asked of one alternative after the other, until it is true.
  bool falls_on(double weight) noexcept {
    left_ -= weight;
    return left_ < 0;
  }

 private:
  double left_;
};

}  // namespace grey::sim
