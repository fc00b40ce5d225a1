// A regular expression that is compiled at its first use, so that other commands start quickly.
#pragma once

#include <re2/re2.h>

namespace decentd {

// Names all members, because compilers warn of RE2's own short form.
constexpr re2::LazyRE2 LazyPattern(const char* pattern,
                                   re2::RE2::CannedOptions options = re2::RE2::DefaultOptions) {
  return {pattern, options, {}, nullptr, {}};
}

}  // namespace decentd
