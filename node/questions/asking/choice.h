// A client's choice of the members that answer and judge (ASKING.md). Only the roster names
// members and their models, so a faulty member cannot attract questions with a false report.
// Pure, thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "node/core/roster.h"

namespace decentd {

struct WantedMember {
  std::string name;  // of the member or, without `model`, of its model
  // In a choice that a conversation keeps: the roster's model when the user chose. It can be empty.
  std::optional<std::string> model{};
  bool operator==(const WantedMember&) const = default;
};
using MemberList = std::vector<WantedMember>;

// The members that a request asks for. It has no default, and an empty list cannot mean "all".
class Choice {
 public:
  // Asks the members that the text allows. It is never a consent.
  static Choice Absent() { return {false, {}}; }
  static Choice All() { return {true, {}}; }
  static Choice Of(MemberList members);  // REQUIRES: at least one

  bool is_absent() const { return !is_all_ && list_.empty(); }
  bool is_all() const { return is_all_; }
  const MemberList& list() const { return list_; }  // empty unless the choice names members

 private:
  Choice(bool is_all, MemberList list) : is_all_(is_all), list_(std::move(list)) {}

  bool is_all_;
  MemberList list_;
};

// The one member with this name or model. Errors as for ResolveMembers.
absl::StatusOr<NodeIndex> FindWantedMember(const Roster& roster, std::string_view wanted);

// The other members whose model this word would choose, if it were no member's name.
NodeSet MembersBehindName(const Roster& roster, const WantedMember& wanted);

// Reads "alice, bob". The result has at least one name, which can be empty.
Choice ParseChoice(std::string_view list);

struct ModelAndChoice {
  std::string_view model;
  Choice choice = Choice::Absent();  // without a colon
};
// Reads "decent-merge:alice,bob".
ModelAndChoice SplitChoice(std::string_view model);

// The choice that a later question of the same conversation keeps. Empty if the query has none.
// REQUIRES: the query fits the roster.
MemberList KeptChoice(const Roster& roster, const Query& query);

// The wanted members, each once and with its model, in the order of their names. The errors are:
//   NOT_FOUND            no member has a name
//   INVALID_ARGUMENT     several members have a name
//   FAILED_PRECONDITION  a kept member has another model, or has left
//   UNIMPLEMENTED        the roster is too old
absl::StatusOr<MemberList> ResolveMembers(const Roster& roster, const MemberList& wanted);

std::vector<std::string> NamesIn(const MemberList& members);

// For a complete query, with or without a choice. INVALID_ARGUMENT if the choice lacks a worker, or
// a judge that the round can need. PERMISSION_DENIED if the query has a guard.
absl::Status CheckChoice(const Roster& roster, const Query& query);

// UNAVAILABLE if too few nodes vote without the `stopped` ones, or if a phase cannot reach its
// gate. `panels`: the result of RosterOf.
absl::Status CheckChosenArePresent(const Roster& panels, const NodeSet& stopped);

}  // namespace decentd
