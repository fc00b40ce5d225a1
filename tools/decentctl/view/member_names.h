// Names members by their models. A label is short ASCII text, and cannot pass for another member.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/core/roster.h"
#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

class MemberNames {
 public:
  // Keeps the members' names, as output into a pipe does.
  MemberNames() = default;
  // By the models in the roster, which can be null.
  explicit MemberNames(const Roster* roster);
  // Also by the models that the members name in this round.
  explicit MemberNames(const RoundReport& report);

  bool by_model() const { return by_model_; }

  // "gpt-5". "gpt-5 (alice)" if the roster does not confirm the model, or if the label resembles
  // another member. "alice" without a usable model name.
  std::string operator()(const std::string& member) const;
  // Always has the member's name, for operators.
  std::string WithName(const std::string& member) const;
  // "gpt-5, llama3.2"
  std::string List(const std::vector<std::string>& members) const;
  // As decentd::DescribeCause. By model: "gpt-5, llama3.2: no credit".
  std::string Describe(const Cause& cause, const Roster& roster, Phase phase) const;
  // As decentd::WhyFailed, with these causes.
  std::string WhyFailed(const CheckedBundle& proof) const;
  // Empty without a usable model name.
  std::string ModelOf(const std::string& member) const;

 private:
  struct Label {
    std::string model;
    bool needs_name = false;
  };

  void MarkLookalikes();

  bool by_model_ = false;
  std::map<std::string, Label> labels_;  // by member
};

}  // namespace decentd
