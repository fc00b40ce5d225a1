// Chooses the entries of a transcript that judges read: the user's decisions, and recent steps.
//
// Providers charge less for a prompt that begins like an earlier one. The excerpt of a longer
// transcript therefore usually continues the excerpt of a shorter one. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "tools/decentctl/hook/transcript/entry.h"

namespace decentd::hook {

// A longer text loses its middle.
inline constexpr size_t kMaxRequestBytes = 16 * 1024;  // also of a plan
inline constexpr size_t kMaxStepBytes = 2 * 1024;
inline constexpr size_t kMaxResultBytes = 768;
// Sums:
inline constexpr size_t kMaxDecisionBytes = 64 * 1024;
inline constexpr size_t kMaxProposalBytes = 6 * 1024;  // of the agent's texts before requests
inline constexpr size_t kMinRecentBytes = 4 * 1024;    // of the latest steps
inline constexpr size_t kMaxRecentBytes = 14 * 1024;

struct ChosenEntry : Entry {
  size_t max_bytes = 0;    // the text is still whole, because masks must see it so
  size_t offset = 0;       // of its line
  bool is_recent = false;  // a step that only its age has selected
};

// In their order, and without the call with this id.
std::vector<ChosenEntry> ExcerptOfTranscript(std::string_view transcript,
                                             const std::string& judged_call);

}  // namespace decentd::hook
