// The council as the models of OpenAI's API: "decent" is all of it, "decent-K" a random committee
// of K members of each panel (SPEC.md, section 1). Each Policy is a model too.
// Pure, thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/roster.h"
#include "node/proof/disposition.h"
#include "node/questions/asking/policy.h"

namespace decentd {

inline constexpr char kModelName[] = "decent";
inline constexpr char kMergeModelName[] = "decent-merge";
inline constexpr char kReviewModelName[] = "decent-review";

// A committee of one member more would be the whole council.
uint32_t LargestCommittee(const Roster& roster);

// "decent" for all members (0), else "decent-K".
std::string ModelNameOf(uint32_t committee);
// The model that a stored query was asked for. Under older rosters, this is a guess.
std::string ModelNameOf(const Query& query, const Roster& roster);
// "decent", the policies, "decent-notes", the committees, largest first, and each member that can
// be asked alone.
std::vector<std::string> ModelNames(const Roster& roster);

// A model's name, and what its suffixes add to the reply. They can stand in any order.
struct SuffixedModel {
  std::string_view name;
  bool progress = false;  // "-progress": the round's progress in a stream
  bool notes = false;     // "-notes": the judges' findings below the answer
};
SuffixedModel SplitSuffixes(std::string_view model);

// Sets the query's `policy` or `committee`. False if the model does not exist. SplitChoice
// removes the members from its name.
bool SelectModel(const Roster& roster, std::string_view model, Query& query);
// Null if no policy has this name.
const Policy* FindPolicy(std::string_view name);

}  // namespace decentd
