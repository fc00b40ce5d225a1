#include "tools/decentctl/asking/revising.h"

#include <string>
#include <variant>

#include "node/council/revision.h"
#include "node/text/text.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/stored_round.h"

namespace decentd {

ExitCode ReviseStoredRound(const Context& context, const AskOptions& options, OnlineSetup& setup,
                           InquiryRequest& request) {
  const std::string id = options.merge_from.value_or("");
  if (id.empty() || id == kLastRound) {  // the round of any client
    return context.Fail(ExitCode::kUsage, "--merge-from needs the id that stands below the answer");
  }
  if (!setup.roster) {
    return context.Fail(ExitCode::kUsage, "--merge-from needs a trusted roster; use --roster");
  }
  PutSilentNodesLast(setup);
  // The state of a round without a proof is no result of this command.
  const auto fetched =
      FetchRound({context.err, context.err, context.in, context.invocation}, {}, setup, id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const SharedProof& round = std::get<Answered>(fetched).proof;
  // Even after a rejected revision, a follow-up can be as private as this round.
  if (options.remembers && !options.estimate && !round->query.members.empty()) {
    LastConversation(setup).MarkChoice(Join(round->query.members, ","));
  }
  const absl::Status revised = Revise(round, *setup.roster, request);
  return revised.ok() ? ExitCode::kOk : context.Fail(ExitCode::kUsage, revised);
}

}  // namespace decentd
