// The options that select the paper's council, for `up` and for the setup of containers and pods.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/base/rule_option.h"
#include "tools/decentctl/commands.h"

namespace decentd::up {

inline void AddRoleOptions(CLI::App* command, std::vector<std::string>& evaluators,
                           std::string& rule) {
  command
      ->add_option("--evaluator", evaluators,
                   "A model that only judges. The models of the list then only answer; repeatable")
      ->type_name("MODEL")
      ->allow_extra_args(false);
  AddRuleOption(command, rule, "the previous one, or members_first");
}

}  // namespace decentd::up
