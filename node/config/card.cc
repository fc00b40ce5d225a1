#include "node/config/card.h"

#include <algorithm>
#include <set>
#include <span>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "crypto/hex.h"
#include "node/base/text/host_port.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/config/pasted_line.h"
#include "node/config/units.h"

namespace decentd {
namespace {

constexpr std::string_view kCardMagic = "decentd-card";
constexpr std::string_view kCardVersion = "1";
constexpr std::string_view kDomain = "card";
constexpr size_t kCardParts = 10;
// The key follows the third slash.
constexpr LineForm kCardForm{.start = kCardStart, .slashes = kCardParts - 1, .slashes_of_owner = 4};
constexpr size_t kMaxCardBytes = 8192;
constexpr size_t kMaxAddresses = 8;

absl::Status InvalidCard(std::string_view message) { return InvalidArgument("card: ", message); }

// The signature covers these bytes.
std::string Escape(std::string_view label) {
  return PercentEncoded(label, IsPlainInUrl, HexCase::kLower);
}

std::string_view RolesText(const RosterNode& node) {
  if (node.worker && node.evaluator) return "worker+evaluator";
  return node.worker ? "worker" : node.evaluator ? "evaluator" : "witness";
}

// The signed text.
std::string Body(const RosterNode& node, const PublicKey& key) {
  return Join(
      std::vector<std::string>{std::string(kCardMagic), std::string(kCardVersion), node.name,
                               key.Hex(), Join(node.addresses, ","), std::string(RolesText(node)),
                               Concat("owner=", Escape(node.owner)),
                               Concat("family=", Escape(node.model_family))},
      "/");
}

std::string WithSum(std::string_view signed_text) {
  return Concat(signed_text, "/", Checksum(Concat(signed_text, "/")));
}

absl::StatusOr<RosterNode> ParseFields(const std::vector<std::string_view>& parts) {
  RosterNode node;
  node.name = std::string(parts[2]);
  const std::optional<PublicKey> key = PublicKey::FromHex(parts[3]);
  if (!key) return InvalidCard("invalid key; expected 64 hexadecimal digits");
  node.key = *key;
  if (!parts[4].empty()) {
    for (std::string_view address : Split(parts[4], ',')) node.addresses.emplace_back(address);
  }
  node.worker = parts[5] == "worker" || parts[5] == "worker+evaluator";
  node.evaluator = parts[5] == "evaluator" || parts[5] == "worker+evaluator";
  std::string_view owner = parts[6], family = parts[7];
  if (!owner.starts_with("owner=") || !family.starts_with("family=")) {
    return InvalidCard("invalid owner or model family; expected /owner=.../family=.../");
  }
  node.owner = PercentDecoded(owner.substr(6));
  node.model_family = PercentDecoded(family.substr(7));
  const absl::Status fields = CheckNodeFields(node);
  if (!fields.ok()) return InvalidCard(MessageOf(fields));
  return node;
}

}  // namespace

absl::Status CheckNodeFields(const RosterNode& node) {
  absl::Status status = CheckNodeName(node.name);
  if (!status.ok()) return status;
  if (node.addresses.size() > kMaxAddresses) {
    return InvalidArgument("expected at most ", kMaxAddresses, " addresses (host:port), found ",
                           node.addresses.size());
  }
  std::set<std::string> seen;
  for (const std::string& address : node.addresses) {
    const absl::StatusOr<HostPort> parsed = ParseHostPort(address);
    if (!parsed.ok()) return parsed.status();
    if (parsed->host == "0.0.0.0" || parsed->host == "::") {
      return InvalidArgument("other nodes cannot reach the address ", address,
                             "; use the name or IP address of this machine");
    }
    if (!seen.insert(address).second) {
      return InvalidArgument("duplicate address ", address, "; remove one of them");
    }
  }
  for (const auto& [what, label] :
       {std::pair("owner", &node.owner), {"family", &node.model_family}}) {
    status = CheckLabel(*label);
    if (!status.ok()) return InvalidArgument(what, ": ", MessageOf(status));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> EncodeCard(const RosterNode& node, const Signer& signer) {
  const absl::Status fields = CheckNodeFields(node);
  if (!fields.ok()) return fields;
  const std::string body = Body(node, signer.public_key());
  const std::string signature = absl::WebSafeBase64Escape(signer.Sign(kDomain, Digest{}, body));
  return WithSum(Concat(body, "/", signature));
}

absl::StatusOr<RosterNode> ParseCard(std::string_view text) {
  std::string card(text.substr(0, kMaxCardBytes + 1));
  std::erase_if(card, absl::ascii_isspace);
  if (card.size() > kMaxCardBytes) {
    return InvalidCard(Concat("too long (limit ", kMaxCardBytes, " bytes)"));
  }
  if (!card.starts_with(kCardStart)) {
    return InvalidCard(Concat("not found; expected the line from 'decentctl card', which begins ",
                              "with ", kCardStart));
  }
  const std::vector<std::string_view> parts = Split(card, '/');
  if (parts[1] != kCardVersion) {
    return InvalidCard(Concat("unknown version '", parts[1].substr(0, 20), "'; expected ",
                              kCardVersion));
  }
  if (parts.size() < kCardParts ||
      (parts.size() == kCardParts && parts.back().size() < kChecksumDigits)) {
    return InvalidCard("incomplete; copy the whole line from 'decentctl card'");
  }
  const std::string_view before_sum(card.data(), card.size() - parts.back().size());
  if (parts.size() > kCardParts || parts.back() != Checksum(before_sum)) {
    return InvalidCard(
        "wrong checksum, because the card was changed or cut; copy the whole line from "
        "'decentctl card'");
  }
  absl::StatusOr<RosterNode> node = ParseFields(parts);
  if (!node.ok()) return node;
  const std::string body = Body(*node, node->key);
  std::string signature;
  if (!absl::WebSafeBase64Unescape(std::string(parts[8]), &signature) ||
      card != WithSum(Concat(body, "/", absl::WebSafeBase64Escape(signature)))) {
    return InvalidCard(
        "unusual encoding; ask the node's operator for the line from 'decentctl card'");
  }
  if (!Ed25519Scheme().Verify(node->key, kDomain, Digest{}, body, signature)) {
    return InvalidCard(Concat("wrong signature for the key ", node->key.Hex(), "; do not add '",
                              node->name, "' to the roster"));
  }
  return node;
}

absl::StatusOr<std::vector<RosterNode>> ParseCards(std::string_view text) {
  std::string cards;
  for (std::string_view line : Split(text, '\n')) {
    if (!Trim(line).starts_with("#")) Append(cards, line, "\n");
  }
  if (IsBlank(cards)) return std::vector<RosterNode>();
  const PastedLines found = FindPastedLines(cards, kCardForm);
  if (found.lines.empty()) return ParseCard("").status();
  std::vector<RosterNode> nodes;
  for (const std::string& card : found.lines) {
    absl::StatusOr<RosterNode> node = ParseCard(card);
    if (!node.ok()) {
      return InvalidArgument(MessageOf(node.status()), " (card number ", nodes.size() + 1, ", ",
                             card.substr(0, kCardStart.size() + 20), "...)");
    }
    nodes.push_back(*std::move(node));
  }
  // Otherwise, a card without its beginning would count as text around the others.
  if (const size_t at = std::min(found.around.find("/owner="), found.around.find("/family="));
      at != std::string::npos) {
    return InvalidCard(Concat("the card with '", found.around.substr(at, 50),
                              "' does not begin with ", kCardStart,
                              "; copy the whole line from 'decentctl card'"));
  }
  return nodes;
}

}  // namespace decentd
