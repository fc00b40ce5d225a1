// The option --rule of the commands that create or change a roster.
#pragma once

#include <string>
#include <string_view>

#include "CLI/CLI.hpp"
#include "node/base/text/text.h"
#include "node/core/roster.h"

namespace decentd {

// `usual`: the default, in words.
inline void AddRuleOption(CLI::App* command, std::string& rule, std::string_view usual) {
  command
      ->add_option(
          "--rule", rule,
          Concat("Rule that selects the winner: members_first, or the paper's "
                 "geometric_median. The other rules of CONFIGURATION.md are for comparison "
                 "(default: ",
                 usual, ")"))
      ->check(CLI::IsMember(RuleNames()).description(""));
}

}  // namespace decentd
