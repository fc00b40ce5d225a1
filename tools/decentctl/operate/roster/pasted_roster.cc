#include "tools/decentctl/operate/roster/pasted_roster.h"

#include <algorithm>
#include <utility>

#include "crypto/keyfile.h"
#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/earlier_rosters.h"
#include "node/config/pasted_line.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/config/roster_plan.h"
#include "node/config/roster_words.h"
#include "re2/re2.h"
#include "tools/decentctl/base/cards.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/view/roster_effects.h"

namespace decentd {
namespace {

// WithoutFormatting also removes ">", "~~", emoji and words in other scripts, which can be a
// refusal.
bool HasOnlyQuotesAroundLine(const std::string& text) {
  static const re2::RE2 alone(
      R"((?s)[\s\p{Zs}\x00`"'“”‘’]*[Dd].*[[:xdigit:]][\s\p{Zs}\x00`"'“”‘’]*)");
  return re2::RE2::FullMatch(text, alone);
}

class RosterFinder {
 public:
  RosterFinder(const PastedRoster& pasted, const std::filesystem::path& folder,
               const NodeConfig& config, const Context& context)
      : pasted_(pasted), folder_(folder), config_(config), context_(context) {}

  absl::StatusOr<Roster> Wanted(const absl::StatusOr<Roster>& stored) const {
    std::vector<std::string> texts;
    for (const std::string& argument : pasted_.cards) {
      absl::StatusOr<std::string> text = PastedText(argument);
      if (!text.ok()) return text.status();
      texts.push_back(*std::move(text));
    }
    const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(config_.identity_key);
    if (!key.ok()) return key.status();
    const std::string all = Join(texts, "\n");
    const absl::StatusOr<Roster> roster =
        pasted_.only_cards || !ContainsAny(WithoutFormatting(all), {kRosterLineStart})
            ? FromCards(texts)
            : FromTextWithLine(all, stored, key->public_key);
    if (!roster.ok() && texts.empty()) {
      return InvalidArgument(MessageOf(roster.status()),
                             ". If the council exists, pass the output of another member's "
                             "'decentctl roster line'");
    }
    if (!roster.ok()) return roster.status();
    if (!roster->FindKey(key->public_key)) {
      return InvalidArgument("this roster does not contain the key of ", config_.name,
                             "; send the line of 'decentctl card' to a member, who proposes it");
    }
    return MakeRoster(roster->epoch(), roster->nodes(), roster->parameters());
  }

 private:
  // Anyone in a chat can post a line. A line among other text therefore changes neither the cards'
  // roster, nor the node's, nor the default rules. To choose it, the operator passes it alone.
  absl::StatusOr<Roster> FromTextWithLine(const std::string& text,
                                          const absl::StatusOr<Roster>& stored,
                                          const PublicKey& self) const {
    const std::string plain = WithoutFormatting(text);
    const bool has_cards = ContainsAny(plain, {kCardStart});
    absl::StatusOr<std::vector<Roster>> lines = ParseRosterLines(text);
    if (!lines.ok()) {
      return InvalidArgument(MessageOf(lines.status()),
                             has_cards ? ". To use the cards instead, add --only-cards" : "");
    }
    if (plain == EncodeRosterLine(lines->front()) && HasOnlyQuotesAroundLine(text))
      return lines->front();

    // The chat of a new member has its own card, which founds no council.
    const absl::StatusOr<std::vector<RosterNode>> members = ParseCards(text);
    const auto is_other = [&](const RosterNode& node) { return node.key != self; };
    const bool founds = has_cards && (!members.ok() || std::ranges::any_of(*members, is_other));
    const absl::StatusOr<Roster> cards = founds ? FromCards({text}) : absl::NotFoundError("");
    const auto is_known = [&](const Roster& one) {
      return stored.ok() && IsPresentOrEarlier(config_, *stored, one);
    };
    const bool new_cards = founds && !(cards.ok() && is_known(*cards));
    const bool repeated = std::erase_if(*lines, is_known) > 0 || (founds && !new_cards);
    // The cards sign the addresses, and the code omits them.
    std::erase_if(*lines, [&](const Roster& line) {
      return cards.ok() && line.cluster_id() == cards->cluster_id();
    });
    if (lines->empty() && !new_cards) return stored;
    if (lines->empty() && !repeated) return cards;
    if (lines->size() == 1 && !founds && !stored.ok() && UnusualRules(lines->front()).empty())
      return lines->front();

    std::string ways;
    if (new_cards) {
      ways = cards.ok() ? "\nTo use the cards, with the default rules, add --only-cards."
                        : Concat("\nThe cards are no roster: ", MessageOf(cards.status()));
    }
    for (const Roster& line : *lines) ways += WayToUse(line, stored.ok() ? stored : cards);
    if (!repeated || !has_cards) {
      return InvalidArgument("a roster line among other text needs your choice, so nothing was ",
                             "changed.", ways);
    }
    context_.Warn("the node keeps its roster, although the text has another one." + ways);
    return stored;
  }

  std::string WayToUse(const Roster& line, const absl::StatusOr<Roster>& base) const {
    return Concat("\nThe line of epoch ", line.epoch(), " with the code ",
                  RosterCode(line.cluster_id()), "\n",
                  DescribeRosterChange(
                      base.ok() ? RosterDifferences(*base, line) : MembersAndRules(line), line),
                  "To agree to this line, run:\n  decentctl join",
                  pasted_.directory.empty() ? "" : " --dir " + up::ShellWord(pasted_.directory),
                  " ", up::ShellWord(EncodeRosterLine(line)));
  }

  absl::StatusOr<Roster> FromCards(const std::vector<std::string>& texts) const {
    absl::StatusOr<std::vector<RosterNode>> cards = CardsIn(texts);
    if (!cards.ok()) return cards.status();
    if (const std::filesystem::path file = folder_ / "node.card"; up::Exists(file)) {
      const absl::StatusOr<std::vector<RosterNode>> own = ReadCards({file});
      if (!own.ok()) return InvalidArgument(file.string(), ": ", MessageOf(own.status()));
      cards->push_back(own->front());
    }
    absl::StatusOr<Roster> founded = FoundRoster(*std::move(cards), pasted_.epoch);
    const absl::StatusOr<Roster> stored = LoadRoster(config_.roster);
    if (!founded.ok() || !stored.ok() || IsPresentOrEarlier(config_, *stored, *founded)) {
      return founded;
    }
    // The node can have been founded from the same cards, with the defaults of another release.
    std::vector<std::string> files = EarlierRosterFiles(config_.roster);
    files.push_back(config_.roster);
    for (const std::string& file : files) {
      const absl::StatusOr<Roster> used = LoadRoster(file);
      if (!used.ok()) continue;
      RosterParameters defaults = founded->parameters();
      defaults.version = used->parameters().version;
      defaults.majority = used->parameters().majority;
      absl::StatusOr<Roster> roster = MakeRoster(pasted_.epoch, founded->nodes(), defaults);
      if (roster.ok() && roster->cluster_id() == used->cluster_id()) return roster;
    }
    return founded;
  }

  const PastedRoster& pasted_;
  const std::filesystem::path& folder_;
  const NodeConfig& config_;
  const Context& context_;
};

}  // namespace

absl::StatusOr<Roster> WantedRoster(const PastedRoster& pasted, const std::filesystem::path& folder,
                                    const NodeConfig& config, const absl::StatusOr<Roster>& stored,
                                    const Context& context) {
  return RosterFinder(pasted, folder, config, context).Wanted(stored);
}

bool IsPresentOrEarlier(const NodeConfig& config, const Roster& stored, const Roster& wanted) {
  return stored.cluster_id() == wanted.cluster_id() ||
         std::ranges::any_of(EarlierRosterFiles(config.roster), [&](const std::string& file) {
           const absl::StatusOr<Roster> earlier = LoadRoster(file);
           return earlier.ok() && earlier->cluster_id() == wanted.cluster_id();
         });
}

}  // namespace decentd
