#include "node/questions/asking/new_query.h"

#include <algorithm>
#include <utility>

#include "absl/strings/cord.h"
#include "node/base/text/text.h"
#include "node/core/check.h"
#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/policies/solo.h"

namespace decentd {
namespace {

constexpr char kOutsideLimit[] = "outside_limit";

absl::Status OutsideLimit(const MemberList& outside, const MemberList& allowed) {
  return OutsideLimitError("the question would reach " + ListOfModels(outside), allowed);
}

// `others`: the members that the client could choose.
absl::Status NoReceiverLeft(const Audience& receivers, const MemberList& others) {
  const std::string checks =
      receivers.checkers.empty()
          ? ""
          : Concat("your consent for ", ListOfModels(receivers.checkers), " covers only checks; ");
  if (receivers.members.empty()) {
    return InvalidArgument("no member is known to receive all of this conversation; ", checks,
                           "choose among ", ListOfModels(others));
  }
  return absl::FailedPreconditionError(Concat(
      "no receiver of this conversation is left: it went to ", ListOfModels(receivers.members),
      "; ", checks, "choose again among ", ListOfModels(others)));
}

}  // namespace

NewQuery::NewQuery(Query settings, Transcript text) : Query(std::move(settings)) {
  members.clear();
  local = false;  // the signing side decides
  SetText(std::move(text));
}

void NewQuery::SetText(Transcript text) {
  messages = std::move(text.messages_);
  receivers_ = std::move(text.receivers_);
  consent_ = Choice::Absent();
  has_text_ = true;
}

Transcript NewQuery::TakeText() {
  Require(std::exchange(has_text_, false), "the query has a text");
  return {std::exchange(messages, {}), std::exchange(receivers_, std::nullopt)};
}

void NewQuery::Repeat(const Roster& roster, const Query& round) {
  SetText(Transcript::Stored(round.messages, AudienceOf(roster, round)));
  choice_ = round.members.empty() ? Choice::Absent() : Choice::Of(KeptChoice(roster, round));
  members = round.members;
}

void NewQuery::Become(const Roster& roster, Query round) {
  std::vector<ChatMessage> text = std::exchange(round.messages, {});
  static_cast<Query&>(*this) = round;
  local = false;
  Repeat(roster, round);
  messages = std::move(text);
}

absl::Status NewQuery::Choose(const Roster* roster, const Choice& choice) {
  if (choice.is_all() && choice_.is_absent()) ChooseAll();
  if (choice.list().empty()) return absl::OkStatus();
  // A node's roster could give a name to any member.
  if (roster == nullptr) {
    return InvalidArgument("a choice of members needs a trusted roster; use --roster");
  }
  absl::StatusOr<MemberList> named = ResolveMembers(*roster, choice.list());
  if (!named.ok()) return named.status();
  if (!choice_.list().empty() && choice_.list() != *named) {
    return InvalidArgument("the model chooses ", Join(members, ", "), ", but the members are ",
                           Join(NamesIn(*named), ", "), "; name them only once");
  }
  members = NamesIn(*named);
  choice_ = Choice::Of(*std::move(named));
  return absl::OkStatus();
}

void NewQuery::ChooseAll() {
  choice_ = Choice::All();
  members.clear();
}

void NewQuery::Limit(const MemberList& allowed) { limit_ = WithinLimit(allowed); }

MemberList NewQuery::WithinLimit(MemberList wanted) const {
  if (!limit_) return wanted;
  return MembersAmong(std::move(wanted), *limit_);
}

// The members whose models would read this query without a choice.
MemberList NewQuery::Everybody(const Roster& roster) const {
  Query to_all;
  to_all.candidates.resize(candidates.size());
  return AudienceOf(roster, to_all).members;
}

MemberList NewQuery::WithoutConsent(const Roster& roster) const {
  if (!receivers_ || consent_.is_all()) return {};
  MemberList wanted = WithinLimit(Everybody(roster));
  if (!choice_.list().empty()) wanted = MembersAmong(wanted, choice_.list());
  wanted = MembersOutside(wanted, consent_.list());
  const bool is_check = policy == kCheckModelName;
  return MembersOutside(wanted, is_check ? WithCheckers(*receivers_) : receivers_->members);
}

absl::StatusOr<MemberList> NewQuery::MembersToAsk(const Roster& roster) const {
  const MemberList everybody = Everybody(roster), allowed = WithinLimit(everybody);
  const MemberList further = WithoutConsent(roster);
  if (limit_ && allowed.empty()) return OutsideLimit(everybody, allowed);
  if (choice_.is_absent()) {
    const MemberList left = MembersOutside(allowed, further);
    if (left.empty() && receivers_) return NoReceiverLeft(*receivers_, further);
    return left;
  }
  const MemberList outside = MembersOutside(choice_.list(), WithinLimit(choice_.list()));
  if (!outside.empty()) return OutsideLimit(outside, allowed);
  // The roster can have changed since the choice.
  absl::StatusOr<MemberList> chosen =
      choice_.is_all() ? allowed : ResolveMembers(roster, choice_.list());
  if (!chosen.ok() || further.empty()) return chosen;
  return absl::FailedPreconditionError(Concat("the question was not sent, because ",
                                              ListOfModels(further),
                                              " would be new among its receivers"));
}

// A limit must not weaken a request. REQUIRES: the members are set.
absl::Status NewQuery::CheckLimitSuffices(const Roster& roster) const {
  const MemberList everybody = Everybody(roster), allowed = WithinLimit(everybody);
  if (allowed.size() == everybody.size()) return absl::OkStatus();
  if (absl::IsPermissionDenied(CheckChoice(roster, *this))) {
    return OutsideLimitError("the guard needs all judges", allowed);
  }
  // A minimum does not apply to tool calls and scores.
  const bool is_text = candidates.empty() && (offer.tools.empty() || offer.use == ToolUse::kNone);
  if (allowed.size() == 1 && is_text && MinConfidenceOf(*this) > ConfidenceLevel::kLow) {
    return OutsideLimitError("min_confidence needs several members", allowed);
  }
  const bool revises = parent && policy != kCheckModelName && receivers_;
  if (revises && WithinLimit(receivers_->members) != receivers_->members) {
    return OutsideLimitError("a revision needs all members of its round", allowed);
  }
  return absl::OkStatus();
}

absl::Status NewQuery::Address(const Roster* roster) {
  if (!has_text_) return absl::FailedPreconditionError("the question's receivers are unknown");
  if (roster == nullptr) {
    const bool is_for_all = !limit_ && members.empty() && (!receivers_ || consent_.is_all());
    if (is_for_all) return absl::OkStatus();
    return InvalidArgument("keeping the receivers needs a trusted roster; use --roster");
  }
  const absl::StatusOr<MemberList> asked = MembersToAsk(*roster);
  if (!asked.ok()) return asked.status();
  const MemberList left_out = MembersOutside(Everybody(*roster), *asked);
  Require(left_out.empty() || !asked->empty(), "an empty list would ask all members");
  members = NamesIn(*asked);
  std::ranges::sort(members);
  // The proof keeps a user's list, so that later members of the council are not offered.
  const bool keeps_list = choice_.is_absent() && receivers_ && receivers_->chosen;
  const bool is_list = keeps_list || !choice_.list().empty();
  const bool needs_all = !IsSolo(*this) && absl::IsPermissionDenied(CheckChoice(*roster, *this));
  if (left_out.empty() && (!is_list || needs_all)) members.clear();
  if (policy == kCheckModelName && receivers_) {
    const bool is_same =
        AudienceOf(*roster, *this).members == MembersAmong(Everybody(*roster), receivers_->members);
    nonce = is_same ? kMarkOfSameMembers : kMarkOfOtherMembers;
  }
  return CheckLimitSuffices(*roster);
}

absl::Status OutsideLimitError(const std::string& need, const MemberList& allowed) {
  absl::Status status = absl::PermissionDeniedError(
      allowed.empty() ? "this client is limited to members that have left the council or changed "
                        "their models; ask its operator to renew the list"
                      : Concat(need, ", but this client is limited to ", ListOfModels(allowed)));
  status.SetPayload(kOutsideLimit, absl::Cord());
  return status;
}

bool IsOutsideLimit(const absl::Status& status) {
  return status.GetPayload(kOutsideLimit).has_value();
}

}  // namespace decentd
