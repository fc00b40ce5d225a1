// Chooses the answers that a model has to judge, and turns its findings into the entries of a score
// sheet (SPEC.md, section 7). The same for all methods. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "node/llm/judge/judge_run.h"
#include "node/llm/models.h"

namespace decentd::llm {

using JudgeResult = std::variant<Judgement, Abstain>;

// One line within the limit of a score sheet. A shortened reason ends in "…".
std::string SignedReason(std::string_view reason);

class JudgeSheet {
 public:
  // Removes answers with forbidden calls from the request. Of equal answers, the shortest remains,
  // so that a padded copy cannot harm the original. Of an answer that is too long
  // (node/core/long_answers.h), only the ends remain. Sorts the answers by length.
  explicit JudgeSheet(JudgeRequest& request);

  // `findings` are those of the remaining answers. An unread answer gets 0 points. The judge
  // abstains if that would punish an honest answer. A too long one gets 0 points, but keeps its
  // claim.
  JudgeResult Fill(const Findings& findings) const;

 private:
  struct Line {
    NodeIndex author;
    std::optional<size_t> judged_as{};  // absent: the answer has forbidden or too long calls
    bool too_long = false;
  };
  struct Distinct {
    size_t bytes = 0;
    size_t authors = 0;
    std::string text{};  // empty beside calls
  };

  std::optional<Abstain> Abstention(const Findings& findings) const;
  // One for each distinct answer, as ComparableClaims returns them.
  std::vector<std::optional<std::string>> StatedClaims(const Findings& findings) const;
  // One for each distinct answer. `stated`: the result of StatedClaims.
  std::vector<std::string> SignedClaims(std::span<const std::optional<std::string>> stated) const;

  size_t criteria_;
  size_t max_faulty_;
  std::vector<Line> lines_;
  std::vector<Distinct> distinct_;
  std::optional<size_t> own_;
};

}  // namespace decentd::llm
