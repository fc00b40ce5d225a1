// The assurance of the tool calls of a round's winner, and whether a client receives them
// (docs/SPEC.md, section 8; node/core/assurance.h). Applies under all rules.
import { asReadBy } from './members_first.js';
import { minShared, proposersOf, proposesCalls, standingsOf } from './support.js';

function whyWithheld(standing, calls) {
  if (standing.rejected) return 'rejected';
  if (standing.outvoted) return 'outvoted';
  if (calls.some((call) => call.require_agreed && call.level !== 'agreed')) return 'not_agreed';
  return standing.approved ? null : 'not_reviewed';
}

// The object `assurance` of a round's report (docs/API.md) for the answer at this position. Null
// unless it is a member's answer with calls.
export function assuranceOf(roster, given, answer) {
  const input = asReadBy(given.rule, given);
  if (!proposesCalls(input.answers[answer])) return null;
  const standing = standingsOf(roster, input)[answer];
  const proposers = proposersOf(input)[answer];
  const ofLone = standing.approvals > roster.faultyMembers ? 'reviewed' : 'none';
  const levelOf = (members) => (members >= minShared(roster) ? 'agreed' : ofLone);
  const calls = input.answers[answer].calls.map(({ name, requireAgreed }, i) => ({
    name, level: levelOf(proposers[i]), proposers: proposers[i], require_agreed: requireAgreed,
  }));
  const withheld = whyWithheld(standing, calls);
  return {
    level: levelOf(Math.min(...proposers)),
    delivered: withheld === null,
    withheld,
    approvals: standing.approvals,
    min_approvals: roster.faultyMembers + 1,
    min_proposers: minShared(roster),
    calls,
  };
}
