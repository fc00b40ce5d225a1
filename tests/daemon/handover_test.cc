// The steps of a handover for fixed facts. tests/sim/changes drives it with real replicas.
#include "node/membership/handover.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

namespace decentd {
namespace {

using HandoverStep = Handover::Step;

// Each letter is a member, and a capital one is a witness. The seat reaches those in `reached`.
ServedRoster Seated(uint32_t epoch, std::string_view members, std::string_view reached) {
  std::vector<RosterNode> nodes;
  NodeStatus status;
  status.rosters.emplace_back();
  for (const char letter : members) {
    RosterNode& node = nodes.emplace_back();
    node.name = std::to_string(letter);
    node.key.bytes[0] = static_cast<uint8_t>(letter);
    node.worker = node.evaluator = letter >= 'a';
    status.members.emplace_back();
    if (reached.find(letter) != std::string_view::npos)
      status.rosters[0].reached.push_back(node.name);
  }
  RosterParameters parameters = NewRosterParameters();
  parameters.majority = true;
  const Roster roster(epoch, nodes, parameters);
  status.n = roster.n();
  status.f = roster.f();
  status.reachable = static_cast<int>(reached.size());
  return {roster, false, status};
}

NodeSet FirstMembers(int count) {
  NodeSet members;
  for (NodeIndex member{0}; member.value < count; ++member.value) members.Add(member);
  return members;
}

// The time of the first step, or -1.
int64_t FirstStepMs(const Transition& change, HandoverStep expected) {
  Handover handover;
  for (int64_t now = 0; now < 600'000; now += 1'000) {
    const HandoverStep step = handover.Next(change, expected != HandoverStep::kSwitch, now);
    if (step == HandoverStep::kWait) continue;
    EXPECT_EQ(step, expected);
    return now;
  }
  return -1;
}

TEST(Handover, AnAdditionWaitsUnlessItKeepsTheTolerance) {
  const struct {
    const char *old, *reached_in_old, *next, *reached_in_next;
    int switched;
    int64_t switch_ms;
  } cases[] = {
      {"abcd", "abcd", "abcde", "abcd", 0, -1},
      {"abcd", "abcd", "abcde", "abcde", 0, 0},
      {"abcd", "abc", "abcde", "abce", 0, 0},
      {"abcd", "abcd", "abcde", "abcd", 1, -1},  // it can be the faulty member's word
      {"abcd", "abcd", "abcde", "abcd", 2, 0},
      {"abcd", "ab", "abcde", "abcd", 0, Handover::kLinkingMs},
      {"abcd", "abcd", "abcdefg", "abcde", 0, -1},
      {"abcd", "abcd", "abcdefg", "abcdef", 0, 0},
      {"abcDEF", "abcDEF", "abcDEFG", "abcDEF", 0, 0},
      {"abcDEF", "abcDEF", "abcDEFg", "abcDEF", 0, -1},  // no further worker could stop
      {"abcd", "abcd", "abce", "abc", 0, 0},             // a replacement
      {"abcd", "abcd", "abcd", "abc", 0, 0},
      {"abcd", "abcd", "abcd", "ab", 0, -1},
      {"abcd", "abcd", "abefg", "abefg", 0, -1},  // too few old members support it
  };
  for (const auto& one : cases) {
    const ServedRoster old = Seated(1, one.old, one.reached_in_old);
    const ServedRoster next = Seated(2, one.next, one.reached_in_next);
    const Transition change{old, next, {}, FirstMembers(one.switched)};
    EXPECT_EQ(FirstStepMs(change, HandoverStep::kSwitch), one.switch_ms) << &one - cases;
  }
}

TEST(Handover, WaitsForRoundsAndMembers) {
  ServedRoster old = Seated(1, "abcd", "abcd"), next = Seated(2, "abcde", "abcde");
  Transition change{old, next};
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kClose), Handover::kQuietMs);
  old.status.awaited_open = 1;
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kClose), Handover::kMaxActiveMs);
  old.closing = true;
  change.switched = FirstMembers(4);
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kEnd), -1);
  old.status.reachable = 2;
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kEnd), Handover::kPatienceMs);
  next.status.reachable = 2;  // the node is cut off
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kEnd), -1);
  old.status.reachable = next.status.reachable = 4;
  old.status.awaited_open = 0;
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kEnd), Handover::kQuietMs);
  change.switched = FirstMembers(1);
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kEnd), Handover::kPatienceMs);
  next = Seated(2, "abcde", "abcd");  // the others can still be waiting for the newcomer
  EXPECT_EQ(FirstStepMs(change, HandoverStep::kEnd), -1);
}

}  // namespace
}  // namespace decentd
