#include "tools/decentctl/base/cards.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/files.h"
#include "node/config/pasted_line.h"
#include "node/config/roster_line.h"

namespace decentd {

absl::StatusOr<std::string> PastedText(const std::string& argument) {
  if (argument == "-") return ReadTextFile("/dev/stdin");
  std::error_code unreadable;  // for example if the text is too long for a path
  if (std::filesystem::exists(argument, unreadable)) return ReadTextFile(argument);
  if (ContainsAny(WithoutFormatting(argument), {kCardStart, kRosterLineStart})) return argument;
  return InvalidArgument("'", OneLine(argument, 80),
                         "' is neither a card nor a file; expected the line from 'decentctl card', "
                         "which begins with ",
                         kCardStart, ", or the path of a node.card. Put pasted text in quotes");
}

namespace {

// An argument that differs from its text is a file.
absl::StatusOr<std::vector<RosterNode>> CardsOfArguments(const std::vector<std::string>& arguments,
                                                         const std::vector<std::string>& texts) {
  std::vector<RosterNode> nodes;
  for (size_t i = 0; i < texts.size(); ++i) {
    absl::StatusOr<std::vector<RosterNode>> more = ParseCards(texts[i]);
    const std::string place =
        Concat("argument ", i + 1, ": ", arguments[i] == texts[i] ? "" : arguments[i] + ": ");
    if (!more.ok()) return InvalidArgument(place, MessageOf(more.status()));
    if (more->empty()) {
      return InvalidArgument(place, "found no card; 'decentctl card' prints the card of a node");
    }
    std::ranges::move(*more, std::back_inserter(nodes));
  }
  if (nodes.empty()) {
    return InvalidArgument(
        "no card; expected the node.card files from 'decentctl init', or the lines in them");
  }
  return nodes;
}

}  // namespace

absl::StatusOr<std::vector<RosterNode>> CardsIn(const std::vector<std::string>& texts) {
  return CardsOfArguments(texts, texts);
}

absl::StatusOr<std::vector<RosterNode>> ReadCards(const std::vector<std::string>& arguments) {
  std::vector<std::string> texts;
  for (const std::string& argument : arguments) {
    absl::StatusOr<std::string> text = PastedText(argument);
    if (!text.ok()) {
      return absl::Status(text.status().code(),
                          Concat("argument ", texts.size() + 1, ": ", MessageOf(text.status())));
    }
    texts.push_back(*std::move(text));
  }
  return CardsOfArguments(arguments, texts);
}

}  // namespace decentd
