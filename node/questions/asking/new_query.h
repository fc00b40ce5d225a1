// A query before it is signed, and the gate that decides who receives it (ADR 26):
//
//   the transcript's receivers + a consent ─┐
//   the request's choice ───────────────────┼─► Address ─► Query::members ─► SignNewQuery
//   the limit of an API key or of MCP ──────┘
//
// SignNewQuery accepts only this type, and runs the gate itself. A front end that forgets a step
// therefore gets a compile error, a refusal, or fewer members. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "node/core/roster.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/transcript.h"

namespace decentd {

class NewQuery : public Query {
 public:
  // The receivers are unknown until SetText, so the gate refuses this query.
  NewQuery() = default;
  // The messages and the members of `settings` are dropped.
  NewQuery(Query settings, Transcript text);

  // Replaces the text. A consent ends, because it has covered only the earlier text.
  void SetText(Transcript text);
  Transcript TakeText();  // REQUIRES: SetText was called
  const std::vector<ChatMessage>& text() const { return messages; }
  std::vector<ChatMessage>& EditText() { return messages; }  // as Transcript::Edit
  const std::optional<Audience>& receivers() const { return receivers_; }

  // For a later round of the same question: takes the text of `round`, with its receivers and its
  // choice. `roster`: of that round. The limit stays.
  void Repeat(const Roster& roster, const Query& round);
  // The same, also with the settings of `round`.
  void Become(const Roster& roster, Query round);

  // A list replaces the choice of all, and an absent choice changes nothing. Errors as for
  // ResolveMembers. INVALID_ARGUMENT for a second, different list, or for a list without a roster.
  absl::Status Choose(const Roster* roster, const Choice& choice);
  void ChooseAll();  // also in place of a list
  const Choice& choice() const { return choice_; }

  // Lets these members receive the present text. Call it only for a person's reply, or for the
  // choice of a request that has named its conversation. An absent choice allows nobody.
  void Consent(Choice members) { consent_ = std::move(members); }
  // The members that a choice, or else a choice of all, would add to the receivers.
  MemberList WithoutConsent(const Roster& roster) const;

  // No choice or consent adds a member outside this list. Each has its model.
  void Limit(const MemberList& allowed);
  const std::optional<MemberList>& limit() const { return limit_; }

  // The gate. Sets the members, and can be repeated. `roster`: null if none is trusted. Errors:
  //   FAILED_PRECONDITION  a chosen member is no receiver, or no receiver is left
  //   INVALID_ARGUMENT     the text has no receiver, or the roster is missing
  //   PERMISSION_DENIED    see IsOutsideLimit
  absl::Status Address(const Roster* roster);
  // Query::members: the names of the choice, and after Address those that the query asks.
  const std::vector<std::string>& asked() const { return members; }

 private:
  using Query::members;
  using Query::messages;

  MemberList Everybody(const Roster& roster) const;
  MemberList WithinLimit(MemberList wanted) const;
  absl::StatusOr<MemberList> MembersToAsk(const Roster& roster) const;
  absl::Status CheckLimitSuffices(const Roster& roster) const;

  bool has_text_ = false;
  std::optional<Audience> receivers_;  // of `messages`, as in Transcript
  Choice consent_ = Choice::Absent();
  Choice choice_ = Choice::Absent();  // each member of a list has its model
  std::optional<MemberList> limit_;
};

// Whether Address has failed because of the limit.
bool IsOutsideLimit(const absl::Status& status);
// Such a status. `need`: a clause that says why the query exceeds the `allowed` members.
absl::Status OutsideLimitError(const std::string& need, const MemberList& allowed);

}  // namespace decentd
