// The texts of `rounds delete`. Pure.
#pragma once

#include <string>
#include <vector>

#include "node/council/deletion.h"

namespace decentd {

// Each function REQUIRES at least one round, and the oldest one first.

// "Why does my pool leak?": 6 turns and 1 check, from Tue 14:02 to 14:31.
std::string DescribeConversation(const std::vector<SelectedRound>& rounds);
// A line for each of the first rounds. It has no question, because this can be the secret.
std::string DescribeCopies(const std::vector<SelectedRound>& rounds);
// Empty if the roster names no model.
std::string NoteOnProviders(const std::vector<SelectedRound>& rounds);

}  // namespace decentd
