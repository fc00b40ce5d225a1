// The exit status of decentctl, for scripts. Stable: a number never changes its meaning.
#pragma once

#include <array>
#include <string_view>

namespace decentd {

enum class ExitCode : int {
  kOk = 0,
  kError = 1,
  kFailedAsAgreed = 2,
  kTimedOut = 3,
  kRefused = 4,
  kUnreachable = 5,
  kProofInvalid = 6,
  kNotAuthenticated = 7,
  kNotFound = 8,
  kGivenUp = 9,
  kWinnerFell = 10,
  kBelowMinimum = 11,
  kCallWithheld = 12,
  kLowConfidence = 13,
  kRewritten = 14,
  kRowsFailed = 15,
  kFindings = 16,
  kReviewIncomplete = 17,
  kAnswerCut = 18,
  kUsage = 64,
  kConfiguration = 78,
};

struct ExitCodeMeaning {
  ExitCode code;
  std::string_view name;  // the `code` of an error under --json
  std::string_view meaning;
};

// For `decentctl --help`.
inline constexpr std::array<ExitCodeMeaning, 21> kExitCodeMeanings = {{
    {ExitCode::kOk, "ok", "success; the round is decided, or the proof is valid"},
    {ExitCode::kError, "local_error", "local error: a file, the disk, or a bug"},
    {ExitCode::kFailedAsAgreed, "round_failed",
     "the council agreed that the round failed: too few answers or score sheets; hook: blocked"},
    {ExitCode::kTimedOut, "timeout", "timeout; the round continues"},
    {ExitCode::kRefused, "rejected",
     "the node rejected the request: no quorum, API key, limits, or expired question"},
    {ExitCode::kUnreachable, "unreachable", "no node is reachable"},
    {ExitCode::kProofInvalid, "invalid_proof", "the proof or evidence is invalid"},
    {ExitCode::kNotAuthenticated, "not_authenticated",
     "the proof is valid, but no trusted roster was given"},
    {ExitCode::kNotFound, "not_found", "round or evidence not found"},
    {ExitCode::kGivenUp, "abandoned", "all nodes abandoned the round without a decision"},
    {ExitCode::kWinnerFell, "drill_failed",
     "drill: faulty nodes within the roster's limit changed or prevented a decision"},
    {ExitCode::kBelowMinimum, "below_min_score",
     "judge: the best answer is below --min-score, or was not read whole"},
    {ExitCode::kCallWithheld, "call_withheld", "ask: the winning tool call is withheld"},
    {ExitCode::kLowConfidence, "low_confidence",
     "ask: the judges refuse the answer, or it is below --min-confidence"},
    {ExitCode::kRewritten, "log_rewritten",
     "audit: a log was rewritten, or reset since the saved checkpoints"},
    {ExitCode::kRowsFailed, "rows_failed",
     "batch: the output is written, but some rows have an error"},
    {ExitCode::kFindings, "findings",
     "review, check: an unfolded finding or the outcome reaches --fail-on"},
    {ExitCode::kReviewIncomplete, "incomplete",
     "with --fail-on: a review lacks a member or a part, or a text is not checked"},
    {ExitCode::kAnswerCut, "answer_cut",
     "ask: a member's token limit or content filter has cut the printed answer"},
    {ExitCode::kUsage, "usage", "invalid command line"},
    {ExitCode::kConfiguration, "configuration", "invalid configuration file, roster, card or key"},
}};

}  // namespace decentd
