// How the faulty members of a measured council behave. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"

namespace decentd::bench {

struct Faulty {
  enum class Kind {
    kSilent,    // the models never reply, but the member stays connected
    kSlow,      // the models take `factor` times as long
    kLate,      // replies shortly before the others stop waiting
    kFlapping,  // silent for every second question
  };
  Kind kind = Kind::kSilent;
  double factor = 1;
  std::string text;  // from the command line, for tables
};

// "silent", "slow:9", "late", "flapping". INVALID_ARGUMENT lists these forms.
absl::StatusOr<Faulty> ParseFaulty(const std::string& text);

// The times that a member knows.
struct UsualTimes {
  int64_t call_ms = 0;     // of a model call
  int64_t timeout_ms = 0;  // how long other members wait for a reply
};

bool IsSilent(const Faulty& faulty, int question);

// Whether all members give the same good answer. This is the worst case with a late member: before
// the level high, each phase has its own maximum wait.
bool AllAgree(const Faulty& faulty);

// How long a late member holds back a reply. 0 for other members.
int64_t HoldMs(const Faulty& faulty, const UsualTimes& usual);

// The duration of a faulty member's model call, which answers or scores. Nothing: the model never
// replies.
std::optional<int64_t> CallMs(const Faulty& faulty, int question, const UsualTimes& usual);

}  // namespace decentd::bench
