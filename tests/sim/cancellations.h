// Askers that cancel at any moment and at any nodes, and faulty members that forge cancellations.
#pragma once

#include <memory>
#include <vector>

#include "tests/sim/adversaries.h"
#include "tests/sim/checkers.h"

namespace decentd::sim {

inline constexpr char kCancelStrategy[] = "forges cancellations";

void DrawCancellations(Random random, Plan* plan);
std::unique_ptr<Adversary> MakeCancellationForger(AdversaryHandle handle);
void AddCancellationCheckers(const World& world, std::vector<Violation>* violations, Checkers* out);

action::FramePtr CancellationFrame(const RoundId& round, const Cancellation& cancellation);

}  // namespace decentd::sim
