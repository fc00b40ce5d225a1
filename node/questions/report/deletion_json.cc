#include "node/questions/report/deletion_json.h"

#include <string>

#include "node/base/json/members.h"

namespace decentd {
namespace {

Digest DigestAt(const Json& json, JsonPath path) {
  return Digest::FromHex(TextAt(json, path)).value_or(Digest{});
}

int64_t UnixMsAt(const Json& json, const char* name) {
  return static_cast<int64_t>(CountAt(json, {name}).value_or(0));
}

std::vector<std::string> AllTextsAt(const Json& json, const char* name) {
  std::vector<std::string> texts;
  for (const Json& text : ItemsAt(json, {name})) texts.push_back(TextAt(text, {}));
  return texts;
}

Json JsonOfTarget(const RoundToDelete& round) {
  return {{"id", round.round.Hex()},
          {"cluster_id", round.cluster_id.Hex()},
          {"expiry_unix_ms", round.expiry_unix_ms},
          {"local", round.local}};
}

RoundToDelete TargetInJson(const Json& json) {
  return {DigestAt(json, {"cluster_id"}),
          {DigestAt(json, {"id"})},
          UnixMsAt(json, "expiry_unix_ms"),
          ValueAt(json, {"local"}) == true};
}

}  // namespace

Json ToJson(const DeletionWish& wish) {
  return {{"ids", wish.ids}, {"containing", wish.containing}};
}

DeletionWish WishFromJson(const Json& json) {
  return {AllTextsAt(json, "ids"), TextAt(json, {"containing"})};
}

Json ToJson(const std::vector<RoundToDelete>& rounds) {
  Json list = Json::array();
  for (const RoundToDelete& round : rounds) list.push_back(JsonOfTarget(round));
  return list;
}

std::vector<RoundToDelete> RoundsToDeleteFromJson(const Json& json) {
  std::vector<RoundToDelete> rounds;
  for (const Json& round : ItemsAt(json, {})) rounds.push_back(TargetInJson(round));
  return rounds;
}

Json ToJson(const Selection& selection) {
  Json json = {{"rounds", Json::array()},
               {"named", Json::array()},
               {"without_text", ToJson(selection.without_text)},
               {"similar", selection.similar}};
  for (const RoundId& round : selection.named) json["named"].push_back(round.Hex());
  for (const SelectedRound& round : selection.rounds) {
    Json one = JsonOfTarget(round);
    one.update({{"started_unix_ms", round.started_unix_ms},
                {"question", round.question},
                {"turn", round.turn},
                {"is_check", round.is_check},
                {"must_end_first", round.must_end_first},
                {"has_evidence", round.has_evidence},
                {"is_row", round.is_row},
                {"messages", round.messages.Hex()},
                {"models", round.models}});
    json["rounds"].push_back(std::move(one));
  }
  return json;
}

Selection SelectionFromJson(const Json& json) {
  Selection selection{.without_text = RoundsToDeleteFromJson(ValueAt(json, {"without_text"})),
                      .similar = CountAt(json, {"similar"}).value_or(0)};
  for (const Json& id : ItemsAt(json, {"named"})) selection.named.push_back({DigestAt(id, {})});
  for (const Json& one : ItemsAt(json, {"rounds"})) {
    selection.rounds.push_back(
        {TargetInJson(one), UnixMsAt(one, "started_unix_ms"), TextAt(one, {"question"}),
         static_cast<uint32_t>(CountAt(one, {"turn"}).value_or(0)),
         ValueAt(one, {"is_check"}) == true, ValueAt(one, {"must_end_first"}) == true,
         ValueAt(one, {"has_evidence"}) == true, ValueAt(one, {"is_row"}) == true,
         DigestAt(one, {"messages"}), AllTextsAt(one, "models")});
  }
  return selection;
}

}  // namespace decentd
