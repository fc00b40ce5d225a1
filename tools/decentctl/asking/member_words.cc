#include "tools/decentctl/asking/member_words.h"

#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/asking/council_models.h"
#include "tools/decentctl/asking/follow_up.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

std::string CompletedMemberList(const Context& context, const Roster& roster,
                                const AskOptions& options, std::string_view list) {
  std::vector<std::string> names;
  const Choice choice = ParseChoice(list);
  for (const WantedMember& wanted : choice.list()) {
    const std::string word = LowerCase(Trim(wanted.name));
    MemberList matches = AudienceOf(roster, {}).members;
    std::erase_if(matches, [&](const WantedMember& one) {
      return !ContainsAny(LowerCase(one.model.value_or("")), {word});
    });
    const bool offers = !word.empty() && matches.size() == 1 &&
                        absl::IsNotFound(FindWantedMember(roster, word).status());
    const std::string question = Concat("Ask ", PrintableLine(ListOfModels(matches)), "?");
    const bool confirmed = offers && UserConsents(context, options, question);
    names.push_back(confirmed ? matches.front().name : wanted.name);
  }
  return Join(names, ",");
}

}  // namespace

void CompleteMemberWords(const Context& context, const Roster& roster, AskOptions& options) {
  if (!options.interactive) return;
  for (std::string& list : options.members) {
    list = CompletedMemberList(context, roster, options, list);
  }
  std::string& model = options.model;
  const std::string name(SplitChoice(model).model);
  Query unused;
  const bool is_of_council = SelectModel(roster, name, unused);
  if (model.empty() || (is_of_council && name == model)) return;
  const std::string list = is_of_council ? model.substr(name.size() + 1) : model;
  const std::string completed = CompletedMemberList(context, roster, options, list);
  if (completed != list) model = Concat(is_of_council ? name : kModelName, ":", completed);
}

}  // namespace decentd
