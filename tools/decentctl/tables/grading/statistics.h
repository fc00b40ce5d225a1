// Estimates with 95 % confidence intervals. Each value belongs to one independent question, and
// lies between 0 and 1. Pure.
#pragma once

#include <cstddef>
#include <vector>

namespace decentd::evaluation {

using Sample = std::vector<double>;

struct Estimate {
  size_t questions = 0;  // if 0, the value is unknown
  double value = 0, low = 0, high = 0;

  bool Above(double limit) const { return questions > 0 && low > limit; }
  bool Below(double limit) const { return questions > 0 && high < limit; }
};

double Mean(const Sample& values);  // 0 without values

// Wilson's interval. It is too wide for values between 0 and 1, such as the mean of a tie.
Estimate Share(const Sample& values);

// The mean of a - b, with the interval of Bonett and Price for pairs. REQUIRES: equal sizes.
Estimate Difference(const Sample& a, const Sample& b);

// The share of wins, where a tie counts half. Its interval is that of wins minus losses.
Estimate WinShare(const Sample& wins);

}  // namespace decentd::evaluation
