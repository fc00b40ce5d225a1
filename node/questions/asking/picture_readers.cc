#include "node/questions/asking/picture_readers.h"

#include <span>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/asking/picture_tokens.h"

namespace decentd {
namespace {

constexpr char kLacksPictureReaders[] = "decentd/lacks_picture_readers";

// Empty if the model may read all new pictures. For earlier ones, it can receive a note.
std::string WhyNewPictureIsRejected(const std::string& model, const Query& query) {
  for (const ChatMessage& message : std::span(query.messages).subspan(LastStep(query.messages))) {
    for (const Image& picture : message.images) {
      std::string why = WhyPictureIsTooLarge(model, picture.bytes);
      if (!why.empty()) return why;
    }
  }
  return "";
}

absl::Status CheckReadersOfPhase(const Roster& asked, Phase phase, const Query& query) {
  std::vector<std::string> rejecting;
  std::string why;
  asked.panel(phase).ForEach([&](NodeIndex member) {
    const RosterNode& node = asked.node(member);
    const std::string own = WhyNewPictureIsRejected(node.model_family, query);
    if (own.empty()) return;
    why = own;
    rejecting.push_back(Concat(node.name, " (", node.model_family, ")"));
  });
  const auto readers = asked.panel_size(phase) - std::ssize(rejecting);
  if (rejecting.empty() || readers >= asked.minimum(phase)) return absl::OkStatus();
  absl::Status status = absl::InvalidArgumentError(
      Concat("a picture is too large for ", Join(rejecting, ", "), ": ", why, "; ", readers, " of ",
             asked.panel_size(phase), " members can read it, ", asked.minimum(phase),
             " needed; shrink the picture, or choose other members"));
  status.SetPayload(kLacksPictureReaders, {});
  return status;
}

}  // namespace

absl::Status CheckPictureReaders(const Roster& roster, const Query& query) {
  const Roster asked = roster.Chosen(query.members);
  absl::Status status;
  if (query.candidates.empty()) status = CheckReadersOfPhase(asked, Phase::kAnswer, query);
  if (!query.judges_optional) status.Update(CheckReadersOfPhase(asked, Phase::kSheet, query));
  return status;
}

bool LacksPictureReaders(const absl::Status& status) {
  return status.GetPayload(kLacksPictureReaders).has_value();
}

}  // namespace decentd
